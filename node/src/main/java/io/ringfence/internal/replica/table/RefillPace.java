package io.ringfence.internal.replica.table;

/**
 * How long one partition's refill rests after a page. Beside writes, all partitions together take
 * the time of one thread. When writes queue up, the refill takes only as much of that time as one
 * of those writes has. Not thread-safe.
 */
final class RefillPace {
    /** However many writes wait, the pages get one in this many parts of the time. */
    private static final int PARTS_MAX = 3;

    private final int partitions;
    private long previousNanos;
    private long previousWritesNanos;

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
}
