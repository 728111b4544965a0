package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.Optional;

/** Computes at which entries snapshots are taken, and how far the log is then compacted. */
public final class SnapshotPositions {
    private SnapshotPositions() {}

    /**
     * The newest index in {@code (from, to]} at which a snapshot is taken; zero without one. It
     * depends only on the entries up to it, and not on compaction or on how entries were batched.
     */
    public static Index newest(SnapshotSettings settings, Log log, Index from, Index to) {
        Index newest = newestMarker(log, from, to);
        if (settings.everyEntries() == 0) return newest;
        newest = newest.max(newestMultiple(settings.everyEntries(), from, to));
        return newest.max(newestBySize(settings.everyBytes(), log, from, to));
    }

    static Index newestMarker(Log log, Index from, Index to) {
        Index marked = log.newestMarker(to);
        return marked.isAfter(from) ? marked : Index.ZERO;
    }

    /** The newest multiple of {@code every} in {@code (from, to]}; zero without one. */
    public static Index newestMultiple(long every, Index from, Index to) {
        if (every == 0) return Index.ZERO;
        Index newest = Index.of(to.value() - to.value() % every);
        return newest.isAfter(from) ? newest : Index.ZERO;
    }

    static Index newestBySize(long everyBytes, Log log, Index from, Index to) {
        if (everyBytes == 0) return Index.ZERO;
        long passed = log.totalBytes(to) / everyBytes;
        if (passed == log.totalBytes(from) / everyBytes) return Index.ZERO;
        return log.firstWithTotalBytes(passed * everyBytes);
    }

    /** The last index to compact, once there is a snapshot at {@code at}. */
    public static Index compactionIndex(
            SnapshotSettings settings, LogLimit limit, Log log, Index at) {
        Index base = log.base().index();
        if (!at.isAfter(base)) return at;
        long totalMin = log.totalBytes(at) - tailBytes(settings, limit);
        boolean small = log.totalBytes(base) >= totalMin;
        Index bySize = small ? base : log.firstWithTotalBytes(totalMin);
        return bySize.max(Index.of(Math.max(0, at.value() - settings.tailEntriesMax())));
    }

    private static long tailBytes(SnapshotSettings settings, LogLimit limit) {
        return Math.min(settings.tailBytesMax(), limit.tailBytes());
    }

    /**
     * Like the other overload, but keeps the entries since the snapshot {@code before} if they fit
     * into {@code tail-size}, so that this snapshot stays usable. That size limits what a restart
     * reads, and what Akka stores of a replica.
     */
    public static Index compactionIndex(
            SnapshotSettings settings,
            LogLimit limit,
            Log log,
            Index at,
            Optional<Snapshot> before) {
        Index cut = compactionIndex(settings, limit, log, at);
        if (before.isEmpty() || !log.holds(before.get().at())) return cut;
        Index from = before.get().index();
        boolean fits = log.totalBytes(at) - log.totalBytes(from) <= tailBytes(settings, limit);
        return fits ? cut.min(from) : cut;
    }
}
