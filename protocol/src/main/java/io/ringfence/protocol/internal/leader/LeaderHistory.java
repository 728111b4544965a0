package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Quarantines replicas whose digest contradicts a quorum's, so that they are rebuilt. */
final class LeaderHistory {
    private final SafetyRules rules;

    LeaderHistory(SafetyRules rules) {
        this.rules = rules;
    }

    /** Records a report, and returns whether it was new. May make the leader step down. */
    boolean onReport(LeaderStep step, Standing from, Report report) {
        setRestored(step, from.replica(), !report.restoring());
        Replication r = step.replication();
        boolean empty = report.fingerprints().isEmpty() && report.snapshot().isEmpty();
        if (empty || !isChecked(from, r.membership().members())) return false;
        List<Fingerprint> reported = new ArrayList<>(report.fingerprints());
        report.snapshot().ifPresent(s -> reported.add(s.fingerprint()));
        History history = r.history();
        SortedSet<Index> changed = new TreeSet<>();
        ReplicaId witness =
                report.snapshot().map(s -> rules.witness(from.replica(), s)).orElse(from.replica());
        for (Fingerprint f : reported) {
            if (!history.isNew(from.replica(), f, witness)) continue;
            history = history.applied(from.replica(), f, witness);
            changed.add(f.index());
        }
        boolean another =
                report.snapshot().isPresent()
                        && !report.snapshot()
                                .equals(Optional.ofNullable(history.held().get(from.replica())));
        if (another) history = history.holding(from.replica(), report.snapshot().get(), witness);
        if (changed.isEmpty() && !another) return false;
        step.become(r.with(history));
        for (Index index : changed) {
            if (step.state().phase().replicates()) checkDigests(step, index);
        }
        return true;
    }

    /** Learners are checked for divergence too, but only voters determine the correct digest. */
    private boolean isChecked(Standing from, Members members) {
        boolean learns = from.isVoter() && members.learners().containsKey(from.replica());
        return learns || rules.acknowledgementCounts(from, members);
    }

    private static void setRestored(LeaderStep step, ReplicaId replica, boolean restored) {
        Replication r = step.replication();
        boolean known = r.history().restored().contains(replica);
        if (known != restored) step.become(r.with(r.history().restored(replica, restored)));
    }

    /** The replica may have restarted with a new state machine, or as another incarnation. */
    void onOpened(LeaderStep step, ReplicaId replica, boolean another) {
        setRestored(step, replica, false);
        if (another) forget(step, replica);
    }

    /** Remembers a voter's match index when its stream is closed, to detect lost writes later. */
    void onStreamClosed(LeaderStep step, Progress known) {
        Standing by = known.standing().filter(Standing::isVoter).orElse(null);
        if (by == null || known.match().equals(Index.ZERO)) return;
        Replication r = step.replication();
        step.become(
                r.with(r.history().acknowledged(known.replica(), by.incarnation(), known.match())));
    }

    /**
     * Quarantines a voter, and returns true, if it has lost entries that it acknowledged in this
     * epoch: its data was restored from a copy, or its disk lost writes that it reported as
     * durable. It may have lost its votes too, so it has to become a recovering replica.
     */
    boolean quarantineIfWritesLost(LeaderStep step, Progress p, Standing from, EntryId last) {
        Index had = step.replication().history().hadAcknowledged(p.replica(), from.incarnation());
        if (!from.isVoter() || !last.index().isBefore(had)) return false;
        String reason =
                p.replica()
                        + " had acknowledged all up to "
                        + had
                        + ", and is back with no more than "
                        + last.index()
                        + ": its data is an older copy, or its disk lost writes";
        step.act(new LeaderAction.Report(reason));
        quarantine(step, p, Optional.of(from.incarnation()), reason);
        return true;
    }

    /** Discards a replica's reports, so that they are not held against its next incarnation. */
    void forget(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        step.become(r.with(r.history().without(replica)));
    }

    private void checkDigests(LeaderStep step, Index index) {
        Witnesses here = Witnesses.at(rules, step, index);
        if (!here.differ()) return;
        List<ReplicaId> diverged = here.outvoted();
        for (ReplicaId each : diverged) {
            if (isRebuilding(step, each)) forget(step, each);
            else quarantineDiverged(step, each, index);
        }
        if (diverged.isEmpty()) {
            String differ = "replicas differ at " + index + ", and no quorum agrees:";
            step.act(new LeaderAction.Report(differ + here.describe()));
        }
        if (diverged.contains(step.localReplica())) {
            String reason =
                    "the local replica " + step.localReplica() + " applied what no quorum did";
            step.act(new LeaderAction.HandOver(reason));
            step.stepDown(reason);
        }
    }

    /** The digests of such a replica arrived late, and are those of its previous incarnation. */
    private static boolean isRebuilding(LeaderStep step, ReplicaId replica) {
        Progress p = step.replication().progress().get(replica);
        return p.standing().filter(now -> !now.isVoter()).isPresent();
    }

    void quarantineDiverged(LeaderStep step, ReplicaId replica, Index index) {
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        String reason = replica + " differs at " + index + " from what a quorum applied";
        step.act(new LeaderAction.Report(reason));
        quarantine(step, p, p.standing().map(Standing::incarnation), reason);
        forget(step, replica);
    }

    private static void quarantine(
            LeaderStep step, Progress p, Optional<Incarnation> of, String reason) {
        LeaderState s = step.state();
        step.send(p.replica(), new Message.Quarantine(s.term(), s.id(), p.stream(), reason, of));
    }
}
