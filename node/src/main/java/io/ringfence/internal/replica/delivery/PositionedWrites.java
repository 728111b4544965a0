package io.ringfence.internal.replica.delivery;

import io.ringfence.api.internal.Partition;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.Position;
import io.ringfence.outbox.internal.PositionedTarget;
import io.ringfence.outbox.internal.PositionedTarget.Placed;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.partition.Handover;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Prepares the transactions of a target that stores its position. Used by one thread at a time. */
final class PositionedWrites<E> {
    private final GroupContext shared;
    private final String outbox;
    private final PositionedTarget<Published<E>> target;
    private final Duration statementTimeout;

    /** What this node has seen written. */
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

    /** Forgets what was written, because a rewind may have made it void. */
    void begin() {
        written = EventId.ZERO;
        refused = Optional.empty();
    }

    /**
     * A transaction that may throw {@link PositionCheck.Mismatch}.
     *
     * @param backlog the state that the events were taken from
     */
    Callable<Position> write(
            EntryId token, Backlog backlog, Supplier<List<Placed<Published<E>>>> events) {
        PendingEffects pending = backlog.effects();
        ReplicaState replica = shared.published().replica().orElseThrow().state();
        EventId known = pending.written(outbox).max(written);
        Founding founding = replica.founding().orElseThrow();
        PositionCheck check =
                new PositionCheck(
                        founding,
                        replica.log(),
                        token,
                        known,
                        backlog,
                        refused.filter(any -> shared.effects().isAccepted(outbox)),
                        Handover.of(pending, founding.origin(), outbox).map(this::byName));
        PositionedTarget.Attempt attempt =
                new PositionedTarget.Attempt(
                        shared.group(),
                        check.owner(),
                        !founding.origin().equals(EntryId.ZERO),
                        token.epoch().value(),
                        shared.effects().nextAttempt(),
                        statementTimeout,
                        check.handedOver().map(Map::keySet).orElse(Set.of()),
                        check::resume);
        return () -> check.unlessFenced(target.write(attempt, events.get()));
    }

    private Map<String, EventId> byName(Handover handover) {
        String whole = shared.group().substring(0, shared.group().lastIndexOf('-'));
        Map<String, EventId> positions = new TreeMap<>();
        handover.retired().forEach((p, last) -> positions.put(Partition.name(whole, p), last));
        return positions;
    }

    void written(EventId upTo) {
        written = written.max(upTo);
    }

    /** An acceptance applies only to the position that the status has shown to the operator. */
    void refused(Position found) {
        if (!refused.equals(Optional.of(found))) shared.effects().unaccept(outbox);
        refused = Optional.of(found);
    }
}
