package io.ringfence.protocol.internal.values;

/**
 * A moment on both clocks of one process, in milliseconds. The clock that shows more elapsed time
 * is trusted: a monotonic clock may stop while the machine is suspended, and a wall clock may be
 * set back.
 *
 * @param nowMillis on the monotonic clock
 * @param wallMillis since the Unix epoch
 */
public record Moment(long nowMillis, long wallMillis) implements Comparable<Moment> {
    /** Whether by both clocks less than {@code millis} passed until {@code later}. */
    public boolean isWithin(long millis, Moment later) {
        return later.nowMillis - nowMillis < millis && later.wallMillis - wallMillis < millis;
    }

    public Moment earlier(Moment other) {
        return compareTo(other) <= 0 ? this : other;
    }

    @Override
    public int compareTo(Moment other) {
        return Long.compare(nowMillis, other.nowMillis);
    }
}
