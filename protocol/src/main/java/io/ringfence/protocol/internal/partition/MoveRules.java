package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What a leader does so that its group and the placement table agree. */
public final class MoveRules {
    private MoveRules() {}

    /**
     * The report that the table lacks, if any.
     *
     * @param committed the members as of the leader's commit index
     */
    public static Optional<PlacementChange> report(
            int partition, Row row, Members committed, long epoch, long commitIndex) {
        List<String> voters = names(committed.voters().keySet());
        if (committed.areChanging() || (row.bootstrapped() && row.hasVoters(voters))) {
            return Optional.empty();
        }
        return Optional.of(new PlacementChange.Report(partition, voters, epoch, commitIndex));
    }

    /**
     * The membership change that starts the row's move, or that cleans up after a withdrawn one.
     */
    public static Optional<MemberChange> change(Placement table, Row row, Members latest) {
        if (latest.areChanging() || !row.hasVoters(names(latest.voters().keySet()))) {
            return Optional.empty();
        }
        SortedSet<ReplicaId> strays = new TreeSet<>(latest.learners().keySet());
        strays.removeIf(learner -> row.involves(learner.name()));
        if (!strays.isEmpty()) return Optional.of(new MemberChange.Remove(strays));
        return row.move()
                .flatMap(
                        move ->
                                table.grows(row)
                                        ? addition(latest, move.to())
                                        : replacement(latest, move.from(), move.to()));
    }

    private static Optional<MemberChange> addition(Members members, String to) {
        Members.Aim aim = members.learners().get(ReplicaId.of(to));
        if (Members.Aim.TO_VOTE.equals(aim)) return Optional.empty();
        return Optional.of(aim == null ? MemberChange.add(to) : MemberChange.promote(to));
    }

    private static Optional<MemberChange> replacement(Members members, String from, String to) {
        Members.Aim aim = members.learners().get(ReplicaId.of(to));
        if (Members.Aim.toReplace(ReplicaId.of(from)).equals(aim)) return Optional.empty();
        return Optional.of(MemberChange.replace(from, to));
    }

    /** The node that should lead: the first of the row that is steady, and keeps its replica. */
    public static Optional<String> leader(Placement table, Row row, Set<String> steady) {
        return row.nodes().stream()
                .filter(node -> steady.contains(node) && keeps(table, row, node))
                .findFirst();
    }

    /** Whether the node has a voting replica of the row, which is not about to leave it. */
    public static boolean keeps(Placement table, Row row, String node) {
        return row.nodes().contains(node)
                && !table.isDraining(node)
                && table.planned(row).contains(node);
    }

    /** Removes a node from the table that has left the table's group. */
    public static Optional<PlacementChange> forgotten(Placement table, Members members) {
        return table.nodes().keySet().stream()
                .filter(
                        node ->
                                !members.all().contains(ReplicaId.of(node))
                                        && table.replicasOn(node) == 0)
                .findFirst()
                .map(PlacementChange.Forget::new);
    }

    static List<String> names(Collection<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::name).toList();
    }
}
