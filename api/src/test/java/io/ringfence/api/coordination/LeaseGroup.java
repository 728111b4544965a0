package io.ringfence.api.coordination;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.machines.Lease;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.WriterLease;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pcollections.TreePMap;

/** A fake group with the real lease state machine, the test's clock, and injectable faults. */
final class LeaseGroup {
    private static final Outcome<LeaseReply> UNKNOWN = new Outcome.Unknown<>("leadership lost");

    private final ManualClock clock;
    private final long beganNanos;
    private TreePMap<String, Lease> state = WriterLease.machine().empty();
    private long index;
    private Way way = Way.GOOD;

    /** What happens to a command. */
    enum Way {
        GOOD,
        /** Applied at once; the response takes 2 s. */
        LATE,
        /** Reaches no leader, and is rejected at its deadline. */
        NOT_SERVING,
        /** Lost with its leader, which is reported at once. */
        LOST,
        /** Applied, but the response is lost with the leader. */
        ANSWER_LOST,
        /** No response at all. */
        SILENCE
    }

    LeaseGroup(ManualClock clock) {
        this.clock = clock;
        this.beganNanos = clock.nanos();
    }

    void way(Way now) {
        way = now;
    }

    CompletionStage<Outcome<LeaseReply>> submit(LeaseCommand command, Duration within) {
        return switch (way) {
            case GOOD -> CompletableFuture.completedFuture(apply(command));
            case LATE -> later(Duration.ofSeconds(2), apply(command));
            case NOT_SERVING ->
                    later(within, new Outcome.Rejected<>(new Rejection.NotServing("no leader")));
            case LOST -> CompletableFuture.completedFuture(UNKNOWN);
            case ANSWER_LOST -> {
                apply(command);
                yield CompletableFuture.completedFuture(UNKNOWN);
            }
            case SILENCE -> later(within, UNKNOWN);
        };
    }

    private Outcome<LeaseReply> apply(LeaseCommand command) {
        EntryId at = EntryId.of(1, ++index);
        long millis = Duration.ofNanos(clock.nanos() - beganNanos).toMillis();
        Applied<TreePMap<String, Lease>, LeaseReply> after =
                WriterLease.machine()
                        .apply(state, new Context(at, millis, 1, millis, Map.of()), command);
        state = after.state();
        return new Outcome.Done<>(after.reply(), at);
    }

    private CompletionStage<Outcome<LeaseReply>> later(
            Duration within, Outcome<LeaseReply> outcome) {
        CompletableFuture<Outcome<LeaseReply>> told = new CompletableFuture<>();
        clock.after(within, () -> told.complete(outcome));
        return told;
    }
}
