package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPositions;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.message.Message.InstallSnapshot;
import io.ringfence.protocol.internal.message.Response.SnapshotProgress;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.Optional;

/**
 * The leader's rules for snapshots. The leader offers one replica's snapshot to another replica
 * that needs it, and compacts its own log behind the replicas' snapshots.
 */
final class LeaderSnapshots {
    /** The check-quorum intervals to wait for a stalled commit or transfer. */
    static final int WAIT_INTERVALS = 2;

    private final SafetyRules rules;
    private final SnapshotSettings settings;
    private final SnapshotSkipping skipping;

    LeaderSnapshots(SafetyRules rules, SnapshotSettings settings, SnapshotSkipping skipping) {
        this.rules = rules;
        this.skipping = skipping;
        this.settings = settings;
    }

    /** Whether a replica may have taken a snapshot, or will take one of the log as it is now. */
    boolean mayExist(LeaderStep step) {
        Log log = step.replication().log();
        if (log.base().index().isAfter(Index.ZERO)) return true;
        Index newest = SnapshotPositions.newest(settings, log, Index.ZERO, log.lastId().index());
        return newest.isAfter(Index.ZERO) || !step.replication().history().held().isEmpty();
    }

    /** Offers a snapshot if the replica, whose log ends at {@code last}, cannot use the log. */
    void onOpened(LeaderStep step, ReplicaId replica, Index last) {
        Replication r = step.replication();
        boolean startsOver =
                last.equals(Index.ZERO)
                        && !r.history().held().isEmpty()
                        && rebuildsFromSnapshot(r.progress().get(replica));
        if (startsOver || last.isBefore(r.log().base().index())) fallBehind(step, replica);
    }

    private boolean rebuildsFromSnapshot(Progress p) {
        return rules.rebuildsFromSnapshot(p.standing().orElseThrow().incarnation());
    }

    /** The replica needs compacted entries, so it is offered a snapshot instead. */
    void fallBehind(LeaderStep step, ReplicaId replica) {
        Progress p = step.replication().progress().get(replica);
        if (p.catchUp().isPresent()) return;
        Progress behind = p.behind(SnapshotCatchUp.since(step.now()));
        step.become(step.replication().with(behind));
        offer(step, behind);
    }

    /** Offers the best trusted snapshot that another replica holds. */
    private void offer(LeaderStep step, Progress p) {
        SnapshotCatchUp catchUp = p.catchUp().orElseThrow();
        Holder best = best(step, p, catchUp, Index.ZERO);
        if (best == null) {
            step.become(step.replication().with(p.behind(catchUp.reset(step.now()))));
            return;
        }
        SnapshotCatchUp offered = catchUp.offered(best.snapshot, best.replica, step.now());
        step.become(step.replication().with(p.behind(offered)));
        sendOffer(step, p, best.snapshot, best.replica);
    }

    /** Among the snapshots after that index; null if none may be offered. */
    private Holder best(LeaderStep step, Progress p, SnapshotCatchUp catchUp, Index after) {
        Holder best = null;
        for (var held : step.replication().history().held().entrySet()) {
            Holder h = new Holder(held.getKey(), held.getValue());
            if (!h.snapshot.index().isAfter(after)) continue;
            if (catchUp.failedSources().contains(h.replica) || !mayOffer(step, p, h)) continue;
            if (best == null || isBetter(step, catchUp, h, best)) best = h;
        }
        return best;
    }

    /**
     * Offers a newer snapshot if the log is nearly full and cannot last for the rest of the current
     * one. Until there is a newer one, the log stays held.
     */
    private void supersede(LeaderStep step, Progress p) {
        SnapshotCatchUp catchUp = p.catchUp().orElseThrow();
        Snapshot current = catchUp.offer().orElseThrow().snapshot();
        if (!current.segmented()
                || !LeaderLogLimit.isHigh(step)
                || !LeaderLogLimit.isAwaited(step, p)) {
            return;
        }
        TransferPace pace = p.transferWait().pace().orElseThrow();
        Log log = step.replication().log();
        if (!pace.outlasts(log, LeaderLogLimit.of(step))) return;
        Holder newer = best(step, p, catchUp, current.index());
        if (newer == null) {
            catchUp = catchUp.reset(step.now());
            newer = best(step, p, catchUp, current.index());
        }
        if (newer == null) return;
        TransferPace next = pace.supersededBy(newer.snapshot, log, rules);
        TransferWait wait = p.transferWait().rebased(next, step.now(), patienceMillis(step));
        SnapshotCatchUp offered = catchUp.offered(newer.snapshot, newer.replica, step.now());
        step.become(step.replication().with(p.behind(offered).with(wait)));
        sendOffer(step, p, newer.snapshot, newer.replica);
        compact(step);
    }

