package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Members.Aim;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.MembershipMessage.ChangeMembers;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules of membership changes, by joint consensus (Raft dissertation §4.3). The first entry
 * lists both the old and the new voters. The second, appended as soon as both majorities have the
 * first, lists only the new voters.
 */
final class LeaderMembers {
    private final SafetyRules rules;
    private final MemberChangeValidator refusals;
    private final LeaderReads reads;

    LeaderMembers(SafetyRules rules, LeaderReads reads) {
        this.rules = rules;
        this.refusals = new MemberChangeValidator(rules);
        this.reads = reads;
    }

    /** The membership to append, if any. The response follows when the change is complete. */
    Optional<Members> onChange(LeaderStep step, ChangeMembers m) {
        if (!step.state().phase().replicates() || !rules.mayChangeIn(step.state().phase())) {
            String reason = LeaderAdmission.notServing(step.state());
            step.act(new LeaderAction.Reject(m.request(), new Rejection.NotServing(reason)));
            return Optional.empty();
        }
        if (isLeaving(step)) {
            step.act(new LeaderAction.Reject(m.request(), LeaderAdmission.leaving(step)));
            return Optional.empty();
        }
        Membership now = step.replication().membership();
        boolean unexpected = m.ifAt().isPresent() && !m.ifAt().get().equals(now.changedBy());
        if (unexpected) {
            String other = "the members were changed since, by entry " + now.changedBy();
            reject(step, m.request(), other + ": " + Describe.members(now.members()));
            return Optional.empty();
        }
        boolean known = isDone(m.change(), now.members()) || isScheduled(m.change(), now.members());
        Optional<String> refusal = known ? Optional.empty() : refusals.refusal(step, m.change());
        if (refusal.isPresent()) {
            reject(step, m.request(), refusal.get());
            return Optional.empty();
        }
        step.become(
                now.plus(
                        new Membership.Waiting(
                                m.request(), m.change(), now.changedBy(), step.now())));
        if (known) return next(step);
        Members changed = after(m.change(), now.members());
        // Voters are removed only after enough of the remaining ones have confirmed a round.
        return changed.voters().equals(now.members().voters()) ? Optional.of(changed) : next(step);
    }

    private static void reject(LeaderStep step, long request, String reason) {
        step.act(new LeaderAction.Reject(request, new Rejection.Failed(reason)));
    }

    private static boolean isDone(MemberChange change, Members m) {
        if (change instanceof MemberChange.Add c) return m.all().containsAll(c.replicas());
        if (change instanceof MemberChange.Promote c) {
            return m.voters().keySet().containsAll(c.replicas());
        }
        if (change instanceof MemberChange.Remove c) {
            for (ReplicaId each : c.replicas()) {
                if (m.voters().containsKey(each) || m.learners().containsKey(each)) return false;
            }
            return true;
        }
        if (change instanceof MemberChange.Replace c) {
            return m.voters().containsKey(c.with()) && !m.voters().containsKey(c.voter());
        }
        if (change instanceof MemberChange.Demote c) return !m.voters().containsKey(c.voter());
        throw new AssertionError("no such change: " + change);
    }

    /** Whether the change is already recorded, and only waits for learners to catch up. */
    private static boolean isScheduled(MemberChange change, Members m) {
        if (change instanceof MemberChange.Promote c) {
            for (ReplicaId each : c.replicas()) {
                boolean scheduled = Aim.TO_VOTE.equals(m.learners().get(each));
                if (!scheduled && !m.voters().containsKey(each)) return false;
            }
            return true;
        }
        return change instanceof MemberChange.Replace c
                && Aim.toReplace(c.voter()).equals(m.learners().get(c.with()));
    }

