package io.ringfence.internal.client;

import io.ringfence.internal.client.Result.Kind;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Retries a request until its outcome is final, and fails over when a node is down, hung or not
 * serving. After an unknown outcome, a write is retried only if that is safe. The Java client and
 * the commands both use it ({@code docs/adr/0048}). Safe for use by any thread.
 */
public final class Requester {
    /** A hung node never responds, so each attempt has its own timeout, which doubles. */
    private static final Duration FIRST_ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** A live node responds to a check at once, unless its machine is busy or far away. */
    private static final Duration CHECK_TIMEOUT = Duration.ofMillis(500);

    /** How long a response shows that the node and its leader are alive. */
    private static final Duration SERVING_FOR = Duration.ofSeconds(10);

    /** The longest timeout that a node accepts, except from operators. */
    private static final Duration NODE_TIMEOUT_MAX = Duration.ofSeconds(30);

    /** Extra time for the node to report its own timeout, which says more than no response. */
    private static final Duration GRACE_MAX = Duration.ofMillis(700);

    /** The same for a command's last attempt, whose time may include the start of its JVM. */
    private static final Duration COMMAND_GRACE = Duration.ofSeconds(5);

    private static final long PAUSE_MILLIS = 25;
    private static final int DOUBLINGS_MAX = 4;
    private static final Result CLOSED = Result.of(Kind.REJECTED, "the client is closed");

    /** Who waits for the outcomes. */
    public enum Caller {
        /** Retries until the timeout, and waits little longer. */
        APPLICATION,

        /**
         * Tries every node, and gives a write the whole timeout. Gives up early when the group is
         * overloaded, or when all nodes fail without making it wait.
         */
        COMMAND
    }

    /** The node that served last, and until when its leader is assumed to be alive. */
    private record Served(URI node, Deadline until) {}

    private final NodeHttp http;
    private final Nodes nodes;
    private final boolean command;
    private final Consumer<URI> onDone;

    /** Empty after a failure, until a node has served again. */
    private volatile Optional<Served> served;

    private volatile URI lastResponder;
    private volatile boolean closed;

    /** {@code onDone} is called with the node after each request that is done. */
    public Requester(NodeHttp http, Nodes nodes, Caller caller, Consumer<URI> onDone) {
        this.http = http;
        this.nodes = nodes;
        this.command = caller == Caller.COMMAND;
        this.onDone = onDone;
        this.lastResponder = nodes.current();
        this.served = Optional.of(new Served(nodes.current(), Deadline.in(Duration.ZERO)));
    }

    /** Waits for the outcome. An interrupted thread gets {@code UNKNOWN}, and keeps its status. */
    public Result send(Request request, Duration within) {
        return new Call(request, within).run();
    }

    /** The node that responded last; at first, the first node. */
    public URI lastResponder() {
        return lastResponder;
    }

