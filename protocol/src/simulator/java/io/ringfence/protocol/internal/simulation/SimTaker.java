package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPace;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.Optional;

/** Makes a node's snapshots slow, and stands in for {@code SnapshotTaker} while they are. */
final class SimTaker {
    /** How long a snapshot takes before its chunks are stored; 0 if it is not slow. */
    long millis;

    private SnapshotPace pace;
    private long sinceMillis;
    private boolean storing;
    private boolean nextMarked;

    // Null if there is none.
    private SimStore.Write running;
    private SimStore.Write next;

    SimTaker(SnapshotSettings settings) {
        this.pace = SnapshotPace.idle(settings.tailBytesMax());
    }

    void take(SimNode n, SimStore.Write write) {
        if (millis == 0 && running == null) {
            n.store.jobs.add(write);
        } else {
            boolean marked = n.state.log().isSnapshotMarker(write.snapshot().at());
            if (next != null && nextMarked && !marked) return;
            next = write;
            nextMarked = marked;
            advance(n);
        }
    }

    void cancel() {
        running = null;
        next = null;
    }

    boolean isIdle() {
        return running == null;
    }

    private void advance(SimNode n) {
        if (storing && n.store.jobs.stream().noneMatch(SimStore.Write.class::isInstance)) {
            running = null;
        }
        if (running == null) {
            running = next;
            next = null;
            storing = false;
            sinceMillis = n.host.nowMillis;
        } else if (!storing && n.host.nowMillis - sinceMillis >= millis) {
            n.store.jobs.add(running);
            storing = true;
        }
    }

    /** The limit to report after a tick. */
    LogLimit onTick(SimNode n) {
        advance(n);
        return limit(n);
    }

    /** As in {@code LogKeeper}, which is asked before each message too. */
    LogLimit limit(SimNode n) {
        Optional<SnapshotPace.Work> work =
                Optional.ofNullable(running).map(write -> work(n, write.snapshot()));
        pace = pace.after(work, n.state.log(), n.logLimit, n.host.nowMillis);
        return pace.saving(n.state.log(), n.logLimit);
    }

    /** Writing and reading back each take half of the time. */
    private SnapshotPace.Work work(SimNode n, Snapshot snapshot) {
        double halves = Math.min(2, 2.0 * (n.host.nowMillis - sinceMillis) / Math.max(1, millis));
        return new SnapshotPace.Work(
                snapshot.position(),
                n.state.snapshot().map(Snapshot::bytes).orElse(0L),
                Math.round(snapshot.bytes() * Math.min(1, halves)),
                Math.max(0, halves - 1));
    }
}
