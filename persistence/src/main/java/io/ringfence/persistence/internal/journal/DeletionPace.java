package io.ringfence.persistence.internal.journal;

/**
 * Spreads the deletion of journal rows over the time that it took to write them, so that the
 * database has an even load (ADR 0009). Times are of a monotonic clock.
 *
 * @param startMillis when the newest rows became obsolete
 * @param endMillis when all obsolete rows should be deleted
 */
record DeletionPace(long startMillis, long endMillis) {
    /** A deletion keeps a CPU of the database busy, for about 5 ms for each MiB. */
    static final long STEP_BYTES = 2 << 20;

    private static final long FIRST_SPAN_MILLIS = 10_000;
    private static final long SPAN_MILLIS_MAX = 60_000;

    /** Writes do not notice this rate, so a small journal need not wait. */
    private static final long BYTES_PER_MILLI_MIN = 512;

    static DeletionPace first(long nowMillis) {
        return new DeletionPace(nowMillis - FIRST_SPAN_MILLIS, nowMillis);
    }

    /** More rows have become obsolete. An early snapshot does not hurry the rows that are left. */
    DeletionPace next(long nowMillis) {
        long spanMillis = Math.min(nowMillis - startMillis, SPAN_MILLIS_MAX);
        return new DeletionPace(nowMillis, Math.max(endMillis, nowMillis + spanMillis));
    }

    /** The time from the start of a deletion until the next. {@code leftBytes} includes it. */
    long stepMillis(long nowMillis, long stepBytes, long leftBytes) {
        long share = Math.max(0, endMillis - nowMillis) * stepBytes / leftBytes;
        return Math.min(share, stepBytes / BYTES_PER_MILLI_MIN);
    }
}
