package io.ringfence.internal.replica;

import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.memory.LogBudget;
import io.ringfence.internal.memory.NodeHeap;
import io.ringfence.internal.memory.SkippedSnapshots;
import io.ringfence.protocol.log.LogLimit;
import io.ringfence.protocol.log.SnapshotPace;
import io.ringfence.protocol.log.SnapshotSkipping;
import io.ringfence.protocol.replica.Action;
import io.ringfence.protocol.replica.ReplicaRules;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.VolatileState;
import java.util.List;

/**
 * Gives a replica's rules the limit of its log, and the opportunity for a snapshot that keeps the
 * log within it (ADR 0063). Used on the actor's thread.
 */
final class LogKeeper {
    /** The pause after a failed snapshot doubles this often. */
    private static final int DOUBLINGS_MAX = 3;

    private final GroupContext shared;
    private final NodeHeap heap;
    private final LogBudget budget;
    private final SkippedSnapshots skipped;
    private final SnapshotTaker taker;
    private final boolean stateInFile;

    private SnapshotPace pace = SnapshotPace.NONE;
    private int failures;
    private long failedAtMillis;

    /** Whether a snapshot was taken since the node began to give memory back. */
    private boolean gaveBack;

    LogKeeper(GroupContext shared, NodeHeap heap, SnapshotTaker taker, boolean stateInFile) {
        this.taker = taker;
        this.stateInFile = stateInFile;
        this.shared = shared;
        this.heap = heap;
        this.budget = new LogBudget(shared.budget(), stateInFile);
        this.skipped = SkippedSnapshots.of(shared.tree());
    }

    /** The volatile state with the present limit, and the snapshots that may be skipped. */
    VolatileState limited(ReplicaState state, VolatileState volatileState) {
        long leaderBytes = shared.published().leaderLogBytes();
        budget.update(Math.max(state.log().sizeBytes(), leaderBytes), heap.reading());
        boolean failing = shared.published().snapshotFailure().isPresent();
        if (!failing) failures = 0;
        LogLimit limit = new LogLimit(budget.limitBytes(), failing);
        pace =
                pace.after(
                        taker.work(state.snapshot()),
                        state.log(),
                        limit,
                        shared.clock().nowMillis());
        return volatileState
                .limited(pace.saving(state.log(), limit))
                .skipping(
                        skipped.within(budget.targetBytes(), heap.isGivingBack())
                                .withSecondCopy(stateInFile)
                                .among(shared.budget().groups()));
    }

    /** No snapshot waits while the log or the heap needs the room. A slow one needs more. */
    boolean maySnapshotWait(ReplicaState state, VolatileState now) {
        LogLimit limit = now.logLimit();
        long bytesMax =
                pace.wasQuick() ? limit.highBytes() : limit.spacingBytes() + limit.tailBytes();
        return !now.skipping().equals(SnapshotSkipping.NONE) && state.log().sizeBytes() <= bytesMax;
    }

    void onSnapshotFailed() {
        failures++;
        failedAtMillis = shared.clock().nowMillis();
    }

    /** See {@link ReplicaRules#relieve}. */
    List<Action> relief(
            ReplicaRules rules, ReplicaState state, VolatileState now, Applier<?, ?, ?> applier) {
        boolean urgent = heap.isGivingBack() && !gaveBack;
        gaveBack &= heap.isGivingBack();
        if (!applier.isReadyForSnapshot() || isPausing()) return List.of();
        List<Action> actions = rules.relieve(state, now, applier.applied().index(), urgent);
        gaveBack |= urgent && !actions.isEmpty();
        return actions;
    }

    private boolean isPausing() {
        if (failures == 0) return false;
        long pauseMillis =
                shared.settings().restartMax().toMillis() << Math.min(failures - 1, DOUBLINGS_MAX);
        return shared.clock().nowMillis() - failedAtMillis < pauseMillis;
    }
}
