package io.ringfence.internal.memory;

import io.ringfence.protocol.message.HeapLevel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The level of the disk that holds a node's entities (ADR 0062). A snapshot takes twice the size of
 * its state until the previous one is removed, which must not change the level. Not thread-safe.
 */
final class DiskMeasure {
    /** A replica that has not reported for this long was stopped. */
    static final long REPORT_MILLIS_MAX = 60_000;

    /** Small states, and those without a snapshot, need room for their next entries. */
    private static final long STATE_BYTES_MIN = 16 << 20;

    /** An old snapshot is taken to be removed at a quarter of the default rate limit. */
    private static final long REMOVED_BYTES_PER_MILLI = 8 << 10;

    // The marks, as multiples of the state that have to be free.
    private static final double WARNING_STATES = 5;
    private static final long FULL_STATES = 3;
    private static final double CRITICAL_STATES = 2.5;

    /** A level ends when this many times its mark is free. */
    private static final double END_FACTOR = 1.1;

    private record Replica(long bytes, long busyUntilMillis, long reportedAtMillis) {}

    private final Map<Path, Replica> replicas = new HashMap<>();
    private HeapLevel level = HeapLevel.ROOM;

    /** A replica is busy while it takes or receives a snapshot. */
    void report(Path directory, long bytes, boolean busy, long nowMillis) {
        Replica before = replicas.get(directory);
        long untilMillis = before == null ? Long.MIN_VALUE : before.busyUntilMillis();
        if (busy) untilMillis = nowMillis + bytes / REMOVED_BYTES_PER_MILLI;
        replicas.put(directory, new Replica(bytes, untilMillis, nowMillis));
    }

    /**
     * A level starts if it holds without the running snapshots, and ends if it does not with them.
     */
    HeapLevel measured(long freeBytes, long nowMillis) {
        replicas.values().removeIf(r -> nowMillis - r.reportedAtMillis() > REPORT_MILLIS_MAX);
        long borrowedBytes =
                replicas.values().stream()
                        .filter(r -> nowMillis <= r.busyUntilMillis())
                        .mapToLong(r -> 2 * r.bytes())
                        .sum();
        HeapLevel least = levelAt((double) freeBytes + borrowedBytes);
        HeapLevel most = levelAt(freeBytes / END_FACTOR);
        if (least.isAtLeast(level)) level = least;
        else if (level.isAtLeast(most)) level = most;
        return level;
    }

    private HeapLevel levelAt(double freeBytes) {
        double states = freeBytes / stateBytes();
        if (states < CRITICAL_STATES) return HeapLevel.CRITICAL;
        if (states < FULL_STATES) return HeapLevel.FULL;
        return states < WARNING_STATES ? HeapLevel.WARNING : HeapLevel.ROOM;
    }

    /** The free space below which the node becomes full, or stays so. */
    long neededBytes() {
        long mark = FULL_STATES * stateBytes();
        return level.isAtLeast(HeapLevel.FULL) ? Math.round(END_FACTOR * mark) : mark;
    }

    private long stateBytes() {
        return Math.max(
                STATE_BYTES_MIN, replicas.values().stream().mapToLong(Replica::bytes).sum());
    }
}
