package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.partition.MoveRules;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.Planner;
import io.ringfence.protocol.internal.partition.Row;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * What one simulated process does for the placement, as {@code LeaderDuties} and {@code
 * PlannerActor} do. Any node may plan, as two singletons may.
 */
final class SimDuties {
    private static final int ROUNDS_PER_PLAN = 2;
    private static final int ROUNDS_PER_TRANSFER = 5;

    private final SimPartitions cluster;
    private final SimNode node;
    private final Consumer<Optional<Placement>> seen;
    private final SplittableRandom chance;

    /** The groups that wait for a request. */
    private final Set<Simulation> busy = new HashSet<>();

    SimDuties(SimPartitions cluster, SimNode node, Consumer<Optional<Placement>> seen) {
        this.cluster = cluster;
        this.node = node;
        this.seen = seen;
        this.chance = cluster.table.chance();
    }

    void perform(Placement table) {
        if (!cluster.places) return;
        if (leads(cluster.table)) forTable(table);
        for (int p = 0; p < table.rows().size(); p++) {
            if (leads(cluster.partitions().get(p))) forPartition(table, p);
        }
        if (chance.nextInt(ROUNDS_PER_PLAN * cluster.nodes().size()) == 0) plan(table);
    }

    private boolean leads(Simulation group) {
        return group.beside(node).serves() && !busy.contains(group);
    }

    /** The change that the table's own members lack, according to its leader. */
    static Optional<MemberChange> tableChange(
            SimPartitions cluster, SimNode leader, Placement table, Members members) {
        Set<ReplicaId> promoted =
                leader.state
                        .founding()
                        .map(leader.state.log().memberHistory()::promoted)
                        .orElseGet(TreeSet::new);
        return cluster.rules
                .voters()
                .change(table, members, cluster.reachableFrom(leader), promoted);
    }

    private void forTable(Placement table) {
        if (tableChange(cluster, node, table, latest(node)).isPresent()) {
            change(cluster.table, (now, members) -> tableChange(cluster, node, now, members));
        } else if (cluster.tableAfter(node.state.commitIndex().value()).revision()
                < table.revision()) {
            // A replica stores its commit index only with the next entry.
            submit(cluster.table, new PlacementChange.Read());
        }
    }

    private void submit(Simulation group, PlacementChange change) {
        busy.add(group);
        cluster.requests.submit(node, change, seen.andThen(any -> busy.remove(group)));
    }

    private static Members latest(SimNode leader) {
        return leader.leader.replication().orElseThrow().membership().members();
    }

    private void forPartition(Placement table, int p) {
        Simulation group = cluster.partitions().get(p);
        SimNode leader = group.beside(node);
        Row row = table.rows().get(p);
        long commit = leader.leader.replication().orElseThrow().commitIndex().value();
        Members committed = group.world().ledger().membersAfter(commit).members();
        Optional<PlacementChange> report =
                MoveRules.report(p, row, committed, leader.leader.term().value(), commit);
        if (report.isPresent()) {
            submit(group, report.get());
        } else if (MoveRules.change(table, row, latest(leader)).isPresent()) {
            change(group, (now, members) -> MoveRules.change(now, now.rows().get(p), members));
        } else if (chance.nextInt(ROUNDS_PER_TRANSFER) == 0) {
            transfer(group, table, row);
        }
    }

    private void transfer(Simulation group, Placement table, Row row) {
        Set<String> steady = cluster.reachableFrom(node);
        steady.removeIf(
                name ->
                        !name.equals(node.id.name())
                                && !group.isCaughtUp(group.beside(cluster.node(name))));
        Optional<ReplicaId> to =
                MoveRules.leader(table, row, steady)
                        .map(ReplicaId::of)
                        .filter(id -> !id.equals(node.id));
        if (to.isEmpty()) return;
        group.process(group.beside(node)).move(to);
        group.count("leaders moved");
        group.settle();
    }

    /** Decides again on linearizable reads. */
    private void change(
            Simulation group, BiFunction<Placement, Members, Optional<MemberChange>> rule) {
        busy.add(group);
        cluster.requests.readMembers(
                node,
                group,
                said ->
                        cluster.requests.readTable(
                                node, seen.andThen(read -> change(group, rule, said, read))));
    }

    private void change(
            Simulation group,
            BiFunction<Placement, Members, Optional<MemberChange>> rule,
            Optional<NamedMembers> said,
            Optional<Placement> read) {
        Optional<MemberChange> change =
                said.flatMap(named -> read.flatMap(now -> rule.apply(now, named.members())));
        if (change.isEmpty()) {
            busy.remove(group);
            return;
        }
        group.count(change.get().getClass().getSimpleName());
        Optional<EntryId> ifAt = said.map(NamedMembers::at);
        cluster.requests.call(
                node,
                group,
                request -> new MembershipMessage.ChangeMembers(request, change.get(), ifAt),
                any -> busy.remove(group));
    }

    private void plan(Placement table) {
        Set<String> up = cluster.reachableFrom(node);
        Set<String> lost = new TreeSet<>(table.nodes().keySet());
        lost.removeIf(name -> up.contains(name) || chance.nextInt(4) > 0);
        Optional<PlacementChange> next =
                new Planner(
                                table,
                                up,
                                lost,
                                (name, p) -> cluster.node(name).host.heap == HeapLevel.ROOM)
                        .next();
        if (next.isEmpty()) return;
        cluster.table.count(next.get().getClass().getSimpleName());
        cluster.requests.submit(node, next.get(), seen);
    }
}
