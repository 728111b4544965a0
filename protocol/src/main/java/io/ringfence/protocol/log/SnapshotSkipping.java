package io.ringfence.protocol.log;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.SnapshotSettings;

/**
 * Skips snapshots that would cost more than the entries that they replace (ADR 0053). The remaining
 * positions are a subset of {@link SnapshotPositions}, and those of a larger state are a subset of
 * those of a smaller one. Replicas therefore still have positions in common.
 *
 * @param spacingBytesMax the most bytes of entries between two snapshots
 * @param busyMillis a position by entries is skipped if the entries since the previous one took
 *     less time than this
 */
public record SnapshotSkipping(long spacingBytesMax, long busyMillis) {
    /** Every snapshot is taken. */
    public static final SnapshotSkipping NONE = new SnapshotSkipping(0, 0);

    /**
     * The newest position in {@code (from, to]} that is not skipped; zero without one.
     *
     * @param stateBytes the size of the replica's newest snapshot
     */
    public Index newest(SnapshotSettings settings, Log log, Index from, Index to, long stateBytes) {
        // Without positions by size, nothing would limit the log.
        if (equals(NONE) || settings.everyEntries() == 0 || settings.everyBytes() == 0) {
            return SnapshotPositions.newest(settings, log, from, to);
        }
        Index newest = SnapshotPositions.newestMarker(log, from, to);
        Index multiple = SnapshotPositions.newestMultiple(settings.everyEntries(), from, to);
        if (multiple.isAfter(newest) && isWorthwhile(settings, log, multiple, stateBytes))
            newest = multiple;
        return newest.max(
                SnapshotPositions.newestBySize(spacing(settings, stateBytes), log, from, to));
    }

    /** The bytes of entries between two positions by size, for a state of that size. */
    public long spacing(SnapshotSettings settings, long stateBytes) {
        long spacing = settings.everyBytes();
        while (spacing > 0 && spacing < stateBytes && spacing <= spacingBytesMax / 2) spacing *= 2;
        return spacing;
    }

    private boolean isWorthwhile(SnapshotSettings settings, Log log, Index at, long stateBytes) {
        // The start of a log has no time.
        Index previous =
                Index.of(Math.max(1, at.value() - settings.everyEntries())).max(log.base().index());
        return log.stampAt(at) - log.stampAt(previous) >= busyMillis
                && log.totalBytes(at) - log.totalBytes(previous) >= stateBytes;
    }
}
