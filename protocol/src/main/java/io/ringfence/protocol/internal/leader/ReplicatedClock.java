package io.ringfence.protocol.internal.leader;

/**
 * The replicated clock shows {@code millis} until the leader's monotonic clock reaches {@code
 * fromMillis}, and then runs by that clock. It is slowed by standing still, so it never goes back.
 */
public record ReplicatedClock(long millis, long fromMillis) {
    long at(long nowMillis) {
        return millis + Math.max(0, nowMillis - fromMillis);
    }

    /** Moves the clock forwards, or stops it for a while if {@code byMillis} is negative. */
    ReplicatedClock adjusted(long byMillis, long nowMillis) {
        if (byMillis >= 0) return new ReplicatedClock(millis + byMillis, fromMillis);
        return new ReplicatedClock(at(nowMillis), Math.max(fromMillis, nowMillis) - byMillis);
    }
}
