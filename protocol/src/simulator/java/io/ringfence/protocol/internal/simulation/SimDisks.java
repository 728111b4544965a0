package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.leader.Membership;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides which simulated disks may be lost, and which can be a recovery source. */
final class SimDisks {
    private final SimTurns turns;
    private final SimCluster world;
    private final List<SimNode> nodes;

    SimDisks(SimTurns turns) {
        this.turns = turns;
        this.world = turns.world();
        this.nodes = turns.nodes();
    }

    /** The nodes that an operator could choose as the recovery source. */
    List<SimNode> sound() {
        List<SimNode> sound = new ArrayList<>();
        for (SimNode n : nodes) {
            ReplicaState s = n.state;
            boolean right = !world.ledger().divergence().isTainted(n);
            if (isVoter(n) && right && !s.log().isEmpty()) sound.add(n);
        }
        return sound;
    }

    /**
     * Whether all groups tolerate losing this disk: the remaining voters must form a quorum.
     *
     * @param wipedBefore whether a disk was already lost before bootstrap
     */
    boolean mayLose(SimNode n, boolean wipedBefore) {
        for (SimTurns group : turns.groups()) {
            SimNode replica = group.beside(n);
            if (group != turns && replica.journal.isEmpty()) continue;
            if (!new SimDisks(group).mayLoseReplica(replica, wipedBefore)) return false;
        }
        return true;
    }

    private boolean mayLoseReplica(SimNode n, boolean wipedBefore) {
        if (world.ledger().isFounded()) return mayLoseAll(List.of(n));
        if (wipedBefore || hasJoiners()) return false;
        return nodes.stream().noneMatch(o -> o != n && o.starts > 1 && o.journal.isEmpty());
    }

    /** Whether the other voters of a bootstrapped group form a quorum without these nodes. */
    boolean mayLoseAll(List<SimNode> lost) {
        if (hasDisasterRecovery() && !originIsSpread()) return false;
        if (hasJoiners()) return mayLoseWithMemberChanges(lost);
        Term newest = newestFounding();
        int voters = 0;
        for (SimNode other : nodes) {
            if (!lost.contains(other) && foundingTerm(other).equals(newest) && isVoter(other)) {
                voters++;
            }
        }
        return voters >= world.rules().roster().quorum();
    }

    private boolean hasJoiners() {
        return nodes.size() > world.rules().roster().voters().size();
    }

    /** With membership changes, a quorum must remain in every membership that may take effect. */
    private boolean mayLoseWithMemberChanges(List<SimNode> lost) {
        List<Members> all = new ArrayList<>();
        for (SimNode each : nodes) {
            ReplicaState s = each.state;
            if (s.founding().isEmpty()) continue;
            all.add(s.log().memberHistory().members(s.founding().get()));
            all.add(world.ledger().members(s.founding().get()));
            if (each.leader.replication().isEmpty()) continue;
            Membership m = each.leader.replication().get().membership();
            // The replicas that confirmed an imminent change are needed to complete it.
            if (m.asked().isPresent()) return false;
            all.add(m.members());
        }
        List<Packet> sent = new ArrayList<>(world.links().inFlight());
        sent.addAll(world.links().kept());
        for (Packet p : sent) {
            if (!(p.message() instanceof Message.Append m)) continue;
            for (Entry entry : m.entries()) {
                if (entry.content() instanceof Content.MembersChanged c) all.add(c.members());
            }
        }
        return all.stream()
                .distinct()
                .allMatch(members -> isMet(members, lost) && isMet(promoted(members), lost));
    }

    /** Learners that have checked their disks may be promoted at any moment. */
    private Members promoted(Members members) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>(members.voters());
        for (var learner : members.learners().entrySet()) {
            SimNode node = world.node(learner.getKey());
            if (!learner.getValue().votes() || !node.volatileState.isDiskChecked()) continue;
            for (ReplicaId leaves : learner.getValue().inPlaceOf().stream().toList()) {
                voters.remove(leaves);
            }
            voters.put(node.id, node.state.standing().incarnation());
        }
        return new Members(voters, members.voters(), new TreeMap<>());
    }

    private boolean isMet(Members members, List<SimNode> lost) {
        Set<ReplicaId> sound = new TreeSet<>();
        Term newest = newestFounding();
        for (SimNode other : nodes) {
            // The replica may have accepted only a bootstrap that was abandoned.
            if (!foundingTerm(other).equals(newest)) continue;
            Standing standing = other.state.standing();
            Optional<Incarnation> voter = members.voter(other.id);
            boolean counts = voter.equals(Optional.of(standing.incarnation()));
            if (!lost.contains(other) && isVoter(other) && counts) sound.add(other.id);
        }
        return Quorum.of(members).isMetBy(sound);
    }

    /**
     * Whether the removed disk may be put back. Not if it has entries of an abandoned bootstrap: a
     * log of another group is left to the operator (V14).
     */
    boolean mayReturn(SimNode n) {
        if (n.shelved == null || !world.ledger().isFounded()) return false;
        ReplicaState old = n.recovered(n.shelved.journal());
        return old.log().isEmpty() || foundingTerm(old).equals(newestFounding());
    }

    /**
     * A disk that was put back does not count until it is rebuilt, because any log, committed or
     * not, may list its successor.
     */
    private static boolean isVoter(SimNode n) {
        return n.state.standing().isVoter() && !n.corrupt && !n.returned;
    }

    private Term newestFounding() {
        Term newest = Term.ZERO;
        for (SimNode each : nodes) newest = newest.max(foundingTerm(each));
        return newest;
    }

    private static Term foundingTerm(SimNode n) {
        return foundingTerm(n.state);
    }

    private static Term foundingTerm(ReplicaState s) {
        return s.founding().map(Founding::term).orElse(Term.ZERO);
    }

    private boolean hasDisasterRecovery() {
        if (world.ledger().recoveries() > 0) return true;
        return nodes.stream().anyMatch(n -> n.state.isRecoverySource());
    }

    /** Whether a quorum has the recovery source's log. Until then no disk may be lost. */
    private boolean originIsSpread() {
        int holders = 0;
        for (SimNode n : nodes) {
            ReplicaState s = n.state;
            boolean holds =
                    s.founding().filter(Founding::isAnew).isPresent()
                            && s.log().lastId().compareTo(s.founding().get().origin()) >= 0;
            if (holds && isVoter(n)) holders++;
        }
        return holders >= world.rules().roster().quorum();
    }
}
