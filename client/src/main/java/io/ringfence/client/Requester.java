package io.ringfence.client;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.time.Duration;

/**
 * Retries a request until its outcome is final, and fails over when a node is down or not serving.
 * After an unknown outcome, a request is retried only if that is safe.
 */
final class Requester implements Sender {
    private static final Duration FIRST_ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 25;
    private static final int DOUBLINGS_MAX = 4;
    private static final Outcome<Response> CLOSED =
            new Outcome.Rejected<>(new Rejection.BadRequest("the client is closed"));
    private static final Outcome<Response> LATE =
            new Outcome.Rejected<>(new Rejection.NotServing("no node responded in time"));

    private final Transport transport;
    private final Nodes nodes;
    private final Discovery discovery;
    private final LivenessCheck liveness;
    private volatile boolean closed;

    Requester(Transport transport, Nodes nodes, Discovery discovery) {
        this.transport = transport;
        this.nodes = nodes;
        this.discovery = discovery;
        this.liveness = new LivenessCheck(transport);
    }

    @Override
    public Outcome<Response> send(Request request, Duration within) {
        Deadline deadline = Deadline.in(within);
        boolean maybeApplied = false;
        for (int tries = 0; ; tries++) {
            if (closed) return unknownIfMaybeApplied(CLOSED, maybeApplied);
            URI node = nodes.current();
            Outcome<Response> outcome = send(node, request, tries, deadline);
            maybeApplied |= outcome instanceof Outcome.Unknown<Response>;
            if (outcome instanceof Outcome.Done<Response>) discovery.refreshIfDue(node);
            if (!isTransient(outcome)) {
                return finalOutcome(outcome, maybeApplied && request.write());
            }
            if (!isOverloaded(outcome)) nodes.leave(node);
            boolean giveUp = maybeApplied && !request.repeatable();
            if (giveUp || !backOff(outcome, tries, deadline)) {
                return unknownIfMaybeApplied(outcome, maybeApplied);
            }
        }
    }

    /** A request that cannot be retried is sent only to a node that is known to be alive. */
    private Outcome<Response> send(URI node, Request request, int tries, Deadline deadline) {
        Duration timeout = attemptTimeout(tries, deadline);
        if (!request.repeatable()) {
            // A health check is fast, so leave most of the time for trying other nodes.
            Outcome<URI> alive = liveness.check(node, timeout.dividedBy(4));
            if (!(alive instanceof Outcome.Done<URI>)) return alive.map(none -> null);
            timeout = deadline.left();
            if (timeout.isZero()) return LATE;
        }
        Outcome<Response> outcome = transport.send(node, request, timeout);
        liveness.note(node, !isTransient(outcome) || isOverloaded(outcome));
        return outcome;
    }

    /** A paused node never responds, so each attempt has its own timeout, which doubles. */
    private static Duration attemptTimeout(int tries, Deadline deadline) {
        Duration left = deadline.left();
        Duration longer = FIRST_ATTEMPT_TIMEOUT.multipliedBy(1L << Math.min(tries, DOUBLINGS_MAX));
        return longer.compareTo(left) < 0 ? longer : left;
    }

    /** Whether another node, or a later attempt, may give a different outcome. */
    static boolean isTransient(Outcome<?> outcome) {
        return outcome instanceof Outcome.Unknown<?>
                || isOverloaded(outcome)
                || (outcome instanceof Outcome.Rejected<?> o
                        && o.rejection() instanceof Rejection.NotServing);
    }

    private static boolean isOverloaded(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> o
                && o.rejection() instanceof Rejection.Overloaded
                && !o.rejection().full();
    }

    /**
     * After an attempt that may have been applied, only the state machine's own rejection is final.
     * Any other rejection concerns the last attempt alone.
     */
    private static Outcome<Response> finalOutcome(Outcome<Response> outcome, boolean maybeApplied) {
        boolean decided =
                outcome instanceof Outcome.Rejected<Response> o
                        && isFromStateMachine(o.rejection());
        return decided ? outcome : unknownIfMaybeApplied(outcome, maybeApplied);
    }

    /** A session caches these replies, and returns them to every retry. */
    private static boolean isFromStateMachine(Rejection rejection) {
        return rejection instanceof Rejection.Failed
                || rejection instanceof Rejection.ConditionFailed
                || rejection instanceof Rejection.Held
                || rejection instanceof Rejection.Fenced;
    }

    /** An attempt with an unknown outcome may still be applied, even if later ones are rejected. */
    private static Outcome<Response> unknownIfMaybeApplied(
            Outcome<Response> outcome, boolean maybeApplied) {
        return maybeApplied && outcome instanceof Outcome.Rejected<Response> o
                ? new Outcome.Unknown<>(o.rejection().reason())
                : outcome;
    }

    /** Backs off after each node has been tried once. Returns false if no time is left. */
    private boolean backOff(Outcome<Response> outcome, int tries, Deadline deadline) {
        int rounds = (tries + 1) / nodes.all().size();
        boolean newRound = (tries + 1) % nodes.all().size() == 0;
        long millis = newRound ? PAUSE_MILLIS << Math.min(rounds, DOUBLINGS_MAX) : 0;
        if (outcome instanceof Outcome.Rejected<Response> o
                && o.rejection() instanceof Rejection.Overloaded overloaded) {
            millis = Math.max(millis, overloaded.retryAfter().toMillis());
        }
        return deadline.sleep(Duration.ofMillis(millis)) && !deadline.isOver();
    }

    void close() {
        closed = true;
    }
}