    /** Later requests are rejected. */
    public void close() {
        closed = true;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /** The nearest timeout that a node accepts. */
    private static Duration forNode(Duration timeout) {
        return longer(Duration.ofMillis(1), shorter(timeout, NODE_TIMEOUT_MAX));
    }

    private static Duration doubled(Duration first, int times) {
        return first.multipliedBy(1L << Math.min(times, DOUBLINGS_MAX));
    }

    /** One request, with all its attempts. */
    private final class Call {
        private final Request request;
        private final Duration within;
        private final Deadline deadline;
        private int tries;
        private int unansweredPings;

        /** The attempts in a row that failed without a wait, such as refused connections. */
        private int promptFailures;

        private boolean maybeApplied;

        /** The latest failure with an explanation, which says more than silence. */
        private Optional<Result> explained = Optional.empty();

        Call(Request request, Duration within) {
            this.request = request;
            this.within = within;
            this.deadline = Deadline.in(within);
        }

        Result run() {
            for (; !closed; tries++) {
                URI node = nodes.current();
                Result result = attempt(node);
                if (result.failure().isPresent() && Thread.currentThread().isInterrupted()) {
                    return Result.of(Kind.UNKNOWN, "the thread was interrupted");
                }
                note(node, result);
                boolean again =
                        result.isUnserved() || (result.kind() == Kind.OVERLOADED && !command);
                if (!again) return outcome(result);
                if (maybeApplied && !request.repeatable()) return result;
                if (!backOff(result)) return outcome(explained.orElse(result));
            }
            return outcome(CLOSED);
        }

        private void note(URI node, Result result) {
            if (result.response().isPresent()) lastResponder = node;
            if (result.isExplained()) explained = Optional.of(result);
            if (result.kind() == Kind.DONE) onDone.accept(node);
            if (result.isUnserved()) {
                maybeApplied |= result.kind() == Kind.UNKNOWN && request.isWrite();
                served = Optional.empty();
                nodes.leave(node);
            } else {
                served = Optional.of(new Served(node, Deadline.in(SERVING_FOR)));
            }
        }

        /**
         * After an attempt that may have been applied, only the state machine's own reply is final.
         * Any other rejection concerns the last attempt alone.
         */
        private Result outcome(Result last) {
            return maybeApplied && !last.isFromStateMachine() ? last.as(Kind.UNKNOWN) : last;
        }

        /** Sends the request, unless a check shows that the node would not serve it. */
        private Result attempt(URI node) {
            Optional<Served> last = served;
            boolean doubted = last.isEmpty() || !last.get().node().equals(node);
            if (doubted && hasOtherNodes()) {
                Optional<Result> silence = ping(node);
                if (silence.isPresent()) return silence.get();
            }
            boolean unproven = doubted || last.get().until().isOver();
            if (!unproven || !LeaderCheck.isNeeded(request.http())) return send(node, timeout());
            boolean quick = !doubted && hasOtherNodes();
            Duration timeout = quick ? shorter(CHECK_TIMEOUT, timeout()) : timeout();
            Result check = exchange(node, LeaderCheck.before(request.http()), timeout);
            // A proxy's own response says nothing about the node.
            if (check.isUnserved() && !check.isForeign()) return check.as(Kind.UNAVAILABLE);
            return send(node, timeoutOf(deadline.leftOrSome(within)));
        }

        /** A write that cannot be repeated gets all the time that there is. */
        private Result send(URI node, Duration attemptTimeout) {
            Duration all = command ? within : forNode(deadline.leftOrSome(within));
            return exchange(node, request.http(), request.repeatable() ? attemptTimeout : all);
        }

        private boolean hasOtherNodes() {
            return nodes.all().size() > 1;
        }

        /** Tells a hung node from a live one that waits for a leader. Empty for a live node. */
        private Optional<Result> ping(URI node) {
            Duration wanted = doubled(CHECK_TIMEOUT, unansweredPings);
            Duration timeout = longer(CHECK_TIMEOUT, shorter(wanted, deadline.left()));
            Deadline prompt = Deadline.in(timeout.dividedBy(2));
            try {
                http.ping(node, timeout);
                return Optional.empty();
            } catch (IOException e) {
                if (prompt.isOver()) unansweredPings++;
                promptFailures = prompt.isOver() ? 0 : promptFailures + 1;
                return Optional.of(
                        Result.of(node, request.http(), timeout, e).as(Kind.UNAVAILABLE));
            }
        }

        /** The timeout of an attempt that can be repeated. */
        private Duration timeout() {
            return timeoutOf(command ? deadline.leftOrSome(within) : deadline.left());
        }

        private Duration timeoutOf(Duration left) {
            Duration wanted =
                    command && !hasOtherNodes() ? within : doubled(FIRST_ATTEMPT_TIMEOUT, tries);
            return forNode(shorter(wanted, left));
        }

        /** Waits for the complete response, slightly longer than the node's own timeout. */
        private Result exchange(URI node, HttpRequest message, Duration timeout) {
            Duration wait = timeout.plus(grace(timeout));
            Deadline prompt = Deadline.in(timeout.dividedBy(2));
            Result result;
            try {
                HttpRequest timed = message.query("timeout=" + timeout.toMillis() + "ms");
                result = Result.of(http.send(node, timed, wait));
            } catch (IOException e) {
                result = Result.of(node, message, wait, e);
            }
            boolean leaderLost = result.kind() == Kind.UNKNOWN && result.response().isPresent();
            if (result.isUnserved()) {
                promptFailures = prompt.isOver() || leaderLost ? 0 : promptFailures + 1;
            }
            return result;
        }

        private Duration grace(Duration timeout) {
            boolean last = timeout.compareTo(deadline.left()) >= 0;
            if (command && last) return COMMAND_GRACE;
            return shorter(timeout.dividedBy(10).plusMillis(20), GRACE_MAX);
        }

        /** Pauses after each node has been tried once. Returns false if it is time to give up. */
        private boolean backOff(Result result) {
            int count = nodes.all().size();
            if (command && tries + 1 < count) return true;
            if (command && promptFailures >= count) return false;
            int rounds = (tries + 1) / count;
            boolean newRound = (tries + 1) % count == 0;
            long millis = newRound ? PAUSE_MILLIS << Math.min(rounds, DOUBLINGS_MAX) : 0;
            if (result.kind() == Kind.OVERLOADED) {
                millis = Math.max(millis, result.json().path("retryAfterMillis").asLong());
            }
            return deadline.sleep(Duration.ofMillis(millis)) && !deadline.isOver();
        }
    }
}
