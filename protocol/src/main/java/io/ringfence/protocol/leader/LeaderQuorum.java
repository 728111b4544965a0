package io.ringfence.protocol.leader;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Quorum;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whose answers count, and whether the leader has a quorum. It also tells whether there is
 * a quorum without a recovering replica, which may then drop its log ({@code docs/adr/0028}).
 */
final class LeaderQuorum {
    private final SafetyRules rules;

    LeaderQuorum(SafetyRules rules) {
        this.rules = rules;
    }

    /** Why the leader has to step down: it has no majority, or no local replica. */
    Optional<String> lost(LeaderStep step) {
        Replication r = step.replication();
        long limit = step.settings().checkQuorumMillis();
        Set<ReplicaId> heard = new TreeSet<>();
        for (Progress p : r.progress().values()) {
            if (isRecent(step, p) && mayCount(r, p)) heard.add(p.replica());
        }
        Quorum needed = needed(step);
        if (!needed.isMetBy(heard)) {
            heard.retainAll(needed.all());
            return Optional.of(
                    "lost the quorum: "
                            + heard.size()
                            + " of "
                            + needed.all().size()
                            + " replicas answered in the last "
                            + limit
                            + " ms");
        }
        Progress localReplica = r.progress().get(step.localReplica());
        String name = "the local replica " + step.localReplica();
        if (!isRecent(step, localReplica)) {
            return Optional.of(name + " was silent for " + limit + " ms");
        }
        boolean recovering = localReplica.standing().filter(Standing::isRecovering).isPresent();
        return recovering || !(mayCount(r, localReplica) || isRemoved(step))
                ? Optional.of(name + " is not a voter now")
                : Optional.empty();
    }

    /** It leads on until everything that it accepted is answered. */
    private static boolean isRemoved(LeaderStep step) {
        return step.members().voter(step.localReplica()).isEmpty();
    }

    /**
     * New voters that have not confirmed a change of this leader yet are no reason to step down:
     * the change is taken back.
     */
    private Quorum needed(LeaderStep step) {
        Replication r = step.replication();
        Members members = step.members();
        boolean unconfirmed = r.membership().named().index().isAfter(r.commitIndex());
        boolean ours = step.state().phase() == LeaderPhase.SERVING;
        return members.areChanging() && unconfirmed && ours
                ? Quorum.majorityOf(members.before().keySet())
                : rules.quorum(members);
    }

    /** Whether it answered within the check-quorum interval. */
    static boolean isRecent(LeaderStep step, Progress p) {
        return step.now() - p.heardAtMillis() < step.settings().checkQuorumMillis();
    }

    /** Until a replica has answered, the opening of the stream counts as its answer. */
    private boolean mayCount(Replication r, Progress p) {
        return p.standing().isEmpty() || counts(r, p);
    }

    boolean counts(Replication r, Progress p) {
        Standing standing = p.standing().orElse(null);
        return standing != null && rules.acknowledgementCounts(standing, r.membership().members());
    }

    /**
     * The life of a recovering replica that can be rebuilt: a quorum of others holds all that is
     * committed, in this very epoch, and the state that it makes. Empty while that is not known,
     * and of a voter.
     */
    Optional<Incarnation> rebuilds(LeaderStep step, Progress recovering) {
        Set<ReplicaId> sound = new TreeSet<>();
        for (ReplicaId other : step.replication().progress().keySet()) {
            if (!other.equals(recovering.replica()) && isSound(step, other)) sound.add(other);
        }
        if (!rules.quorum(step.members()).isMetBy(sound)) return Optional.empty();
        return recovering.standing().filter(Standing::isRecovering).map(Standing::incarnation);
    }

    /** It votes, answers, has the fence entry, and its machine has what its snapshot says. */
    boolean isSound(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        return p.open()
                && isRecent(step, p)
                && counts(r, p)
                && !p.match().isBefore(r.fence())
                && r.history().restored().contains(replica);
    }
}
