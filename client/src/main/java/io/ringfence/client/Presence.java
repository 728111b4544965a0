package io.ringfence.client;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells whether a node is there: it answered lately, or answers a question that does no harm. One
 * may take connections, and never answer. Thread-safe.
 */
final class Presence {
    /** Whatever a node, or a proxy before it, says to that. */
    private static final Request ANYBODY = Request.read("/health/alive");

    /** A node that is there says so at once, unless its machine is busy, or far away. */
    private static final Duration SIGN_MIN = Duration.ofMillis(500);

    private static final Duration LATELY = Duration.ofSeconds(10);

    private final Transport transport;

    /** For how long the node that answered last is taken to be there. */
    private volatile Optional<Trusted> trusted = Optional.empty();

    private record Trusted(URI node, Deadline until) {}

    Presence(Transport transport) {
        this.transport = transport;
    }

    /** It answered, or it did not. */
    void note(URI node, boolean answered) {
        trusted = answered ? Optional.of(new Trusted(node, Deadline.in(LATELY))) : Optional.empty();
    }

    /**
     * Rejected when it is not; unknown when the thread is interrupted, which it stays.
     *
     * @param patience how long to wait for a sign; half a second at least
     */
    Outcome<URI> of(URI node, Duration patience) {
        Optional<Trusted> last = trusted;
        if (last.isPresent() && last.get().node().equals(node) && !last.get().until().isOver()) {
            return new Outcome.Done<>(node);
        }
        Duration within = patience.compareTo(SIGN_MIN) < 0 ? SIGN_MIN : patience;
        Outcome<URI> answer = transport.ping(node, ANYBODY, within);
        return answer instanceof Outcome.Unknown<URI> o && !Thread.currentThread().isInterrupted()
                ? new Outcome.Rejected<>(new Rejection.NotServing(o.reason()))
                : answer;
    }
}
