package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.values.SnapshotSettings;

/**
 * Skips snapshots that would cost more than the entries that they replace (ADR 0009). The remaining
 * positions are a subset of {@link SnapshotPositions}. Any two spacings share at least every third
 * position of the wider one, so replicas can still compare their snapshots.
 *
 * @param spacingBytesMax the most bytes of entries between two snapshots
 * @param busyMillis a position due by entry count is skipped if the entries since the previous one
 *     took less time than this
 * @param secondCopy whether a file contains the state too, so that a sole voter may skip
 * @param timesMin the spacing for a small state, as a multiple of {@code every-size}
 */
public record SnapshotSkipping(
        long spacingBytesMax, long busyMillis, boolean secondCopy, int timesMin) {
    /** Every snapshot is taken. */
    public static final SnapshotSkipping NONE = new SnapshotSkipping(0, 0);

    /** The entries between two snapshots are at most this many times what a snapshot writes. */
    private static final int STATES_MAX = 3;

    /**
     * Even a small snapshot stores the tail of the log, and this much fits the database's buffers.
     */
    private static final int TIMES_FOR_A_NODE = 4;

    public SnapshotSkipping(long spacingBytesMax, long busyMillis) {
        this(spacingBytesMax, busyMillis, false, 1);
    }

    public SnapshotSkipping withSecondCopy(boolean exists) {
        return equals(NONE)
                ? NONE
                : new SnapshotSkipping(spacingBytesMax, busyMillis, exists, timesMin);
    }

    /** For a replica on a node with that many groups. */
    public SnapshotSkipping among(int groups) {
        int times = Math.max(1, TIMES_FOR_A_NODE / groups);
        return equals(NONE)
                ? NONE
                : new SnapshotSkipping(spacingBytesMax, busyMillis, secondCopy, times);
    }

    /**
     * The newest position in {@code (from, to]} that is not skipped; zero without one.
     *
     * @param stateBytes the {@link Snapshot#stateBytes} of the replica's newest snapshot
     */
    public Index newest(SnapshotSettings settings, Log log, Index from, Index to, long stateBytes) {
        // Without size-based positions, nothing would limit the log.
        if (equals(NONE) || settings.everyEntries() == 0 || settings.everyBytes() == 0) {
            return SnapshotPositions.newest(settings, log, from, to);
        }
        Index newest = SnapshotPositions.newestMarker(log, from, to);
        Index multiple = SnapshotPositions.newestMultiple(settings.everyEntries(), from, to);
        if (multiple.isAfter(newest) && isWorthwhile(settings, log, multiple, stateBytes)) {
            newest = multiple;
        }
        return newest.max(
                SnapshotPositions.newestBySize(spacing(settings, stateBytes), log, from, to));
    }

    /**
     * The bytes of entries between two size-based positions, for a state of that size. It is the
     * largest of 1, 2, 3, 4, 6, 8, 12, 16 … times {@code every-size} that is at most three times
     * the state, or {@code timesMin} if that is more. A state with a second copy counts twice,
     * because a snapshot writes both.
     */
    public long spacing(SnapshotSettings settings, long stateBytes) {
        long every = settings.everyBytes();
        if (every == 0) return 0;
        int states = secondCopy ? 2 * STATES_MAX : STATES_MAX;
        long most = stateBytes > spacingBytesMax / states ? spacingBytesMax : states * stateBytes;
        long least = Math.max(1, Math.min(timesMin, spacingBytesMax / every));
        long times = Math.max(least, most / every);
        long power = Long.highestOneBit(times);
        return every * (power + (times & power / 2));
    }

    private boolean isWorthwhile(SnapshotSettings settings, Log log, Index at, long stateBytes) {
        // Index 0 has no timestamp.
        Index previous =
                Index.of(Math.max(1, at.value() - settings.everyEntries())).max(log.base().index());
        return log.stampAt(at) - log.stampAt(previous) >= busyMillis
                && log.totalBytes(at) - log.totalBytes(previous) >= stateBytes;
    }
}
