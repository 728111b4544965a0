package io.ringfence.internal.replica.core;

import java.time.Duration;

/**
 * How long a replica waits before it writes a snapshot (ADR 0009). All replicas take a snapshot at
 * the same entry. If they also wrote it at the same moment, no quorum would be at full speed.
 * Groups with an even load reach their snapshots together too, so they use most of the time until
 * the next.
 */
final class SnapshotStagger {
    private static final long SPAN_MILLIS_MIN = 600;
    private static final long MILLIS_PER_OTHER_GROUP = 2_500;
    private static final long SPAN_MILLIS_MAX = 30_000;

    private long previousMillis;

    SnapshotStagger(long nowMillis) {
        this.previousMillis = nowMillis;
    }

    /** Called when a snapshot is due, with the number of the node's groups and a random number. */
    Duration next(long nowMillis, int groups, long chance) {
        long needed = Math.min(MILLIS_PER_OTHER_GROUP * (groups - 1), SPAN_MILLIS_MAX);
        long available = (nowMillis - previousMillis) * 3 / 4;
        previousMillis = nowMillis;
        return Duration.ofMillis(
                Math.floorMod(chance, Math.max(SPAN_MILLIS_MIN, Math.min(needed, available))));
    }
}
