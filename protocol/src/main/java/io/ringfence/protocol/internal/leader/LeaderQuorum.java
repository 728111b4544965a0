package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which acknowledgements count, and whether the leader has a quorum. Also decides whether a
 * quorum exists without a recovering replica, which may then drop its log (ADR 0028).
 */
final class LeaderQuorum {
    private final SafetyRules rules;

    LeaderQuorum(SafetyRules rules) {
        this.rules = rules;
    }

    /** Check-quorum: the reason to step down, if the quorum or the local replica is lost. */
    Optional<String> lost(LeaderStep step) {
        Replication r = step.replication();
        long limit = step.settings().checkQuorumMillis();
        Set<ReplicaId> responsive = new TreeSet<>();
        for (Progress p : r.progress().values()) {
            if (isResponsive(step, p) && mayCount(r, p)) responsive.add(p.replica());
        }
        Quorum needed = needed(step);
        if (!needed.isMetBy(responsive)) {
            responsive.retainAll(needed.all());
            return Optional.of(
                    "lost the quorum: "
                            + responsive.size()
                            + " of "
                            + needed.all().size()
                            + " replicas answered in the last "
                            + limit
                            + " ms");
        }
        Progress localReplica = r.progress().get(step.localReplica());
        String name = "the local replica " + step.localReplica();
        if (!isResponsive(step, localReplica)) {
            return Optional.of(name + " was silent for " + limit + " ms");
        }
        boolean recovering = localReplica.standing().filter(Standing::isRecovering).isPresent();
        return recovering || !(mayCount(r, localReplica) || isRemoved(step))
                ? Optional.of(name + " is not a voter now")
                : Optional.empty();
    }

    /** A removed leader keeps leading until it has responded to every accepted request. */
    private static boolean isRemoved(LeaderStep step) {
        return step.members().voter(step.localReplica()).isEmpty();
    }

    /**
     * The new voters of this leader's uncommitted membership change are not required. If they do
     * not respond, the leader reverts the change instead of stepping down.
     */
    private Quorum needed(LeaderStep step) {
        Replication r = step.replication();
        Members members = step.members();
        boolean unconfirmed = r.membership().changedBy().index().isAfter(r.commitIndex());
        boolean ours = step.state().phase() == LeaderPhase.SERVING;
        return members.areChanging() && unconfirmed && ours
                ? Quorum.majorityOf(members.before().keySet())
                : rules.quorum(members);
    }

    /** Whether the replica has responded within the check-quorum interval. */
    static boolean isResponsive(LeaderStep step, Progress p) {
        return step.now() - p.heardAtMillis() < step.settings().checkQuorumMillis();
    }

    /** A replica is assumed to count until its first response. */
    private boolean mayCount(Replication r, Progress p) {
        return p.standing().isEmpty() || counts(r, p);
    }

    boolean counts(Replication r, Progress p) {
        Standing standing = p.standing().orElse(null);
        return standing != null && rules.acknowledgementCounts(standing, r.membership().members());
    }

    /**
     * The incarnation of a recovering replica that can safely be rebuilt, because a quorum of other
     * replicas holds this epoch's no-op entry and the committed state. Empty until that is known,
     * and for a voter.
     */
    Optional<Incarnation> rebuilds(LeaderStep step, Progress recovering) {
        Set<ReplicaId> sound = new TreeSet<>();
        for (ReplicaId other : step.replication().progress().keySet()) {
            if (!other.equals(recovering.replica()) && isSound(step, other)) sound.add(other);
        }
        if (!rules.quorum(step.members()).isMetBy(sound)) return Optional.empty();
        return recovering.standing().filter(Standing::isRecovering).map(Standing::incarnation);
    }

    /** Whether the replica is a responsive voter with the no-op entry and a restored state. */
    boolean isSound(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        return p.open()
                && isResponsive(step, p)
                && counts(r, p)
                && !p.match().isBefore(r.fence())
                && r.history().restored().contains(replica);
    }
}
