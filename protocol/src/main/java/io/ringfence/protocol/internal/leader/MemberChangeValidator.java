package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Validates the membership changes that operators request. */
final class MemberChangeValidator {
    private final SafetyRules rules;

    MemberChangeValidator(SafetyRules rules) {
        this.rules = rules;
    }

    /** The reason to reject the change; empty if it is valid. */
    Optional<String> refusal(LeaderStep step, MemberChange change) {
        Replication r = step.replication();
        Members now = r.membership().members();
        boolean free =
                rules.mayStartChange(now, r.membership().changedBy().index(), r.commitIndex());
        if (!free || r.membership().removal().isPresent()) {
            return Optional.of(
                    "another membership change is in progress: " + Describe.members(now));
        }
        if (change instanceof MemberChange.Promote c) return notEligible(step, c.replicas());
        if (change instanceof MemberChange.Replace c) {
            if (!now.voters().containsKey(c.voter())) {
                return Optional.of(
                        c.voter() + " is not a voter; voters are " + names(now.voters().keySet()));
            }
            if (now.voters().containsKey(c.with())) {
                return Optional.of(c.with() + " is a voter already");
            }
            return unknown(step, c.with()).or(() -> cannotVote(r, c.with()));
        }
        boolean none =
                change instanceof MemberChange.Remove c
                        ? c.replicas().containsAll(now.voters().keySet())
                        : change instanceof MemberChange.Demote && now.voters().size() == 1;
        return none ? Optional.of("the group would have no voters") : Optional.empty();
    }

    private static String names(Collection<ReplicaId> replicas) {
        return String.join(", ", replicas.stream().map(ReplicaId::name).toList());
    }

    private static Optional<String> notEligible(LeaderStep step, Set<ReplicaId> replicas) {
        Members now = step.members();
        for (ReplicaId each : replicas) {
            if (now.voters().containsKey(each)) continue;
            Optional<String> unknown = unknown(step, each);
            if (unknown.isPresent()) return unknown;
            if (!now.learners().containsKey(each)) {
                return Optional.of(each + " is not a member of the group: add it first");
            }
            Optional<String> reason = cannotVote(step.replication(), each);
            if (reason.isPresent()) return reason;
        }
        return Optional.empty();
    }

    /** An unknown id is usually a typo. Members pass even if they are down or not started yet. */
    private static Optional<String> unknown(LeaderStep step, ReplicaId replica) {
        Set<ReplicaId> known = new TreeSet<>(step.members().all());
        known.addAll(step.state().present());
        return known.contains(replica)
                ? Optional.empty()
                : Optional.of(
                        "there is no replica "
                                + replica
                                + ", only "
                                + names(known)
                                + ": correct the name, or start it with --join first");
    }

    private static Optional<String> cannotVote(Replication r, ReplicaId learner) {
        Progress p = r.progress().get(learner);
        if (p == null) return Optional.empty();
        if (p.program().reader()) {
            return Optional.of(learner + " was started as a read-only replica, and never votes");
        }
        boolean recovering = p.standing().filter(Standing::isRecovering).isPresent();
        return recovering
                ? Optional.of(learner + " is a recovering replica: wait until it has its log again")
                : Optional.empty();
    }
}
