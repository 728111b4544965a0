package io.ringfence.internal.replica;

import io.ringfence.internal.memory.DiskUse;
import io.ringfence.internal.memory.NodeDisk;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.HeapReading;
import io.ringfence.protocol.replica.ReplicaState;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One replica's part in its node's disk (ADR 0078). A replica whose database is elsewhere has none,
 * unless it has entities. Thread-safe.
 *
 * @param files the directory of its entities
 */
record ReplicaDisk(NodeDisk disk, String group, Optional<Path> files) implements SnapshotRoom {
    private boolean isUsed() {
        return files.isPresent() || disk.hasDatabase();
    }

    /**
     * @param writtenBytes of the replica's own snapshot in progress
     * @param received the snapshot that it receives or restores
     */
    void report(ReplicaState state, long writtenBytes, Optional<Snapshot> received) {
        if (!isUsed()) return;
        int copies = files.isPresent() ? 2 : 1;
        long writing = Math.max(writtenBytes, bytes(received));
        disk.report(
                group,
                files,
                new DiskUse(
                        bytes(state.snapshot()),
                        copies,
                        bytes(state.snapshots().before()),
                        bytesAfterSnapshot(state),
                        copies * writing));
    }

    private static long bytes(Optional<Snapshot> snapshot) {
        return snapshot.map(Snapshot::bytes).orElse(0L);
    }

    static long bytesAfterSnapshot(ReplicaState state) {
        Log log = state.log();
        Index first =
                state.snapshot()
                        .filter(s -> log.holds(s.at()))
                        .map(Snapshot::index)
                        .orElse(log.base().index());
        return log.totalBytes(log.lastId().index()) - log.totalBytes(first);
    }

    HeapReading addTo(HeapReading heap) {
        return isUsed() ? disk.addTo(heap) : heap;
    }

    /** What the log may take after the newest snapshot. */
    long logBytes() {
        return isUsed() ? disk.logBytes() : Long.MAX_VALUE;
    }

    boolean isFull() {
        return isUsed() && disk.isFull();
    }

    @Override
    public boolean fits(long chunkBytes, long fileBytes) {
        long bytes = (disk.hasDatabase() ? chunkBytes : 0) + (files.isPresent() ? fileBytes : 0);
        return bytes == 0 || disk.hasRoomFor(bytes);
    }
}
