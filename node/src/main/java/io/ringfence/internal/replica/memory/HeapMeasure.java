package io.ringfence.internal.replica.memory;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;

/**
 * Derives a node's level from what its garbage collections leave, and decides when a full
 * collection is worth its pause (ADR 0062). Times are on a monotonic clock. Not thread-safe.
 */
final class HeapMeasure {
    static final long NEVER = Long.MAX_VALUE;

    /** An accepted byte is in the log, and may be in the state. */
    private static final int ACCEPTED_FACTOR = 2;

    /** Collections that raise no level take at most the time divided by this. */
    private static final int TIME_DIVISOR = 100;

    /** So many of them may follow one another after a quiet time. */
    private static final int BURST = 4;

    /** A full collection takes about a millisecond for this many live bytes. */
    private static final long BYTES_PER_MILLI = 1 << 20;

    /** Without full collections, what others leave divided by this is taken for garbage. */
    private static final int GARBAGE_DIVISOR = 8;

    /** Frequent requests would keep G1 from the mixed collections that follow its cycle. */
    private static final long IGNORED_INTERVAL_MILLIS = 600_000;

    /** The wait after a skipped request. It doubles with each further one, to 10 s in all. */
    private static final long SKIP_WAIT_MILLIS = 10;

    private static final int SKIPS_MAX = 10;

    /** The first measurement after a delete may come before the delete is applied. */
    private static final int FOLLOW_UPS = 2;

    private static final long SHORT_PAUSE_MILLIS = 250;
    private static final long FULL_INTERVAL_MILLIS = 2_000;
    private static final long FOLLOW_UP_MILLIS = 10_000;
    private static final long QUIET_INTERVAL_MILLIS = 60_000;

    private final HeapMarks marks;
    private HeapLevel level = HeapLevel.ROOM;
    private long liveBytes;

    /** What the last collection of any kind left, with the garbage that it did not look at. */
    private long leftBytes;

    /** What the last full collection left, unless a later one left less. */
    private long exactBytes;

    private long borrowedBytes;

    /** What the last measurement found besides the loans of the logs. */
    private long ownBytes;

    private long acceptedBytes;
    private long suspectedAtMillis = NEVER;
    private long measuredAtMillis;
    private long pauseMillis;

    /** When the time that past collections took is earned back. */
    private long paidAtMillis;

    /** How many measurements should follow soon, because the node's data has changed. */
    private int followUps;

    /** How many requests the JVM has skipped since the last full collection. */
    private int skips;

    private long notBeforeMillis;
    private boolean required;
    private boolean ignored;
    private boolean watched;

    HeapMeasure(HeapMarks marks) {
        this.marks = marks;
    }

    HeapReading reading() {
        return new HeapReading(level, liveBytes, marks.maxBytes(), marks.fullBytes(), required);
    }

    private long suspectedBytes() {
        return leftBytes + unmeasuredBytes();
    }

    /** The node has appended entries of that size, or has compacted its log if it is 0. */
    void accepted(long bytes, long nowMillis) {
        acceptedBytes += bytes;
        followUps = FOLLOW_UPS;
        suspect(nowMillis);
    }

    /** How many more bytes the node can accept before {@link #dueAtMillis} may change. */
    long slackBytes() {
        if (ignored) return NEVER;
        if (level.isAtLeast(HeapLevel.FULL) && followUps < FOLLOW_UPS) return 0;
        long suspected = suspectedBytes();
        long mark = marks.nextBytes(level);
        if (suspected > mark) mark = Math.max(mark, marks.fullBytes());
        if (suspected > mark) mark = marks.urgentBytes(level);
        return suspected > mark ? NEVER : (mark - suspected) / ACCEPTED_FACTOR;
    }

    /** A collection that may have left garbage. It can lower the level, but raises none. */
    void collectedPartly(long bytes, long nowMillis) {
        leftBytes = bytes;
        acceptedBytes = 0;
        if (ignored) {
            // No better figure will come. Without an allowance, garbage would make nodes full.
            exactBytes = Math.min(exactBytes, bytes);
            settle(Math.max(exactBytes, bytes - bytes / GARBAGE_DIVISOR));
            ownBytes = liveBytes - borrowedBytes;
        } else if (bytes < liveBytes || (level == HeapLevel.ROOM && !passes(bytes))) {
            settle(bytes);
        }
        suspect(nowMillis);
    }

    /** A collection of the whole heap, whatever its cause. */
    void collectedFully(long bytes, long nowMillis) {
        leftBytes = bytes;
        exactBytes = bytes;
        ownBytes = bytes - borrowedBytes;
        acceptedBytes = 0;
        measuredAtMillis = nowMillis;
        followUps = Math.max(0, followUps - 1);
        skips = 0;
        notBeforeMillis = 0;
        required = false;
        settle(bytes);
        suspect(nowMillis);
    }