    private record Holder(ReplicaId replica, Snapshot snapshot) {}

    /**
     * Prefers the snapshot that is partly transferred, then the newest one, then a source other
     * than the leader's node, which is the busiest. In a stall a source with more of the log comes
     * first, because a disk that stores no entries may not deliver chunks either.
     */
    private static boolean isBetter(LeaderStep step, SnapshotCatchUp catchUp, Holder a, Holder b) {
        if (LeaderStall.stalledMillis(step) >= step.settings().checkQuorumMillis()) {
            int byLog = match(step, a).compareTo(match(step, b));
            if (byLog != 0) return byLog > 0;
        }
        boolean resumes = catchUp.partial().equals(Optional.of(a.snapshot.id()));
        if (resumes != catchUp.partial().equals(Optional.of(b.snapshot.id()))) return resumes;
        int byAge = a.snapshot.index().compareTo(b.snapshot.index());
        if (byAge != 0) return byAge > 0;
        return b.replica.equals(step.localReplica());
    }

    private static Index match(LeaderStep step, Holder h) {
        return step.replication().progress().get(h.replica).match();
    }

    private boolean mayOffer(LeaderStep step, Progress to, Holder h) {
        Replication r = step.replication();
        Progress source = r.progress().get(h.replica);
        boolean useful =
                !h.replica.equals(to.replica())
                        && counts(r, source)
                        && LeaderQuorum.isResponsive(step, source)
                        && r.log().holds(h.snapshot.at())
                        && h.snapshot.index().isAfter(to.match());
        return useful && witnesses(step, h.snapshot).trust(h.snapshot, waitsForWitnesses(step, to));
    }

    private Witnesses witnesses(LeaderStep step, Snapshot snapshot) {
        return Witnesses.at(rules, step, snapshot.index());
    }

    /**
     * A second witness needs a committed snapshot marker. If nothing commits without the receiver,
     * no witness will come, and the receiver gets an unconfirmed copy.
     */
    private boolean waitsForWitnesses(LeaderStep step, Progress to) {
        Replication r = step.replication();
        return !counts(r, to)
                || !r.hasUncommitted()
                || LeaderStall.stalledMillis(step) < patienceMillis(step);
    }

    private boolean counts(Replication r, Progress p) {
        return p.standing().isPresent()
                && rules.acknowledgementCounts(p.standing().get(), r.membership().members());
    }

    private void sendOffer(LeaderStep step, Progress to, Snapshot snapshot, ReplicaId source) {
        LeaderState s = step.state();
        boolean confirmed = witnesses(step, snapshot).confirm(snapshot);
        step.send(
                to.replica(),
                new InstallSnapshot(s.term(), s.id(), to.stream(), snapshot, source, confirmed));
    }

    /** Tells a replica that a quorum has confirmed its copy, so that it is a witness again. */
    void onReported(LeaderStep step, ReplicaId replica, Snapshot snapshot) {
        Progress p = step.replication().progress().get(replica);
        if (snapshot.copyOf().isEmpty() || p.catchUp().isPresent()) return;
        if (witnesses(step, snapshot).confirm(snapshot)) sendOffer(step, p, snapshot, replica);
    }

    /** Resends the offer, or switches to another source if the transfer has stalled. */
    void onTick(LeaderStep step, ReplicaId replica) {
        Progress p = step.replication().progress().get(replica);
        if (p.catchUp().isEmpty() || !p.open()) return;
        SnapshotCatchUp catchUp = p.catchUp().get();
        SnapshotCatchUp.Offer offer = catchUp.offer().orElse(null);
        long now = step.now();
        if (offer == null) {
            boolean again = now - catchUp.triedAtMillis() >= step.settings().retransmitMillis();
            if (again) offer(step, p);
            return;
        }
        if (!step.replication().log().holds(offer.snapshot().at())) {
            // Each new offer restarts the timeout of a source, so one that sent nothing is skipped.
            boolean silent = offer.stored() == 0;
            offer(step, p.behind(silent ? catchUp.without(offer.source()) : catchUp.reset(now)));
            return;
        }
        if (hasFailed(step, offer)) {
            offer(step, p.behind(catchUp.without(offer.source())));
        } else if (now - offer.sentAtMillis() >= step.settings().retransmitMillis()) {
            step.become(step.replication().with(p.behind(catchUp.resent(now))));
            sendOffer(step, p, offer.snapshot(), offer.source());
        }
    }

