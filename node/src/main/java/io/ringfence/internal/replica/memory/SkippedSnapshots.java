package io.ringfence.internal.replica.memory;

import io.ringfence.internal.replica.config.Settings;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.SnapshotSkipping;

/**
 * Which snapshots the replicas of this node skip, by its settings and its heap (ADR 0009).
 *
 * @param atMost the skipping policy while enough heap is free
 */
public record SkippedSnapshots(SnapshotSkipping atMost) {
    private static final long BUSY_MILLIS = 10_000;

    /** The entries between two snapshots take at most the heap size divided by this. */
    private static final int HEAP_DIVISOR = 4;

    static SkippedSnapshots of(Settings settings, long heapBytes) {
        if (!settings.skipsSnapshots()) return new SkippedSnapshots(SnapshotSkipping.NONE);
        return new SkippedSnapshots(new SnapshotSkipping(heapBytes / HEAP_DIVISOR, BUSY_MILLIS));
    }

    public static SkippedSnapshots of(Settings settings) {
        return of(settings, Heap.ofThisJvm().maxBytes());
    }

    /** The skipping policy for a log with that limit. A node that gives memory back skips none. */
    public SnapshotSkipping within(long limitBytes, boolean givingBack) {
        if (givingBack || atMost.equals(SnapshotSkipping.NONE)) return SnapshotSkipping.NONE;
        long spacingBytes = new LogLimit(limitBytes, false).spacingBytes();
        return new SnapshotSkipping(Math.min(atMost.spacingBytesMax(), spacingBytes), BUSY_MILLIS);
    }
}