    /**
     * The collection that was due has ended.
     *
     * @param before the level when it was requested
     */
    void requested(HeapLevel before, Heap.Collected result, long tookMillis, long nowMillis) {
        ignored = !result.complete();
        if (ignored) collectedPartly(result.leftBytes(), nowMillis);
        else collectedFully(result.leftBytes(), nowMillis);
        measuredAtMillis = nowMillis;
        required = false;
        pauseMillis = tookMillis;
        if (before.isAtLeast(level)) {
            paidAtMillis = Math.max(paidAtMillis, nowMillis) + TIME_DIVISOR * tookMillis;
        }
    }

    /**
     * The JVM has skipped the collection that was due, as JDK 17 does while native code holds an
     * array. The collection stays due, after a short wait.
     *
     * @return false if so many were skipped that the caller should report this one as {@link
     *     #requested}
     */
    boolean skipped(long nowMillis) {
        if (ignored || skips == SKIPS_MAX) return false;
        notBeforeMillis = nowMillis + (SKIP_WAIT_MILLIS << skips++);
        return true;
    }

    /** The logs had borrowed that much at the collection that is reported next. */
    void borrowed(long bytes) {
        borrowedBytes = bytes;
    }

    /**
     * Whether the heap is below its first mark without the loans of the logs. A higher level then
     * passes with the next snapshots, because it ends the loans.
     */
    boolean isPassing() {
        return !level.isAtLeast(HeapLevel.FULL) && ownBytes <= marks.bytes(HeapLevel.WARNING);
    }

    /** While the figure is watched, collections are repeated also on a node that has room. */
    void watch(boolean now) {
        watched = now;
    }

    /**
     * The heap that the node may need for what it has accepted or restored since the last
     * collection.
     */
    long unmeasuredBytes() {
        return ACCEPTED_FACTOR * acceptedBytes;
    }

    /** Makes a collection due at once if the node may be full without knowing it. */
    void requireIfSuspected() {
        boolean unsure = marks.isOn() && !ignored && !level.isAtLeast(HeapLevel.FULL);
        required |= unsure && suspectedBytes() > marks.fullBytes();
    }

    /** When to request a full collection; {@link #NEVER} while the node has room. */
    long dueAtMillis() {
        if (ignored) {
            return level == HeapLevel.ROOM ? NEVER : measuredAtMillis + IGNORED_INTERVAL_MILLIS;
        }
        if (required || suspectedBytes() > marks.urgentBytes(level)) return notBeforeMillis;
        long wanted = Math.max(notBeforeMillis, Math.min(confirmAtMillis(), repeatAtMillis()));
        return Math.max(wanted, paidAtMillis - (BURST - 1) * TIME_DIVISOR * pauseMillis);
    }

    /**
     * Before a long pause for a mere warning, the collector gets time to refute the suspicion with
     * a cycle of its own.
     */
    private long confirmAtMillis() {
        if (!isSuspected()) return NEVER;
        if (suspectedBytes() > marks.fullBytes()) return suspectedAtMillis;
        long expectedMillis = leftBytes / BYTES_PER_MILLI;
        return suspectedAtMillis + TIME_DIVISOR * Math.max(0, expectedMillis - SHORT_PAUSE_MILLIS);
    }

    /** Without writes no collection would show that there is room again. */
    private long repeatAtMillis() {
        if (level == HeapLevel.ROOM && !watched) return NEVER;
        if (level.isAtLeast(HeapLevel.FULL) && followUps > 0) {
            boolean first = followUps == FOLLOW_UPS;
            return measuredAtMillis + (first ? FULL_INTERVAL_MILLIS : FOLLOW_UP_MILLIS);
        }
        int divisor = level.isAtLeast(HeapLevel.FULL) ? 2 * TIME_DIVISOR : 10 * TIME_DIVISOR;
        return measuredAtMillis + Math.max(QUIET_INTERVAL_MILLIS, divisor * pauseMillis);
    }

    private void settle(long bytes) {
        liveBytes = bytes;
        level = marks.level(bytes, level);
    }

    private void suspect(long nowMillis) {
        suspectedAtMillis =
                passes(suspectedBytes()) ? Math.min(suspectedAtMillis, nowMillis) : NEVER;
    }

    private boolean isSuspected() {
        return suspectedAtMillis != NEVER;
    }

    private boolean passes(long bytes) {
        return bytes > marks.nextBytes(level);
    }
}
