package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.Progress.Comparison;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.Optional;

/**
 * Makes the replicas compare their states when a rebuild depends on it: before a snapshot is
 * offered, and before a rebuilt replica is readmitted. The leader appends a snapshot marker, which
 * no replica skips (ADR 0059).
 */
final class LeaderComparisons {
    private final SafetyRules rules;
    private final LeaderHistory history;
    private final LeaderEntries entries;

    LeaderComparisons(SafetyRules rules, LeaderHistory history, LeaderEntries entries) {
        this.rules = rules;
        this.history = history;
        this.entries = entries;
    }

    /** Compares the newest snapshot of a recovering voter with the digests of the other voters. */
    void onReport(LeaderStep step, ReplicaId replica, Report report) {
        Progress p = step.replication().progress().get(replica);
        boolean compares = report.comparable() && step.members().voter(replica).isPresent();
        boolean started = p.comparison() != Comparison.NONE;
        if (compares != started) {
            p = p.with(compares ? Comparison.PENDING : Comparison.NONE);
            step.become(step.replication().with(p));
        }
        if (isPending(p)) report.snapshot().ifPresent(own -> compare(step, replica, own));
    }

    private static boolean isPending(Progress p) {
        return p.comparison() == Comparison.PENDING && p.catchUp().isEmpty();
    }

    private void compare(LeaderStep step, ReplicaId replica, Snapshot own) {
        Progress p = step.replication().progress().get(replica);
        Witnesses witnesses = Witnesses.at(rules, step, own.index()).with(replica, own);
        boolean computed = p.markers().filter(m -> m.covers(own.index())).isPresent();
        if (witnesses.isOutvoted(replica)) {
            history.quarantineDiverged(step, replica, own.index());
        } else if (computed && witnesses.accept(replica, own)) {
            step.become(step.replication().with(p.with(Comparison.EQUAL)));
        }
    }

    /** Called for a recovering voter that has caught up. Starts the comparison if it is due. */
    boolean allowsReadmission(LeaderStep step, Progress p) {
        if (rules.mayReadmit(p.comparison() == Comparison.PENDING)) return true;
        if (isPending(p)) markIfDue(step, p, 0);
        return false;
    }

    /** Makes a second witness for a replica that no snapshot can be offered to. */
    void onTick(LeaderStep step, ReplicaId replica) {
        Progress p = step.replication().progress().get(replica);
        if (p.catchUp().isEmpty()) return;
        if (p.catchUp().get().offer().isEmpty() && LeaderQuorum.isResponsive(step, p)) {
            // The voters' reports may be on their way.
            markIfDue(step, p, step.settings().retransmitMillis());
        } else if (p.markers().isPresent()) {
            step.become(step.replication().with(p.withMarkers(Optional.empty())));
        }
    }

    private void markIfDue(LeaderStep step, Progress p, long delayMillis) {
        long now = step.now();
        MarkerSchedule schedule = p.markers().orElse(MarkerSchedule.startingAt(now + delayMillis));
        if (schedule.isDue(now, isSnapshotRunning(step))) {
            schedule = schedule.marked(mark(step), now, step.settings().checkQuorumMillis());
        }
        step.become(step.replication().with(p.withMarkers(Optional.of(schedule))));
    }

    private static boolean isSnapshotRunning(LeaderStep step) {
        return step.replication().progress().values().stream()
                .anyMatch(p -> p.room().limit().isPacing() && LeaderQuorum.isResponsive(step, p));
    }

    /** One uncommitted marker serves all replicas that wait. */
    private Index mark(LeaderStep step) {
        Replication r = step.replication();
        Index newest = r.log().newestMarker(r.log().lastId().index());
        if (newest.isAfter(r.commitIndex())) return newest;
        step.appended();
        return entries.append(step, new Content.SnapshotMarker()).index();
    }
}
