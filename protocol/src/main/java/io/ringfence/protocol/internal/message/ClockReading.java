package io.ringfence.protocol.internal.message;

import java.util.OptionalLong;

/**
 * What a replica's clocks showed when it sent a response.
 *
 * @param wallMillis since the Unix epoch
 * @param lastEntryAgeMillis in a vote: how long the replica has had its last entry, by its
 *     monotonic clock. Empty unless the running process appended that entry
 * @param nowMillis in an acknowledgement: the replica's monotonic clock. Older releases send 0
 */
public record ClockReading(long wallMillis, OptionalLong lastEntryAgeMillis, long nowMillis) {
    /** The year 6429. The limit keeps sums of times far from an overflow. */
    private static final long MILLIS_MAX = 1L << 47;

    public ClockReading {
        long ageMillis = lastEntryAgeMillis.orElse(0);
        if (wallMillis < 0 || wallMillis > MILLIS_MAX || ageMillis < 0 || ageMillis > MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "invalid clock reading: " + wallMillis + " ms, age " + ageMillis + " ms");
        }
    }

    /** A wall clock that is out of range counts as the nearest valid time. */
    public static ClockReading of(
            long wallMillis, OptionalLong lastEntryAgeMillis, long nowMillis) {
        return new ClockReading(
                Math.max(0, Math.min(wallMillis, MILLIS_MAX)), lastEntryAgeMillis, nowMillis);
    }
}
