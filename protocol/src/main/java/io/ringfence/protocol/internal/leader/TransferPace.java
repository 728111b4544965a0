package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Response.SnapshotProgress;
import io.ringfence.protocol.internal.replica.SafetyRules;

/**
 * How far the log may grow while a replica fetches segments (ADR 0063). Each fetched chunk releases
 * an equal part of the log's room, and at least its size divided by the ratio. If the room is too
 * small for that, newer snapshots supersede the offer, and the replica keeps its segments.
 *
 * @param snapshot the offer that the replica last reported on
 * @param fromBytes the total size of the log at the first report on that offer
 * @param allowedBytes the total size of the log up to which commands are admitted
 * @param stored the most chunks of that offer that the replica has reported
 * @param found how many of those it had not fetched, by its own count
 * @param fetched how many of those have released room
 * @param lackedMin the fewest chunks that the replica lacked at the start of a superseded offer
 * @param ratio the most bytes that have to arrive for one byte of the log
 */
public record TransferPace(
        Snapshot snapshot,
        long fromBytes,
        long allowedBytes,
        int stored,
        int found,
        int fetched,
        int lackedMin,
        long ratio) {

    /** A changed byte rewrites up to 20 bytes of segments, so a transfer gains at this ratio. */
    private static final int RATIO_MIN = 32;

    /** A quarter of the room is released at once. */
    static TransferPace start(Snapshot snapshot, Log log, LogLimit limit) {
        return new TransferPace(
                snapshot, end(log), burst(log, limit), 0, 0, 0, Integer.MAX_VALUE, RATIO_MIN);
    }

    /** Room that was released stays so for another offer, which adds none by itself. */
    TransferPace of(Snapshot offered, Log log) {
        if (offered.id().equals(snapshot.id())) return this;
        return new TransferPace(offered, end(log), allowedBytes, 0, 0, 0, lackedMin, ratio);
    }

    TransferPace progressed(SnapshotProgress m, Log log, LogLimit limit) {
        if (m.stored() <= stored || isComplete()) return this;
        int arrived = Math.max(0, m.stored() - stored - Math.max(0, m.found() - found));
        int lacked = Math.max(1, snapshot.chunks() - m.stored() + arrived);
        // Neither unused room nor a debt piles up, because either would stop the writes later.
        long debtMax = 2 * limit.reserveBytes();
        long allowed = Math.max(end(log) - debtMax, Math.min(allowedBytes, burst(log, limit)));
        // The last quarter is for the time in which the replica checks and restores the snapshot.
        long full = full(log, limit);
        long spreadBytes = full - Math.max(0, full - fromBytes) / 4 - allowed;
        allowed += (long) (arrived * Math.max(bytesPerChunk(), spreadBytes / (double) lacked));
        return new TransferPace(
                snapshot,
                fromBytes,
                allowed,
                m.stored(),
                m.found(),
                fetched + arrived,
                lackedMin,
                ratio);
    }

    /** The room that commands may not use yet. */
    long savedBytes(Log log, LogLimit limit) {
        return isComplete() ? 0 : Math.max(0, full(log, limit) - allowedBytes);
    }

    /** Whether the log is too small for the writes that the rest of this offer would admit. */
    boolean outlasts(Log log, LogLimit limit) {
        long neededBytes = (long) ((snapshot.chunks() - stored) * bytesPerChunk());
        return fetched > 0 && neededBytes > savedBytes(log, limit) / 4 * 3;
    }

    /**
     * Either this offer started with fewer missing chunks than all before it, or the ratio rises
     * until an offer fits the log. Neither can go on for ever, so every transfer ends.
     */
    TransferPace supersededBy(Snapshot newer, Log log, SafetyRules rules) {
        int lacked = fetched + snapshot.chunks() - stored;
        long next = lacked < lackedMin ? ratio : rules.ratioWithoutGain(ratio);
        return new TransferPace(
                newer, end(log), allowedBytes, 0, 0, 0, Math.min(lacked, lackedMin), next);
    }

    private boolean isComplete() {
        return stored >= snapshot.chunks();
    }

    private double bytesPerChunk() {
        return snapshot.bytes() / (double) snapshot.chunks() / ratio;
    }

    private static long end(Log log) {
        return log.totalBytes(log.lastId().index());
    }

    /** The total size at which only the reserve is left. */
    private static long full(Log log, LogLimit limit) {
        return log.origin().totalBytes() + limit.bytes() - limit.reserveBytes();
    }

    private static long burst(Log log, LogLimit limit) {
        return end(log) + Math.max(0, full(log, limit) - end(log)) / 4;
    }
}