    /** Whether the source is down or was removed, or no chunk has arrived from it for long. */
    private static boolean hasFailed(LeaderStep step, SnapshotCatchUp.Offer offer) {
        long idleMillis = step.now() - offer.progressAtMillis();
        long intervalMillis = step.settings().checkQuorumMillis();
        Progress source = step.replication().progress().get(offer.source());
        boolean responds = source != null && LeaderQuorum.isResponsive(step, source);
        return idleMillis >= (responds ? WAIT_INTERVALS * intervalMillis : intervalMillis / 2);
    }

    void onProgress(LeaderStep step, Progress p, SnapshotProgress m) {
        Progress heard = p.responded(m.from(), step.now());
        step.become(step.replication().with(heard));
        SnapshotCatchUp catchUp = p.catchUp().orElse(null);
        boolean aboutOffer =
                catchUp != null
                        && catchUp.offer()
                                .map(o -> o.snapshot().id())
                                .equals(Optional.of(m.snapshot()));
        if (!aboutOffer) return;
        // Ignore a problem with a source that has since been replaced.
        boolean useless =
                m.trouble().isPresent()
                        && catchUp.offer().orElseThrow().source().equals(m.source());
        if (!useless) {
            SnapshotCatchUp moved = catchUp.progressed(m.stored(), step.now());
            Progress fetching = heard.behind(moved).with(fetching(step, p, m));
            step.become(step.replication().with(fetching));
            if (catchUp.isProgress(m.stored())) LeaderStall.onCatchingUp(step);
            supersede(step, fetching);
            return;
        }
        String failure = m.from().replica() + " cannot fetch a snapshot from " + m.source();
        step.act(new LeaderAction.Report(failure + ": " + m.trouble().get()));
        offer(step, heard.behind(catchUp.without(catchUp.offer().orElseThrow().source())));
    }

    private TransferWait fetching(LeaderStep step, Progress p, SnapshotProgress m) {
        if (!rules.awaitsTransfers(settings)) return p.transferWait();
        Log log = step.replication().log();
        Snapshot snapshot = p.catchUp().flatMap(SnapshotCatchUp::offer).orElseThrow().snapshot();
        if (snapshot.segmented()) {
            LogLimit limit = LeaderLogLimit.of(step);
            return p.transferWait()
                    .fetching(snapshot, m, log, limit, step.now(), patienceMillis(step));
        }
        long totalBytes = log.totalBytes(log.lastId().index());
        return p.transferWait().fetching(m.stored(), totalBytes, step.now(), patienceMillis(step));
    }

    private static long patienceMillis(LeaderStep step) {
        return WAIT_INTERVALS * step.settings().checkQuorumMillis();
    }

    /** A replica that has the first entries of the leader's log needs no snapshot any more. */
    void onAcknowledged(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        boolean upToDate = !p.match().isBefore(r.commitIndex());
        if (upToDate && p.transferWait().failures() > 0) {
            p = p.with(p.transferWait().completed(step.now()));
            r = r.with(p);
            step.become(r);
        }
        boolean startsOver = p.match().equals(Index.ZERO) && rebuildsFromSnapshot(p);
        if (p.catchUp().isEmpty() || startsOver) return;
        SnapshotCatchUp.Offer offer = p.catchUp().get().offer().orElse(null);
        if (!p.match().isBefore(r.log().base().index())) {
            TransferWait wait = p.transferWait().installed(step.now(), patienceMillis(step));
            step.become(r.with(p.caughtUp().with(wait)));
        } else if (offer != null && !p.match().isBefore(offer.snapshot().index())) {
            // The replica has installed the snapshot, but the log was compacted further meanwhile.
            offer(step, p.behind(p.catchUp().get().reset(step.now())));
        }
    }

    /** Called after a replica has reported a new snapshot or digest. */
    void onHeld(LeaderStep step) {
        compact(step);
        offerWaiting(step);
    }

    /** Retries for the replicas for which no snapshot was available. */
    void offerWaiting(LeaderStep step) {
        for (Progress p : step.replication().progress().values()) {
            boolean waiting = p.catchUp().isPresent() && p.catchUp().get().offer().isEmpty();
            if (waiting && p.open()) offer(step, p);
        }
    }

