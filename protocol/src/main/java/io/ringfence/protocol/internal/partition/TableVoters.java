package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the voters of the placement table at three or five, and spread over the zones (ADR 0070). A
 * voter that is down keeps its vote, so failures change nothing. Mutation tests override {@link
 * #wanted}, which only this package can do.
 */
public class TableVoters {
    public static final TableVoters ALL = new TableVoters();

    private static final int FEW = 3;
    private static final int MANY = 5;

    TableVoters() {}

    /**
     * The next change of the table's own group. It promotes before it demotes, and removes nobody.
     *
     * @param up the nodes that are reachable
     * @param promoted the voters that the last change has added, perhaps for an operator
     */
    public final Optional<MemberChange> change(
            Placement table, Members members, Set<String> up, Set<ReplicaId> promoted) {
        List<String> voters = MoveRules.names(members.voters().keySet());
        List<String> learners =
                MoveRules.names(members.learners().keySet()).stream().filter(up::contains).toList();
        boolean promoting =
                learners.stream().anyMatch(n -> members.learners().get(ReplicaId.of(n)).votes());
        if (table.rows().isEmpty() || members.areChanging() || promoting) return Optional.empty();
        Comparator<String> preferred =
                Comparator.<String, Boolean>comparing(node -> !up.contains(node))
                        .thenComparing(node -> !promoted.contains(ReplicaId.of(node)));
        List<String> wanted =
                wanted(
                        table,
                        voters.stream().sorted(preferred).toList(),
                        learners.stream().filter(table.hosts()::contains).toList());
        String[] lacking = wanted.stream().filter(learners::contains).toArray(String[]::new);
        if (lacking.length > 0) return Optional.of(MemberChange.promote(lacking));
        return voters.stream()
                .filter(node -> !wanted.contains(node))
                .max(preferred)
                .map(node -> new MemberChange.Demote(ReplicaId.of(node)));
    }

    /** Five, unless only three would survive the loss of any one zone. */
    List<String> wanted(Placement table, List<String> voters, List<String> learners) {
        List<String> order =
                byZones(
                        table,
                        Stream.concat(voters.stream(), learners.stream())
                                .filter(node -> !table.isDraining(node))
                                .toList());
        if (order.size() < FEW) {
            return Stream.concat(order.stream(), voters.stream())
                    .distinct()
                    .limit(Math.min(FEW, voters.size()))
                    .toList();
        }
        List<String> few = order.subList(0, FEW);
        if (order.size() < MANY) return few;
        List<String> many = order.subList(0, MANY);
        return table.survivesAnyZone(few) && !table.survivesAnyZone(many) ? few : many;
    }

    /** The first node of each zone, then the second of each, and so on. */
    private static List<String> byZones(Placement table, List<String> nodes) {
        List<String> order = new ArrayList<>(nodes);
        order.sort(
                Comparator.comparingLong(
                        node -> table.inZoneOf(node, nodes.subList(0, nodes.indexOf(node) + 1))));
        return order;
    }
}
