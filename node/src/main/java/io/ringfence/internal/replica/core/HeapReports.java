package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/** Tells the node's heap what a replica takes, and tells leaders the level (ADR 0062). */
final class HeapReports {
    /** A state is taken to be at most this many times as large as its snapshot. */
    private static final int EXPANSION_MAX = 32;

    private final NodeHeap heap;
    private final ReplicaDisk disk;

    /** The last leader on this node for which the heap was measured. */
    private LeaderId measuredFor = LeaderId.SPENT;

    HeapReports(NodeHeap heap, ReplicaDisk disk) {
        this.heap = heap;
        this.disk = disk;
    }

    /** The snapshot of a state that is in a file predicts no heap. */
    private boolean isInFile() {
        return disk.files().isPresent();
    }

    private static long snapshotBytes(ReplicaState state) {
        return state.snapshot().map(Snapshot::bytes).orElse(0L);
    }

    private HeapReading reading() {
        return disk.addTo(heap.reading());
    }

    void folded(Event event) {
        if (event instanceof Event.EntriesAppended e) heap.accepted(e.entries());
        else if (event instanceof Event.SnapshotTaken) heap.freed();
    }

    void restored(ReplicaState state) {
        heap.restored((isInFile() ? 0 : snapshotBytes(state)) + state.log().sizeBytes());
    }

    /**
     * Adds the reading to an acknowledgement.
     *
     * @param restoring the snapshot that the state machine is still reading, if any
     */
    Response addTo(Response response, Optional<Snapshot> restoring) {
        if (!(response instanceof Response.Appended m)) return response;
        if (!m.leader().replica().equals(m.from().replica())) return m.with(reading());
        if (!m.leader().equals(measuredFor)) {
            measuredFor = m.leader();
            heap.confirmSuspicion();
        }
        HeapReading now = reading();
        boolean mayFill =
                restoring.isPresent()
                        && !isInFile()
                        && now.fullBytes() > 0
                        && restoring.get().bytes() > now.fullBytes() / EXPANSION_MAX;
        return m.with(mayFill ? now.whileMeasuring() : now);
    }
}
