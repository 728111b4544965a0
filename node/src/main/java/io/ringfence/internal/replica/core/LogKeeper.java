package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.memory.LogBudget;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.memory.SkippedSnapshots;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPace;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import java.util.List;

/**
 * Gives a replica's rules the limit of its log, and the opportunity for a snapshot that keeps the
 * log within it (ADR 0063). Used on the actor's thread.
 */
final class LogKeeper {
    /** The pause after a failed snapshot doubles this often. */
    private static final int DOUBLINGS_MAX = 3;

    /** On a full disk, snapshots pause for at least this long, and three times their duration. */
    private static final long FULL_PAUSE_MILLIS = 2_000;

    /** Its tail is empty, so any entry since the last snapshot is worth the next one. */
    private static final LogLimit WITHOUT_TAIL = new LogLimit(1, false);

    private final GroupContext shared;
    private final NodeHeap heap;
    private final LogBudget budget;
    private final SkippedSnapshots skipped;
    private final SnapshotTaker taker;
    private final boolean stateInFile;
    private final ReplicaDisk disk;

    private SnapshotPace pace;
    private int failures;
    private long failedAtMillis;

    /** Whether a snapshot was taken since the node began to give memory back. */
    private boolean gaveBack;

    LogKeeper(GroupContext shared, NodeHeap heap, SnapshotTaker taker, ReplicaDisk disk) {
        this.taker = taker;
        this.disk = disk;
        this.stateInFile = disk.files().isPresent();
        this.shared = shared;
        this.heap = heap;
        this.budget = new LogBudget(shared.budget(), stateInFile);
        this.skipped = SkippedSnapshots.of(shared.settings());
        this.pace = SnapshotPace.idle(shared.settings().snapshots().tailBytesMax());
    }

    /** The volatile state with the present limit, and the snapshots that may be skipped. */
    VolatileState limited(ReplicaState state, VolatileState volatileState) {
        long leaderBytes = shared.published().leaderLogBytes();
        budget.update(Math.max(state.log().sizeBytes(), leaderBytes), heap.reading());
        heap.borrowed(budget.borrowedBytes() * shared.budget().groups());
        boolean failing = shared.published().snapshotFailure().isPresent();
        if (!failing) failures = 0;
        long diskBytes = disk.logBytes(feed().streams().size());
        long bytes = budget.limitBytes();
        if (diskBytes < bytes) {
            long tailBytes = state.log().sizeBytes() - ReplicaDisk.bytesAfterSnapshot(state);
            // Below its cap, a replica still takes the entry with which a leader starts to serve.
            long leastBytes = state.log().sizeBytes() * 3 / 4 + 1;
            bytes = Math.min(bytes, Math.max(leastBytes, tailBytes + diskBytes));
        }
        LogLimit limit = new LogLimit(bytes, failing || diskBytes == 0);
        pace =
                pace.after(
                        taker.work(state.snapshot()),
                        state.log(),
                        limit,
                        shared.clock().nowMillis());
        return volatileState
                .limited(pace.saving(state.log(), limit))
                .skipping(
                        skipped.within(Math.min(budget.targetBytes(), bytes), heap.isGivingBack())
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
        List<Action> actions =
                isNeededByDisk(state)
                        ? rules.relieve(
                                state, now.limited(WITHOUT_TAIL), applier.applied().index(), true)
                        : rules.relieve(state, now, applier.applied().index(), urgent);
        gaveBack |= urgent && !actions.isEmpty();
        return actions;
    }

    /** Only a snapshot lets the journal shrink, and frees what was deleted (ADR 0078). */
    private boolean isNeededByDisk(ReplicaState state) {
        long roomBytes = disk.logBytes(feed().streams().size());
        if (roomBytes == 0) return false;
        if (ReplicaDisk.bytesAfterSnapshot(state) > roomBytes - roomBytes / 4) return true;

        long pauseMillis = Math.max(FULL_PAUSE_MILLIS, 3 * pace.lastMillis());
        long idleMillis = shared.clock().nowMillis() - pace.sinceMillis();
        if (state.snapshot().filter(newest -> freesEnough(newest, idleMillis)).isPresent()) {
            return true;
        }
        return disk.isFull() && (!pace.wasTimed() || idleMillis >= pauseMillis);
    }

    private boolean freesEnough(Snapshot newest, long idleMillis) {
        long droppedBytes =
                shared.published()
                        .state()
                        .map(applied -> shared.storage().droppedBytes(applied.effects().feed()))
                        .orElse(0L);
        return ReplicaDisk.isWorthASnapshot(newest, shrunkBytes(), droppedBytes, idleMillis);
    }

    private Feed feed() {
        return shared.effects().pending().feed();
    }

    private long shrunkBytes() {
        return shared.published()
                .state()
                .map(applied -> shared.storage().shrunkBytes(applied.state()))
                .orElse(0L);
    }

    private boolean isPausing() {
        if (failures == 0) return false;
        long pauseMillis =
                shared.settings().restartMax().toMillis() << Math.min(failures - 1, DOUBLINGS_MAX);
        return shared.clock().nowMillis() - failedAtMillis < pauseMillis;
    }
}