    private static Members after(MemberChange change, Members now) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>(now.voters());
        SortedMap<ReplicaId, Aim> learners = new TreeMap<>(now.learners());
        if (change instanceof MemberChange.Add c) {
            for (ReplicaId each : c.replicas()) {
                if (!voters.containsKey(each)) learners.putIfAbsent(each, Aim.NONE);
            }
        } else if (change instanceof MemberChange.Promote c) {
            for (ReplicaId each : c.replicas()) {
                if (!voters.containsKey(each)) learners.put(each, Aim.TO_VOTE);
            }
        } else if (change instanceof MemberChange.Replace c) {
            forgetSuccessors(learners, c.voter());
            learners.put(c.with(), Aim.toReplace(c.voter()));
        } else if (change instanceof MemberChange.Remove c) {
            voters.keySet().removeAll(c.replicas());
            learners.keySet().removeAll(c.replicas());
        } else if (change instanceof MemberChange.Demote c) {
            // A joint entry cannot name a voter as a learner. None is needed, because majorities
            // that differ by one voter overlap (Raft dissertation §4.1).
            voters.remove(c.voter());
            learners.put(c.voter(), Aim.NONE);
            return new Members(voters, new TreeMap<>(), learners);
        }
        SortedMap<ReplicaId, Incarnation> before = new TreeMap<>();
        if (!voters.equals(now.voters())) before.putAll(now.voters());
        return new Members(voters, before, learners);
    }

    /** A voter has one successor. Any other learner that was to replace it stays a learner. */
    private static void forgetSuccessors(SortedMap<ReplicaId, Aim> learners, ReplicaId voter) {
        Aim replacement = Aim.toReplace(voter);
        learners.replaceAll((learner, aim) -> aim.equals(replacement) ? Aim.NONE : aim);
    }

    /** The membership for a pending removal or demotion, if any. Rejects one that timed out. */
    private static Optional<Members> removed(LeaderStep step, Membership m) {
        Membership.Waiting removal = m.removal().orElse(null);
        if (removal == null) return Optional.empty();
        Members left = after(removal.change(), m.members());
        if (step.now() - removal.sinceMillis() < step.settings().checkQuorumMillis() / 2) {
            return Optional.of(left);
        }
        List<Membership.Waiting> others = new ArrayList<>(m.waiting());
        others.remove(removal);
        step.become(m.with(others));
        reject(step, removal.request(), tooFew(step, left));
        return Optional.empty();
    }

    private static String tooFew(LeaderStep step, Members left) {
        Set<ReplicaId> ready = caughtUp(step, left.voters().keySet(), Round.ZERO);
        return "a majority of the voters that would be left, "
                + left.voters().keySet()
                + ", has to answer and to have the whole log; now "
                + (ready.isEmpty() ? "none does" : "only " + ready + " do");
    }

    /** The joint membership that promotes the learners that are ready; empty if none is. */
    private static Optional<Members> promoted(LeaderStep step, Members now) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>(now.voters());
        SortedMap<ReplicaId, Aim> learners = new TreeMap<>(now.learners());
        for (ReplicaId each : promotable(step, now)) {
            Aim aim = learners.remove(each);
            // Another learner has just replaced the same voter.
            if (!aim.votes()) {
                learners.put(each, aim);
                continue;
            }
            Progress p = step.replication().progress().get(each);
            for (ReplicaId leaves : aim.inPlaceOf().stream().toList()) {
                voters.remove(leaves);
                forgetSuccessors(learners, leaves);
            }
            voters.put(each, p.standing().orElseThrow().incarnation());
        }
        return voters.equals(now.voters())
                ? Optional.empty()
                : Optional.of(new Members(voters, now.voters(), learners));
    }

    /**
     * The learners that are marked for promotion and have caught up. A learner that replaces a
     * voter is promoted at once. The others wait for each other, while they respond, as long as the
     * number of voters would be even: an even number tolerates no more failures than the odd number
     * below it.
     */
    private static Set<ReplicaId> promotable(LeaderStep step, Members now) {
        Set<ReplicaId> successors = new TreeSet<>();
        Set<ReplicaId> further = new TreeSet<>();
        boolean awaited = false;
        for (var each : now.learners().entrySet()) {
            if (!each.getValue().votes()) continue;
            boolean ready = !caughtUp(step, List.of(each.getKey()), Round.ZERO).isEmpty();
            if (each.getValue().inPlaceOf().isPresent()) {
                if (ready) successors.add(each.getKey());
            } else if (ready) {
                further.add(each.getKey());
            } else {
                Progress p = step.replication().progress().get(each.getKey());
                awaited |= p != null && LeaderQuorum.isResponsive(step, p);
            }
        }
        boolean odd = (now.voters().size() + further.size()) % 2 == 1;
        if (odd || !awaited) successors.addAll(further);
        return successors;
    }

    /**
     * Allows a change to start once a majority of the new voters, and every joining voter, has
     * confirmed a fresh round.
     */
    private Optional<Members> confirmed(LeaderStep step, Optional<Members> joint) {
        Membership m = step.replication().membership();
        if (joint.isEmpty()) {
            if (m.asked().isPresent()) step.become(m.asking(Optional.empty()));
            return joint;
        }
        Round asked = reads.requestRound(step, m.asked());
        step.become(step.replication().membership().asking(Optional.of(asked)));
        Set<ReplicaId> voters = joint.get().voters().keySet();
        Set<ReplicaId> joining = new TreeSet<>(voters);
        joining.removeAll(m.members().voters().keySet());
        Set<ReplicaId> ready = caughtUp(step, voters, asked);
        boolean enough = Quorum.majorityOf(voters).isMetBy(ready) && ready.containsAll(joining);
        return enough ? joint : Optional.empty();
    }

    /**
     * The replicas that respond, have restored their state, and lag by at most one window.
     *
     * @param asked the round that they must have confirmed
     */
    private static Set<ReplicaId> caughtUp(
            LeaderStep step, Collection<ReplicaId> replicas, Round asked) {
        Replication r = step.replication();
        long window = (long) step.settings().windowMax() * step.settings().batchEntriesMax();
        Set<ReplicaId> ready = new TreeSet<>();
        for (ReplicaId replica : replicas) {
            Progress p = r.progress().get(replica);
            if (p == null || !p.open() || !LeaderQuorum.isResponsive(step, p)) continue;
            boolean sound =
                    p.standing().filter(Standing::isVoter).isPresent() && !p.program().reader();
            boolean restored = r.history().restored().contains(replica) && p.catchUp().isEmpty();
            boolean near = r.log().lastId().index().minus(p.match()) <= window;
            // A future voter must have the entry that marks it, and must have read its disk since.
            Index required = r.fence().max(r.membership().changedBy().index());
            boolean upToDate = near && !p.match().isBefore(required);
            if (sound && restored && upToDate && !p.confirmed().isBefore(asked)) ready.add(replica);
        }
        return ready;
    }

    /** The next membership to append after a tick or a commit; usually empty. */
    Optional<Members> next(LeaderStep step) {
        if (!rules.mayChangeIn(step.state().phase())) return Optional.empty();
        Membership m = step.replication().membership();
        if (!m.isBusy()) return Optional.empty();
        Members now = m.members();
        Index commit = step.replication().commitIndex();
        if (rules.mayFinishChange(now, m.changedBy().index(), commit)) {
            return Optional.of(new Members(now.voters(), new TreeMap<>(), now.learners()));
        }
        if (now.areChanging()) return reverted(step, m);
        if (m.changedBy().index().isAfter(commit)) return Optional.empty();
        respond(step, m);
        if (isLeaving(step)) return Optional.empty();
        Membership left = step.replication().membership();
        return confirmed(step, removed(step, left).or(() -> promoted(step, now)));
    }

    /**
     * Reverts a joint membership that the new voters do not acknowledge in time. They would
     * otherwise block every commit, including their own removal.
     */
    private static Optional<Members> reverted(LeaderStep step, Membership m) {
        if (step.now() - m.sinceMillis() < step.settings().checkQuorumMillis() / 2) {
            return Optional.empty();
        }
        Members now = m.members();
        SortedMap<ReplicaId, Aim> learners = new TreeMap<>(now.learners());
        for (ReplicaId each : now.voters().keySet()) {
            if (!now.before().containsKey(each)) learners.put(each, Aim.NONE);
        }
        step.act(
                new LeaderAction.Report(
                        "the new voters did not confirm a membership change, so it is reverted: "
                                + Describe.members(now)));
        return Optional.of(new Members(now.before(), new TreeMap<>(), learners));
    }

    private static void respond(LeaderStep step, Membership m) {
        List<Membership.Waiting> left = new ArrayList<>();
        EntryId named = m.changedBy();
        for (Membership.Waiting each : m.waiting()) {
            if (isDone(each.change(), m.members())) {
                step.act(new LeaderAction.RespondMembers(each.request(), m.members(), named));
            } else if (isScheduled(each.change(), m.members())
                    || m.removal().equals(Optional.of(each))) {
                left.add(each);
            } else {
                String reason =
                        "the membership change was reverted, or a later change replaced it: ";
                reject(step, each.request(), reason + Describe.members(m.members()));
            }
        }
        if (left.size() < m.waiting().size()) step.become(m.with(left));
    }

    /** Whether the local replica's removal is committed, so that another replica has to lead. */
    boolean isLeaving(LeaderStep step) {
        Replication r = step.replication();
        Membership m = r.membership();
        boolean over =
                !m.members().areChanging() && !m.changedBy().index().isAfter(r.commitIndex());
        return over && !m.members().voters().containsKey(step.localReplica());
    }

    /** A removed replica keeps receiving the log until it stops responding. */
    static void forgetRemoved(LeaderStep step) {
        SortedSet<ReplicaId> all = step.members().all();
        for (Progress p : step.replication().progress().values()) {
            boolean member = all.contains(p.replica()) || p.replica().equals(step.localReplica());
            if (member || LeaderQuorum.isResponsive(step, p)) continue;
            step.become(step.replication().without(p.replica()));
        }
    }
}
