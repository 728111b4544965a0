package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.node.calls.PurgeRound.Purged;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the rounds for the erasures of all nodes, one at a time. The erasures that wait share the
 * next one. Only the group's first node is asked. Thread-safe.
 */
final class PurgeRounds {
    /** A round ends if no erasure has asked for it for this long. */
    private static final Duration IDLE = PurgeWaits.CALL_TIMEOUT.multipliedBy(2);

    private static final Duration LIMIT = Duration.ofDays(1);

    /** Asks for a round that starts after the first request with that ticket. */
    record Request(String ticket) implements PartitionCalls.Parameters<State> {}

    /**
     * @param failure null unless the round has failed
     * @param result null until it is complete
     */
    record State(String awaited, String failure, Purged result) {}

    private final PartitionCalls calls;
    private final Map<String, Round> byTicket = new HashMap<>();
    private Round running;
    private Round next;

    PurgeRounds(PartitionCalls calls) {
        this.calls = calls;
    }

    /** Returns once a round has completed that started after this call. */
    static Purged await(PurgeWaits waits) {
        Request request = new Request(UUID.randomUUID().toString());
        AtomicReference<Purged> result = new AtomicReference<>();
        waits.until(
                () -> {
                    String node = Collections.min(waits.nodes());
                    var answer = waits.ask(node, request, State.class, PurgeWaits.CALL_TIMEOUT);
                    State state = answer.result().orElse(null);
                    if (state == null) return List.of(PurgeWaits.report(answer));
                    if (state.failure() != null) throw new PurgeWaits.Failure(state.failure());
                    result.set(state.result());
                    return state.result() == null ? List.of(state.awaited()) : List.of();
                });
        return result.get();
    }

    /** A later round is as good, so a ticket may be forgotten at any time. */
    synchronized State serve(Request request) {
        byTicket.values().removeIf(Round::isAbandoned);
        if (next == null || next.isAbandoned()) next = new Round();
        Round own = byTicket.computeIfAbsent(request.ticket(), any -> next);
        own.wanted = Deadline.after(IDLE);
        if (own != next) return own.state();
        if (running != null && running.end == null) {
            return new State(
                    "another erasure, which waits for " + running.waits.awaited(), null, null);
        }
        running = own;
        next = null;
        DaemonThreads.named("ringfence-purge", own::run).start();
        return own.state();
    }

    private final class Round {
        private final PurgeWaits waits =
                new PurgeWaits(() -> Optional.of(calls), Deadline.after(LIMIT), this::isAbandoned);
        private volatile Deadline wanted = Deadline.after(IDLE);
        private volatile State end;

        boolean isAbandoned() {
            return wanted.isOver();
        }

        State state() {
            return end == null ? new State(waits.awaited(), null, null) : end;
        }

        void run() {
            try {
                end = new State("", null, new PurgeRound(waits).run());
            } catch (RuntimeException | Error e) {
                end = new State("", PurgeWaits.reason(e), null);
            }
        }
    }
}
