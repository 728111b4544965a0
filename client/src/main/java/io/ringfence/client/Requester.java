package io.ringfence.client;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.time.Duration;

/**
 * Retries a request until its outcome is final, and fails over when a node is down or not serving.
 * After an unknown outcome, a request is retried only if that is safe.
 */
final class Requester implements Sender {
    private static final Duration FIRST_TRY = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 25;
    private static final int DOUBLINGS_MAX = 4;
    private static final Outcome<Response> CLOSED =
            new Outcome.Rejected<>(new Rejection.BadRequest("the client is closed"));
    private static final Outcome<Response> LATE =
            new Outcome.Rejected<>(new Rejection.NotServing("no node responded in time"));

    private final Transport transport;
    private final Nodes nodes;
    private final Discovery discovery;
    private final Presence presence;
    private volatile boolean closed;

    Requester(Transport transport, Nodes nodes, Discovery discovery) {
        this.transport = transport;
        this.nodes = nodes;
        this.discovery = discovery;
        this.presence = new Presence(transport);
    }

    @Override
    public Outcome<Response> send(Request request, Duration within) {
        Deadline deadline = Deadline.in(within);
        boolean doubtful = false;
        for (int tries = 0; ; tries++) {
            if (closed) return last(CLOSED, doubtful);
            URI node = nodes.current();
            Outcome<Response> outcome = send(node, request, tries, deadline);
            doubtful |= outcome instanceof Outcome.Unknown<Response>;
            if (outcome instanceof Outcome.Done<Response>) discovery.look(node);
            if (!isPassing(outcome)) return certain(outcome, doubtful && request.write());
            if (!isOverloaded(outcome)) nodes.leave(node);
            boolean over = doubtful && !request.repeatable();
            if (over || !pause(outcome, tries, deadline)) return last(outcome, doubtful);
        }
    }

    /** A request that cannot be retried is sent only to a node that is known to be alive. */
    private Outcome<Response> send(URI node, Request request, int tries, Deadline deadline) {
        Duration patience = patience(tries, deadline);
        if (!request.repeatable()) {
            // A health check is fast, so leave most of the time for trying other nodes.
            Outcome<URI> there = presence.of(node, patience.dividedBy(4));
            if (!(there instanceof Outcome.Done<URI>)) return there.map(none -> null);
            patience = deadline.left();
            if (patience.isZero()) return LATE;
        }
        Outcome<Response> outcome = transport.send(node, request, patience);
        presence.note(node, !isPassing(outcome) || isOverloaded(outcome));
        return outcome;
    }

    /** A paused node never responds, so each attempt has its own timeout, which doubles. */
    private static Duration patience(int tries, Deadline deadline) {
        Duration left = deadline.left();
        Duration longer = FIRST_TRY.multipliedBy(1L << Math.min(tries, DOUBLINGS_MAX));
        return longer.compareTo(left) < 0 ? longer : left;
    }

    /** Whether another node, or a later attempt, may give a different outcome. */
    static boolean isPassing(Outcome<?> outcome) {
        return outcome instanceof Outcome.Unknown<?>
                || isOverloaded(outcome)
                || (outcome instanceof Outcome.Rejected<?> o
                        && o.rejection() instanceof Rejection.NotServing);
    }

    private static boolean isOverloaded(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> o
                && o.rejection() instanceof Rejection.Overloaded;
    }

    /**
     * After an attempt that may have been applied, only the state machine's own rejection is final.
     * Any other rejection concerns the last attempt alone.
     */
    private static Outcome<Response> certain(Outcome<Response> outcome, boolean doubtful) {
        boolean decided =
                outcome instanceof Outcome.Rejected<Response> o && isOfStateMachine(o.rejection());
        return decided ? outcome : last(outcome, doubtful);
    }

    /** A session caches these replies, and returns them to every retry. */
    private static boolean isOfStateMachine(Rejection rejection) {
        return rejection instanceof Rejection.Failed
                || rejection instanceof Rejection.ConditionFailed
                || rejection instanceof Rejection.Held
                || rejection instanceof Rejection.Fenced;
    }

    /** An attempt with an unknown outcome may still be applied, even if later ones are rejected. */
    private static Outcome<Response> last(Outcome<Response> outcome, boolean doubtful) {
        return doubtful && outcome instanceof Outcome.Rejected<Response> o
                ? new Outcome.Unknown<>(o.rejection().reason())
                : outcome;
    }

    /** Backs off after each node has been tried once. Returns false if no time is left. */
    private boolean pause(Outcome<Response> outcome, int tries, Deadline deadline) {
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
