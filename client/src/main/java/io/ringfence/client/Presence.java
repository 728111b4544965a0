package io.ringfence.client;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks whether a node is alive: it has responded recently, or responds to a health check.
 * Connecting is not enough, because a node may accept connections and never respond. Thread-safe.
 */
final class Presence {
    /** Any response counts, from the node or from a proxy in front of it. */
    private static final Request ANYBODY = Request.read("/health/alive");

    /** A live node responds at once, unless its machine is busy or far away. */
    private static final Duration SIGN_MIN = Duration.ofMillis(500);

    private static final Duration LATELY = Duration.ofSeconds(10);

    private final Transport transport;

    /** The node that responded last, and until when it is assumed to be alive. */
    private volatile Optional<Trusted> trusted = Optional.empty();

    private record Trusted(URI node, Deadline until) {}

    Presence(Transport transport) {
        this.transport = transport;
    }

    /** Records whether the node responded to a request. */
    void note(URI node, boolean answered) {
        trusted = answered ? Optional.of(new Trusted(node, Deadline.in(LATELY))) : Optional.empty();
    }

    /**
     * Returns {@code Rejected} if the node does not respond within the timeout, which is raised to
     * at least 500 ms, and {@code Unknown} if the thread is interrupted. Keeps the interrupt
     * status.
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
