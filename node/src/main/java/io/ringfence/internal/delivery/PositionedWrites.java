package io.ringfence.internal.delivery;

import io.ringfence.internal.context.GroupContext;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.Position;
import io.ringfence.outbox.internal.PositionedTarget;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.replica.ReplicaState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Prepares the transactions of a target that stores its position. Used by one thread at a time. */
final class PositionedWrites<E> {
    private final GroupContext shared;
    private final String outbox;
    private final PositionedTarget<Published<E>> target;
    private final Duration statementTimeout;

    /** What this node has seen written. Before data format 3 the group does not record it. */
    private EventId written = EventId.ZERO;

    private Optional<Position> refused = Optional.empty();

    PositionedWrites(
            GroupContext shared,
            String outbox,
            PositionedTarget<Published<E>> target,
            Duration statementTimeout) {
        this.shared = shared;
        this.outbox = outbox;
        this.target = target;
        this.statementTimeout = statementTimeout;
    }

    /**
     * A transaction that may throw {@link PositionCheck.Mismatch}.
     *
     * @param pending the state that the events were taken from
     */
    Callable<Position> write(
            EntryId token, PendingEffects pending, Supplier<List<Published<E>>> events) {
        ReplicaState replica = shared.published().replica().orElseThrow().state();
        EventId known = pending.written(outbox).max(written);
        PositionCheck check =
                new PositionCheck(
                        replica.founding().orElseThrow(),
                        replica.log(),
                        token,
                        known,
                        pending.outbox(outbox).after(known),
                        refused.filter(any -> shared.effects().isAccepted(outbox)));
        PositionedTarget.Attempt attempt =
                new PositionedTarget.Attempt(
                        shared.group(),
                        check.owner(),
                        token.epoch().value(),
                        shared.effects().nextAttempt(),
                        statementTimeout,
                        check::resume);
        return () -> target.write(attempt, events.get());
    }

    void acknowledged(EventId upTo) {
        written = written.max(upTo);
    }

    /** An acceptance applies only to the position that the status has shown to the operator. */
    void refused(Position found) {
        if (!refused.equals(Optional.of(found))) shared.effects().unaccept(outbox);
        refused = Optional.of(found);
    }
}
