package io.ringfence.client;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.time.Duration;

/**
 * Sends a request until it has its outcome: to another node when one is away or cannot answer, and
 * again after an unknown outcome only when that does no harm.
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

    /** What cannot be sent again is sent only to a node that is there. */
    private Outcome<Response> send(URI node, Request request, int tries, Deadline deadline) {
        Duration patience = patience(tries, deadline);
        if (!request.repeatable()) {
            // Just a sign takes no time, so others are left the most of it.
            Outcome<URI> there = presence.of(node, patience.dividedBy(4));
            if (!(there instanceof Outcome.Done<URI>)) return there.map(none -> null);
            patience = deadline.left();
            if (patience.isZero()) return LATE;
        }
        Outcome<Response> outcome = transport.send(node, request, patience);
        presence.note(node, !isPassing(outcome) || isOverloaded(outcome));
        return outcome;
    }

    /** A node that is paused answers nobody: others are asked too, and each time for longer. */
    private static Duration patience(int tries, Deadline deadline) {
        Duration left = deadline.left();
        Duration longer = FIRST_TRY.multipliedBy(1L << Math.min(tries, DOUBLINGS_MAX));
        return longer.compareTo(left) < 0 ? longer : left;
    }

    /** Whether another node, or a later try, may answer otherwise. */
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

    /** A session remembers these answers, and gives them to every attempt. */
    private static boolean isOfStateMachine(Rejection rejection) {
        return rejection instanceof Rejection.Failed
                || rejection instanceof Rejection.ConditionFailed
                || rejection instanceof Rejection.Held
                || rejection instanceof Rejection.Fenced;
    }

    /** What was sent once without an answer may be applied, whatever was said of later tries. */
    private static Outcome<Response> last(Outcome<Response> outcome, boolean doubtful) {
        return doubtful && outcome instanceof Outcome.Rejected<Response> o
                ? new Outcome.Unknown<>(o.rejection().reason())
                : outcome;
    }

    /** Each node is asked once before the first pause. False when there is no time left. */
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

    /** Nothing more is sent. */
    void close() {
        closed = true;
    }
}
