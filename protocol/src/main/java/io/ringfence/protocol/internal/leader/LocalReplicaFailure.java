package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Decides when to transfer leadership because the local replica cannot write: once a quorum of the
 * other replicas has written an entry that it lacks. After several attempts one other replica is
 * enough, because that replica may reach a majority that this leader cannot. If no replica can
 * write, for example because all share a full disk, the leader stays, since no other node would do
 * better.
 */
final class LocalReplicaFailure {
    static final int ATTEMPTS = 2;

    private LocalReplicaFailure() {}

    /** Steps down, and transfers leadership if other replicas can write. */
    static void stepDown(LeaderStep step, String reason) {
        if (othersWrite(step)) step.handOver(reason);
        else step.stepDown(reason);
    }

    /**
     * Steps down after a stall, and transfers leadership if another voter has the whole log.
     * Otherwise this leader would be elected again by the same voters, which would block the
     * candidates of a majority that it cannot reach.
     */
    static void stepDownStalled(LeaderStep step, String reason) {
        Index last = step.replication().log().lastId().index();
        if (othersWith(step, last).isEmpty()) stepDown(step, reason);
        else step.handOver(reason);
    }

    /** Whether enough other replicas have the entry that the local replica lacks. */
    private static boolean othersWrite(LeaderStep step) {
        if (!step.state().phase().replicates()) return othersVote(step);
        Set<ReplicaId> writing = othersWith(step, lacking(step));
        boolean repeated = step.state().retryState().failures() >= ATTEMPTS;
        return repeated ? !writing.isEmpty() : Quorum.of(step.members()).isMetBy(writing);
    }

    /** The other voters that respond, and have the log up to that index. */
    private static Set<ReplicaId> othersWith(LeaderStep step, Index index) {
        Set<ReplicaId> others = new TreeSet<>();
        for (Progress p : step.replication().progress().values()) {
            boolean voter = p.standing().filter(by -> isVoter(step, by)).isPresent();
            boolean counts = voter && LeaderQuorum.isResponsive(step, p);
            if (counts && !p.match().isBefore(index)) others.add(p.replica());
        }
        others.remove(step.localReplica());
        return others;
    }

    /** Learners do not count, because they cannot form a quorum. */
    private static boolean isVoter(LeaderStep step, Standing by) {
        return SafetyRules.ALL.acknowledgementCounts(by, step.members());
    }

    /** Whether a quorum of other replicas has voted, while the local replica has not. */
    static boolean othersVote(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.CAMPAIGNING) return false;
        SortedMap<ReplicaId, Response.Granted> grants = step.election().grants();
        if (grants.containsKey(step.localReplica())) return false;
        List<LogSummary> logs = grants.values().stream().map(LogSummary::of).toList();
        return new LogChoice(SafetyRules.ALL, step.localReplica(), logs).anywhere().isPresent();
    }

    /**
     * The first entry of the current epoch that the local replica is not known to have. Older
     * entries do not show whose disk accepts writes now. What was known when the local replica
     * failed stays when its stream closes.
     */
    static Index lacking(LeaderStep step) {
        if (!step.state().phase().replicates()) return Index.ZERO;
        Replication r = step.replication();
        Index now = r.progress().get(step.localReplica()).match().next().max(r.fence());
        return step.state()
                .retryState()
                .retry()
                .map(RetryState.Retry::lacking)
                .orElse(now)
                .max(now);
    }
}