    /**
     * Whether the log needs a snapshot sooner than the settings take one. At a marker all replicas
     * take theirs, so they can still compare their states.
     */
    boolean isMarkerDue(LeaderStep step) {
        Replication r = step.replication();
        Log log = r.log();
        long spacingBytes = LeaderLogLimit.of(step).spacingBytes();
        boolean bySize = settings.everyEntries() > 0 && settings.everyBytes() > 0;
        if (bySize && settings.everyBytes() <= spacingBytes) return false;
        if (log.sizeBytes() < spacingBytes) return false;
        Snapshot local = r.history().held().get(step.localReplica());
        Index since = log.newestMarker(log.lastId().index()).max(log.base().index());
        if (local != null && log.holds(local.at())) since = since.max(local.index());
        return bytesAfter(log, since) >= spacingBytes;
    }

    private static long bytesAfter(Log log, Index index) {
        return log.totalBytes(log.lastId().index()) - log.totalBytes(index);
    }

    /** Compacts a log that is near its limit, if it was kept for a replica that lags. */
    void makeRoom(LeaderStep step) {
        if (LeaderLogLimit.isHigh(step)) compact(step);
    }

    /** Whether the entries after that index may stay in memory for a replica that lags. */
    private boolean mayHold(LeaderStep step, Index after) {
        Replication r = step.replication();
        long bytes = bytesAfter(r.log(), after);
        if (bytes > LeaderLogLimit.of(step).highBytes()) return false;
        long stateBytes =
                r.history().held().values().stream()
                        .mapToLong(Snapshot::stateBytes)
                        .max()
                        .orElse(0);
        // Every replica holds the entries that skipped snapshots leave in the log.
        long skipped = skipping.spacing(settings, stateBytes) - settings.everyBytes();
        return bytes - skipped <= settings.heldBytesMax();
    }

    /** Drops the in-memory entries that are in snapshots, and that no replica lacks. */
    private void compact(LeaderStep step) {
        Replication r = step.replication();
        LogLimit limit = LeaderLogLimit.of(step);
        Index cut = r.log().base().index();
        for (Snapshot s : r.history().held().values()) {
            if (mayCompactBehind(step, s)) {
                cut =
                        cut.max(
                                SnapshotPositions.compactionIndex(
                                        settings, limit, r.log(), s.index()));
                cut = cut.max(rules.purged(r.log(), s.index()));
            }
        }
        // The local replica applies what its leader was asked for: nothing of that may pass it by.
        cut = cut.min(r.progress().get(step.localReplica()).match());
        Snapshot local = r.history().held().get(step.localReplica());
        cut = rules.compactionLimit(cut, local == null ? Index.ZERO : local.index());
        cut = cut.min(needed(step));
        if (!cut.isAfter(r.log().base().index())) return;
        step.become(r.cutBefore(cut));
        for (Progress p : r.progress().values()) {
            step.become(step.replication().with(p));
            if (!p.open() || p.next().isAfter(cut)) continue;
            fallBehind(step, p.replica());
        }
    }

    /** The lowest index after which the entries are kept for a responsive replica. */
    private Index needed(LeaderStep step) {
        Log log = step.replication().log();
        Index needed = log.lastId().index();
        for (Progress p : step.replication().progress().values()) {
            if (!p.open() || !LeaderQuorum.isResponsive(step, p)) continue;
            Optional<SnapshotCatchUp.Offer> offer = p.catchUp().flatMap(SnapshotCatchUp::offer);
            if (p.catchUp().isPresent() && offer.isEmpty()) continue;
            Index has = offer.map(o -> o.snapshot().index()).orElse(p.match());
            has = has.max(log.base().index());
            if (has.isBefore(needed) && keeps(step, p, has)) needed = has;
        }
        return needed;
    }

    /** During a transfer the log may grow beyond the setting, and for a voter to its limit. */
    private boolean keeps(LeaderStep step, Progress p, Index after) {
        if (LeaderLogLimit.isAwaited(step, p)) return true;
        if (!p.transferWait().isActive(step.now())) return mayHold(step, after);
        return bytesAfter(step.replication().log(), after) <= LeaderLogLimit.of(step).highBytes();
    }

    /** Compacts behind snapshots that can be offered, and behind any when memory runs short. */
    private boolean mayCompactBehind(LeaderStep step, Snapshot s) {
        Replication r = step.replication();
        boolean committed = r.log().holds(s.at()) && !s.index().isAfter(r.commitIndex());
        boolean full = !mayHold(step, r.log().base().index());
        return committed && (full || witnesses(step, s).trust(s, true));
    }
}
