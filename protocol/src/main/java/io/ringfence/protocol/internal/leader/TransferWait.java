package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Response.SnapshotProgress;
import java.util.Optional;

/**
 * The time for which a leader keeps its log for a replica that receives a snapshot, even if that
 * slows writes. Only progress extends the wait, and a longer rest follows it (ADR 0063).
 *
 * @param fromBytes the total size of the log when the wait started
 * @param chunks the most chunks that the replica has reported during the wait
 * @param failures how many waits in a row have ended before the replica had caught up
 * @param pace present once the replica has reported on a snapshot with segments
 */
public record TransferWait(
        long sinceMillis,
        long untilMillis,
        long fromBytes,
        int chunks,
        int failures,
        Optional<TransferPace> pace) {
    static final TransferWait NONE =
            new TransferWait(Long.MIN_VALUE, Long.MIN_VALUE, 0, 0, 0, Optional.empty());

    /** The rest is this many times as long as the wait, and doubles with each failure. */
    private static final int REST_FACTOR = 2;

    private static final int DOUBLINGS_MAX = 6;

    boolean isActive(long nowMillis) {
        return nowMillis < untilMillis;
    }

    /** The replica works on an offer. The wait counts as failed until {@link #completed}. */
    TransferWait fetching(int stored, long totalBytes, long nowMillis, long patienceMillis) {
        if (isActive(nowMillis)) {
            return stored > chunks ? extended(stored, nowMillis, patienceMillis) : this;
        }
        long restMillis =
                (REST_FACTOR * (untilMillis - sinceMillis)) << Math.min(failures, DOUBLINGS_MAX);
        if (nowMillis < untilMillis + restMillis) return this;
        return new TransferWait(
                nowMillis,
                nowMillis + patienceMillis,
                totalBytes,
                stored,
                failures + 1,
                Optional.empty());
    }

    /** Like the other overload, for a snapshot with segments. */
    TransferWait fetching(
            Snapshot snapshot,
            SnapshotProgress m,
            Log log,
            LogLimit limit,
            long nowMillis,
            long patienceMillis) {
        // The check covers found segments too, so the time of fetching says nothing about it.
        boolean checks = m.stored() >= snapshot.chunks();
        int doublings = checks ? Math.min(Math.max(0, failures - 1), DOUBLINGS_MAX) : 0;
        long totalBytes = log.totalBytes(log.lastId().index());
        TransferWait next =
                fetching(m.stored(), totalBytes, nowMillis, patienceMillis << doublings);
        if (!next.isActive(nowMillis)) return next;
        TransferPace before = next.pace.orElseGet(() -> TransferPace.start(snapshot, log, limit));
        return new TransferWait(
                next.sinceMillis,
                next.untilMillis,
                next.fromBytes,
                next.chunks,
                next.failures,
                Optional.of(before.of(snapshot, log).progressed(m, log, limit)));
    }

    /** The wait starts over for a newer offer, without a rest and without a failure. */
    TransferWait rebased(TransferPace next, long nowMillis, long patienceMillis) {
        long until = Math.max(untilMillis, nowMillis + patienceMillis);
        return new TransferWait(nowMillis, until, next.fromBytes(), 0, failures, Optional.of(next));
    }

    /** The replica has installed the snapshot, and gets time for the entries after it. */
    TransferWait installed(long nowMillis, long patienceMillis) {
        return isActive(nowMillis) ? extended(chunks, nowMillis, patienceMillis) : this;
    }

    /** Verifying and restoring a snapshot show no progress, and may take as long as fetching it. */
    private TransferWait extended(int stored, long nowMillis, long patienceMillis) {
        long until = nowMillis + Math.max(patienceMillis, nowMillis - sinceMillis);
        return new TransferWait(sinceMillis, until, fromBytes, stored, failures, pace);
    }

    /** The replica has all committed entries. */
    TransferWait completed(long nowMillis) {
        if (failures == 0) return this;
        return new TransferWait(
                sinceMillis, Math.min(untilMillis, nowMillis), 0, 0, 0, Optional.empty());
    }
}
