package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;
import java.util.Optional;

/**
 * Spreads the room in a replica's log over the time that its snapshot takes, so that writes slow
 * down and do not stop (ADR 0063). Time releases the room, and progress only corrects the estimate
 * of that time, because a snapshot shows no progress while it waits for a removal or a flush.
 *
 * @param tailBytesMax the most that the settings keep of the log before a snapshot
 * @param at the entry of the snapshot in progress; zero without one
 * @param sinceMillis when that snapshot started
 * @param lastMillis how long the previous snapshot took, or {@link #UNTIMED}
 * @param fromBytes the {@link LogPosition#totalBytes()} at which the log ended when it started
 * @param allowedBytes the total size up to which the log may grow by now, or {@link #UNPACED}
 */
public record SnapshotPace(
        long tailBytesMax,
        Index at,
        long sinceMillis,
        long nowMillis,
        long lastMillis,
        long fromBytes,
        long allowedBytes) {
    private static final long UNTIMED = -1;
    private static final long UNPACED = -1;

    /** To wait for the end of a quicker snapshot costs less than to be paced by it. */
    private static final long SLOW_MILLIS = 1_000;

    /** After a quick snapshot, pacing starts at this many times its duration, plus the grace. */
    private static final int OVERDUE_FACTOR = 2;

    private static final long OVERDUE_GRACE_MILLIS = 250;

    /** Assumed until a snapshot was timed: half of the default rate limit. */
    private static final long BYTES_PER_MILLI = 16 << 10;

    /** The room lasts for this many times the estimated duration. */
    private static final double MARGIN = 1.15;

    /** In the estimate, the previous snapshot counts like this much progress of the present one. */
    private static final double LAST_WEIGHT = 0.5;

    /** The room divided by this is released at once. */
    private static final int ADVANCE_DIVISOR = 16;

    /** A snapshot gets at least the free part of the log divided by this. */
    private static final int ROOM_MIN_DIVISOR = 16;

    /**
     * A snapshot in progress.
     *
     * @param lastBytes the size of the replica's newest snapshot; 0 without one
     * @param readBack the part that was read back, from 0 to 1
     */
    public record Work(LogPosition at, long lastBytes, long writtenBytes, double readBack) {
        /** Writing counts this many times as much as reading back. */
        private static final int WRITE_WEIGHT = 2;

        private static final double OUTGROWN_WRITTEN_MIN = 0.5;

        /** Stands for the size of a snapshot that reports its progress itself. */
        private static final long NOMINAL_BYTES = 1 << 20;

        /** A snapshot of which that part is done, from 0 to 1. */
        public static Work of(LogPosition at, double part) {
            double weighted = part * (WRITE_WEIGHT + 1);
            long written = Math.round(Math.min(1, weighted / WRITE_WEIGHT) * (NOMINAL_BYTES - 1));
            return new Work(at, NOMINAL_BYTES, written, Math.max(0, weighted - WRITE_WEIGHT));
        }

        /** The more a snapshot outgrows the last, the more may follow. */
        double progress() {
            if (readBack > 0) return (WRITE_WEIGHT + readBack) / (WRITE_WEIGHT + 1);
            double ratio = (writtenBytes + 1.0) / (lastBytes + 1.0);
            double written = ratio < 1 ? ratio : Math.max(OUTGROWN_WRITTEN_MIN, 1 / ratio);
            return written * WRITE_WEIGHT / (WRITE_WEIGHT + 1);
        }
    }

    /** The pace before a replica's first snapshot. */
    public static SnapshotPace idle(long tailBytesMax) {
        return new SnapshotPace(tailBytesMax, Index.ZERO, 0, 0, UNTIMED, 0, UNPACED);
    }

    /** The pace at a later time. Call it before each report, and when a snapshot has ended. */
    public SnapshotPace after(Optional<Work> work, Log log, LogLimit limit, long now) {
        Index running = work.map(w -> w.at().id().index()).orElse(Index.ZERO);
        if (!running.equals(at)) {
            long tookMillis = at.equals(Index.ZERO) ? lastMillis : now - sinceMillis;
            long total = totalBytes(log);
            return new SnapshotPace(tailBytesMax, running, now, now, tookMillis, total, UNPACED)
                    .after(work, log, limit, now);
        }
        long overdueMillis = OVERDUE_FACTOR * lastMillis + OVERDUE_GRACE_MILLIS;
        if (work.isEmpty() || (wasQuick() && now - sinceMillis < overdueMillis)) return this;
        long allowed = allowed(work.get(), log, limit, now);
        return new SnapshotPace(tailBytesMax, at, sinceMillis, now, lastMillis, fromBytes, allowed);
    }

    /** Whether the duration of a previous snapshot is known. */
    public boolean wasTimed() {
        return lastMillis != UNTIMED;
    }

    /** Whether the previous snapshot was too quick to pace writes. */
    public boolean wasQuick() {
        return wasTimed() && lastMillis < SLOW_MILLIS;
    }

    private long allowed(Work work, Log log, LogLimit limit, long now) {
        long total = totalBytes(log);
        if (allowedBytes == UNPACED) {
            return total + roomBytes(work, log, limit, total) / ADVANCE_DIVISOR;
        }
        long passedMillis = now - nowMillis;
        double leftMillis = passedMillis + estimatedMillis(work, now) * (MARGIN - work.progress());
        double rate = roomBytes(work, log, limit, allowedBytes) / leftMillis;
        // No burst may take all that is left, however little was written before it.
        long most = total + Math.max(0, endBytes(log, limit) - total) / 2;
        return Math.min(most, allowedBytes + Math.round(rate * passedMillis));
    }

    /** What this snapshot leaves free has to last through the next one too, so it gets half. */
    private long roomBytes(Work work, Log log, LogLimit limit, long from) {
        long nextEnd = endBytes(log, limit) + freedBytes(work, log, limit);
        long all = Math.max(0, endBytes(log, limit) - from);
        // The limit may have fallen since that half was used.
        return Math.min(all, Math.max(all / ROOM_MIN_DIVISOR, (fromBytes + nextEnd) / 2 - from));
    }

    /** The tail stays, so a snapshot that closely follows the previous one frees little. */
    private long freedBytes(Work work, Log log, LogLimit limit) {
        long tailBytes = Math.min(tailBytesMax, limit.tailBytes());
        return Math.max(0, work.at().totalBytes() - tailBytes - log.origin().totalBytes());
    }

    private static long totalBytes(Log log) {
        return log.totalBytes(log.lastId().index());
    }

    private double estimatedMillis(Work work, long now) {
        long last = wasTimed() ? lastMillis : work.lastBytes() / BYTES_PER_MILLI;
        return (now - sinceMillis + LAST_WEIGHT * Math.max(SLOW_MILLIS, last))
                / (work.progress() + LAST_WEIGHT);
    }

    private static long endBytes(Log log, LogLimit limit) {
        return log.origin().totalBytes() + limit.bytes() - limit.reserveBytes();
    }

    /** The limit, with the room that is saved for the rest of the snapshot. */
    public LogLimit saving(Log log, LogLimit limit) {
        if (allowedBytes == UNPACED || limit.failing()) return limit;
        return new LogLimit(limit.bytes(), false, Math.max(1, endBytes(log, limit) - allowedBytes));
    }
}
