package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.LogPosition;

/**
 * How far a replica's log may grow. It names a position, so it stays valid while appends are in
 * flight.
 *
 * @param firstBytes the {@link LogPosition#totalBytes()} at which the replica's log starts
 */
public record LogRoom(long firstBytes, LogLimit limit) {
    /** Stands for a replica that has not reported yet, and for one of an earlier build. */
    public static final LogRoom UNLIMITED = new LogRoom(0, LogLimit.NONE);

    public LogRoom {
        if (firstBytes < 0) throw new IllegalArgumentException("invalid start: " + firstBytes);
    }

    public static LogRoom of(Log log, LogLimit limit) {
        return limit.equals(LogLimit.NONE)
                ? UNLIMITED
                : new LogRoom(log.origin().totalBytes(), limit);
    }

    /** What is left once the log reaches that total size; negative beyond the limit. */
    public long freeBytes(long totalBytes) {
        return limit.bytes() - (totalBytes - firstBytes);
    }
}
