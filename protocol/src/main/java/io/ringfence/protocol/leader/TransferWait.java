package io.ringfence.protocol.leader;

/**
 * The time for which a leader keeps its log for a replica that receives a snapshot, even if that
 * slows writes. Only progress extends the wait, and a longer rest follows it (ADR 0063).
 *
 * @param fromBytes the total size of the log when the wait started
 * @param chunks the most chunks that the replica has reported during the wait
 * @param failures how many waits in a row have ended before the replica had caught up
 */
public record TransferWait(
        long sinceMillis, long untilMillis, long fromBytes, int chunks, int failures) {
    static final TransferWait NONE = new TransferWait(Long.MIN_VALUE, Long.MIN_VALUE, 0, 0, 0);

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
                nowMillis, nowMillis + patienceMillis, totalBytes, stored, failures + 1);
    }

    /** The replica has installed the snapshot, and gets time for the entries after it. */
    TransferWait installed(long nowMillis, long patienceMillis) {
        return isActive(nowMillis) ? extended(chunks, nowMillis, patienceMillis) : this;
    }

    /** Verifying and restoring a snapshot show no progress, and may take as long as fetching it. */
    private TransferWait extended(int stored, long nowMillis, long patienceMillis) {
        long until = nowMillis + Math.max(patienceMillis, nowMillis - sinceMillis);
        return new TransferWait(sinceMillis, until, fromBytes, stored, failures);
    }

    /** The replica has all committed entries. */
    TransferWait completed(long nowMillis) {
        if (failures == 0) return this;
        return new TransferWait(sinceMillis, Math.min(untilMillis, nowMillis), 0, 0, 0);
    }
}
