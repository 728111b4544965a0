package io.ringfence.internal.replica.delivery;

/**
 * How long a delivery rests after a batch of a backlog on disk. A fast handler would otherwise take
 * a whole core from the writes. A slow handler, or one in an idle partition, does not rest. Not
 * thread-safe.
 */
final class CatchUpPace {
    /** Beside writes, the partitions of a node together deliver 100,000 events a second. */
    private static final long EVENT_NANOS = 10_000;

    /** So that a few entries, such as the acknowledgements of other outboxes, cost little. */
    private static final long ENTRY_NANOS = 5_000_000;

    /** A delivery rests only while it is this many times as fast as its backlog grows. */
    private static final int LEAD = 4;

    private long previousIndex;
    private long previousRecords;

    /**
     * Returns how long to rest, in nanoseconds.
     *
     * @param index of the replica's last entry
     * @param records how many the outbox's streams have ever had
     */
    long afterBatch(int events, long tookNanos, long index, long records, int partitions) {
        // One entry may be the delivery's own.
        long entries = index - previousIndex - 1;
        boolean leads = (records - previousRecords) * LEAD <= events;
        previousIndex = index;
        previousRecords = records;
        if (!leads) return 0;
        long spareNanos = events * EVENT_NANOS * partitions - tookNanos;
        return Math.max(0, Math.min(spareNanos, entries * ENTRY_NANOS * partitions));
    }
}
