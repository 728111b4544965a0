package io.ringfence.client;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks whether a node is alive: it has responded recently, or responds to a health check.
 * Connecting is not enough, because a node may accept connections and never respond. Thread-safe.
 */
final class LivenessCheck {
    /** Any response counts, from the node or from a proxy in front of it. */
    private static final Request HEALTH_CHECK = Request.read("/health/alive");

    /** A live node responds at once, unless its machine is busy or far away. */
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(500);

    private static final Duration ALIVE_FOR = Duration.ofSeconds(10);

    private final Transport transport;

    /** The node that responded last, and until when it is assumed to be alive. */
    private volatile Optional<Alive> lastAlive = Optional.empty();

    private record Alive(URI node, Deadline until) {}

    LivenessCheck(Transport transport) {
        this.transport = transport;
    }

    /** Records whether the node responded to a request. */
    void note(URI node, boolean responded) {
        lastAlive =
                responded ? Optional.of(new Alive(node, Deadline.in(ALIVE_FOR))) : Optional.empty();
    }

    /**
     * Returns {@code Rejected} if the node does not respond within the timeout, which is raised to
     * at least 500 ms, and {@code Unknown} if the thread is interrupted. Keeps the interrupt
     * status.
     */
    Outcome<URI> check(URI node, Duration timeout) {
        Optional<Alive> last = lastAlive;
        if (last.isPresent() && last.get().node().equals(node) && !last.get().until().isOver()) {
            return new Outcome.Done<>(node);
        }
        Duration within = timeout.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : timeout;
        Outcome<URI> response = transport.ping(node, HEALTH_CHECK, within);
        return response instanceof Outcome.Unknown<URI> o && !Thread.currentThread().isInterrupted()
                ? new Outcome.Rejected<>(new Rejection.NotServing(o.reason()))
                : response;
    }
}
