package io.ringfence.internal.replica.memory;

import io.ringfence.protocol.internal.message.HeapLevel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The level of a node's disk, and the room that it leaves for the logs (ADR 0078). A snapshot takes
 * space until the previous one is removed, which must not change the level. Not thread-safe.
 */
final class DiskMeasure {
    /** A replica that has not reported for this long was stopped. */
    static final long REPORT_MILLIS_MAX = 60_000;

    /** What a log may always take after its snapshot, unless the disk has no room at all. */
    static final long LOG_BYTES_MIN = 512 << 10;

    /** For the margins, smaller states count as this much. */
    private static final long STATE_BYTES_MIN = 64 << 20;

    /** An old snapshot is taken to be removed at a quarter of the default rate limit. */
    private static final long REMOVED_BYTES_PER_MILLI = 8 << 10;

    // The margins above the room for snapshots, as multiples of the states.
    private static final double WARNING_STATES = 2;
    private static final double FULL_STATES = 0.5;
    private static final double CRITICAL_STATES = 0.25;

    /** A level ends when this much more than its mark is free. */
    private static final double END_STATES = 0.125;

    /**
     * @param neededBytes the spare bytes below which the node becomes full, or stays so
     * @param slackBytes how far the node is from that; negative while it is full
     * @param logBytes what each replica's log may take after its newest snapshot
     */
    record Room(HeapLevel level, long neededBytes, long slackBytes, long logBytes) {
        static final Room UNLIMITED = new Room(HeapLevel.ROOM, 0, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** {@code borrowedBytes} count until that time, because the old snapshot is still there. */
    private record Replica(DiskUse use, long borrowedBytes, long untilMillis, long atMillis) {}

    private final Map<String, Replica> replicas = new HashMap<>();
    private HeapLevel level = HeapLevel.ROOM;

    /** The spare bytes and the snapshots together, which a snapshot does not change. */
    private long capacityBytes = Long.MAX_VALUE;

    void report(String group, DiskUse use, long nowMillis) {
        Replica before = replicas.get(group);
        long borrowed =
                before != null && nowMillis <= before.untilMillis() ? before.borrowedBytes() : 0;
        long untilMillis = borrowed > 0 ? before.untilMillis() : Long.MIN_VALUE;
        if (use.writingBytes() > 0) {
            // Only one copy is in the chunk store, whose removals take time.
            borrowed = Math.min(use.replacedBytes(), use.stateBytes());
            untilMillis = nowMillis + borrowed / REMOVED_BYTES_PER_MILLI;
        }
        replicas.put(group, new Replica(use, borrowed, untilMillis, nowMillis));
    }

    /** Takes the free space, less what the database's WAL may still take. */
    Room measured(long spareBytes, long nowMillis) {
        replicas.values().removeIf(r -> nowMillis - r.atMillis() > REPORT_MILLIS_MAX);
        long held = sum(r -> r.use().copies() * r.use().stateBytes() + r.use().previousBytes());
        long borrowed =
                sum(
                        r ->
                                Math.max(
                                        r.use().writingBytes(),
                                        nowMillis <= r.untilMillis() ? r.borrowedBytes() : 0));
        // While snapshots run, the last figure holds as long as it is possible.
        capacityBytes =
                Math.max(spareBytes + held, Math.min(capacityBytes, spareBytes + held + borrowed));
        long settledBytes = capacityBytes - held;
        HeapLevel least = levelAt(settledBytes);
        HeapLevel most = levelAt(settledBytes - margin(END_STATES));
        if (least.isAtLeast(level)) level = least;
        else if (level.isAtLeast(most)) level = most;
        long neededBytes = mark(FULL_STATES + (level.isAtLeast(HeapLevel.FULL) ? END_STATES : 0));
        return new Room(
                level, neededBytes, settledBytes - neededBytes, logBytes(spareBytes, settledBytes));
    }

    /**
     * Each byte of a log may add a byte to the state, even in a full group, whose log may be from
     * before. So the logs may take only so much that the next snapshots still fit. Deletes may use
     * all that is left.
     */
    private long logBytes(long spareBytes, long settledBytes) {
        if (spareBytes <= 0) return 0;
        double bytes = settledBytes - mark(CRITICAL_STATES);
        if (level == HeapLevel.CRITICAL) {
            bytes = spareBytes;
        } else {
            int copies = replicas.values().stream().mapToInt(r -> r.use().copies()).max().orElse(1);
            // It is in the journal, in its snapshot, and in the mark for the two after that.
            bytes /= 1 + 3 * copies + CRITICAL_STATES;
        }
        long busy = Math.max(1, sum(r -> r.use().logBytes() > LOG_BYTES_MIN / 4 ? 1 : 0));
        return Math.max(LOG_BYTES_MIN, Math.round(bytes / busy));
    }

    private HeapLevel levelAt(long spareBytes) {
        if (spareBytes < mark(CRITICAL_STATES)) return HeapLevel.CRITICAL;
        if (spareBytes < mark(FULL_STATES)) return HeapLevel.FULL;
        return spareBytes < mark(WARNING_STATES) ? HeapLevel.WARNING : HeapLevel.ROOM;
    }

    private long mark(double states) {
        return sum(r -> r.use().neededBytes()) + margin(states);
    }

    private long margin(double states) {
        return Math.round(states * Math.max(STATE_BYTES_MIN, sum(r -> r.use().stateBytes())));
    }

    private long sum(ToLongFunction<Replica> each) {
        return replicas.values().stream().mapToLong(each).sum();
    }
}
