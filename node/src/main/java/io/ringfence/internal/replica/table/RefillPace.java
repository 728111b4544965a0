package io.ringfence.internal.replica.table;

/**
 * How long one partition's refill rests after a page, and its history after a batch of a backlog.
 * Beside writes, all partitions together take the time of one thread. When writes queue up, the
 * refill takes only as much of that time as one of those writes has. Not thread-safe.
 */
final class RefillPace {
    /** However many writes wait, the pages get one in this many parts of the time. */
    private static final int PARTS_MAX = 3;

    private final int partitions;
    private long previousNanos;
    private long previousWritesNanos;
    private long previousApplied;

    RefillPace(int partitions, long nowNanos, long writesNanos) {
        this.partitions = partitions;
        this.previousNanos = nowNanos;
        this.previousWritesNanos = writesNanos;
    }

    /**
     * Returns how long to rest, in nanoseconds.
     *
     * @param writesNanos the sum of the latencies of this partition's writes so far
     */
    long afterPage(long tookNanos, long nowNanos, long writesNanos) {
        double waitedNanos = (double) (writesNanos - previousWritesNanos) * partitions;
        double writesInFlight = waitedNanos / Math.max(1, nowNanos - previousNanos);
        previousNanos = nowNanos;
        previousWritesNanos = writesNanos;
        if (writesInFlight == 0) return 0;
        double parts = Math.max(1, Math.min(PARTS_MAX, writesInFlight));
        return (long) (tookNanos * (parts * partitions - 1));
    }

    /**
     * Like {@link #afterPage}, but the table stays twice as fast as the log if it can. A backlog
     * would otherwise grow until the disk is full.
     *
     * @param passed how many entries the batch has moved the position
     * @param applied the index of the replica's last entry
     */
    long afterBatch(long tookNanos, long nowNanos, long writesNanos, long passed, long applied) {
        double nanosPerEntry =
                (double) (nowNanos - previousNanos) / Math.max(1, applied - previousApplied);
        previousApplied = applied;
        long spareNanos = (long) (passed * nanosPerEntry / 2) - tookNanos;
        return Math.max(0, Math.min(spareNanos, afterPage(tookNanos, nowNanos, writesNanos)));
    }
}
