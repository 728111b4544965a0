package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.memory.DiskUse;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One replica's part in its node's disk (ADR 0078). A replica whose database is elsewhere has none,
 * unless it has entities. Thread-safe.
 *
 * @param files the directory of its entities
 */
record ReplicaDisk(NodeDisk disk, String group, Optional<Path> files) implements SnapshotRoom {
    /** The most that a previous snapshot of segments may take besides the newest. */
    private static final long REPLACED_BYTES_MAX = 256 << 20;

    /** No snapshot is taken or dropped only to free less than this. */
    private static final long FREED_BYTES_MIN = 16 << 20;

    /**
     * The feed counts as a state of its size divided by this, because only an erasure rewrites
     * segments in its middle.
     */
    private static final int FEED_DIVISOR = 8;

    /** The room that the disk keeps for a byte of the log is enough for this many streams. */
    private static final int STREAMS_PER_STATE = 3;

    /**
     * Records that all consumers have passed stay on disk for at most this long after a snapshot.
     */
    private static final long DROPPED_MILLIS_MAX = 60_000;

    private boolean isUsed() {
        return files.isPresent() || disk.hasDatabase();
    }

    /**
     * @param writtenBytes of the replica's own snapshot in progress
     * @param received the snapshot that it receives or restores
     * @param segmentBytes the size of all segments that its snapshots list
     */
    void report(
            ReplicaState state, long writtenBytes, Optional<Snapshot> received, long segmentBytes) {
        if (!isUsed()) return;
        long writing = Math.max(writtenBytes, bytes(received));
        long stateBytes = state.snapshot().map(ReplicaDisk::countedBytes).orElse(0L);
        long previousBytes = bytes(state.snapshots().before());
        int copies = 1;
        long replacedBytes = stateBytes;
        if (files.isPresent()) {
            copies = disk.hasDatabase() && hasFewVoters(state) ? 2 : 1;
            replacedBytes = copies * Math.min(stateBytes, REPLACED_BYTES_MAX);
            previousBytes =
                    copies
                            * Math.min(
                                    previousBytes,
                                    Math.max(0, segmentBytes - bytes(state.snapshot())));
        }
        disk.report(
                group,
                files,
                new DiskUse(
                        stateBytes,
                        copies,
                        replacedBytes,
                        previousBytes,
                        bytesAfterSnapshot(state),
                        copies * writing));
    }

    /** What the marks of the disk take for the size of that snapshot. */
    static long countedBytes(Snapshot snapshot) {
        return snapshot.stateBytes() + snapshot.feedBytes() / FEED_DIVISOR;
    }

    /**
     * Whether the next snapshot should not wait for further entries: deletes have freed a quarter
     * of the entities, however small their entries are, or the consumers have passed much of the
     * feed.
     *
     * @param idleMillis since the last snapshot
     */
    static boolean isWorthASnapshot(
            Snapshot newest, long shrunkBytes, long droppedBytes, long idleMillis) {
        long droppedMin = idleMillis >= DROPPED_MILLIS_MAX ? 0 : newest.bytes() / 4;
        return shrunkBytes >= Math.max(FREED_BYTES_MIN, newest.stateBytes() / 4)
                || droppedBytes >= Math.max(FREED_BYTES_MIN, droppedMin);
    }

    /**
     * Whether the replica's newest snapshot should not stay beside the one that it has just taken.
     * After a few small deletes the two may share no segment, and the marks keep no room for that.
     *
     * @param writtenBytes at least the size of the new segments
     */
    boolean needsRoom(ReplicaState state, Snapshot taken, long writtenBytes) {
        long replacedBytes = bytes(state.snapshot()) - taken.bytes() + writtenBytes;
        long bytesMax = Math.min(REPLACED_BYTES_MAX, countedBytes(taken) + FREED_BYTES_MIN);
        return isFull() || (files.isPresent() && replacedBytes > bytesMax);
    }

    /** Whether the other voters would be no quorum, and so could not rebuild this replica. */
    static boolean hasFewVoters(ReplicaState state) {
        return state.founding()
                .filter(f -> state.log().memberHistory().members(f).voters().size() > 2)
                .isEmpty();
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

    /**
     * What the log may take after the newest snapshot. That stores an event once for each of its
     * streams.
     */
    long logBytes(int streams) {
        if (!isUsed()) return Long.MAX_VALUE;
        long bytes = disk.logBytes();
        return streams == 0 ? bytes : bytes / (STREAMS_PER_STATE + streams) * STREAMS_PER_STATE;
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
