package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.HostingRules;
import io.ringfence.protocol.internal.partition.HostingRules.Evidence;
import io.ringfence.protocol.internal.partition.HostingRules.Held;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.RecoveryRules;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.values.Roster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicas of partitions in one simulated process, from its start to its crash. It carries out
 * {@link HostingRules}, as {@code LocalReplicas} does, by the node's own copy of the table.
 */
final class SimHosting {
    private static final long ROUND_MILLIS = 100;

    private final SimPartitions cluster;
    private final SimNode node;
    private final String name;
    private final SimDuties duties;
    private final List<Held> held = new ArrayList<>();
    private final Map<Integer, Set<ReplicaId>> announced = new HashMap<>();

    private final Map<Integer, Roster> founders = new HashMap<>();

    /** The partitions that wait for a request. */
    private final Set<Integer> busy = new HashSet<>();

    private Placement copy = Placement.EMPTY;
    private boolean registering;

    private SimHosting(SimPartitions cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
        this.name = node.id.name();
        this.duties = new SimDuties(cluster, node, this::seen);
        for (Simulation each : cluster.partitions()) {
            held.add(each.beside(node).journal.isEmpty() ? Held.NOTHING : Held.STORED);
        }
    }

    static SimHosting start(SimPartitions cluster, SimNode node) {
        SimHosting hosting = new SimHosting(cluster, node);
        cluster.table.at(node, cluster.table.chance().nextLong(ROUND_MILLIS), hosting::round);
        return hosting;
    }

    /** The newest table that the process has seen. */
    Placement copy() {
        return copy;
    }

    private void seen(Optional<Placement> table) {
        copy = table.filter(other -> other.revision() > copy.revision()).orElse(copy);
    }

    private void round() {
        cluster.table.at(node, ROUND_MILLIS, this::round);
        seen(Optional.of(cluster.tableAfter(node.applied)));
        if (!cluster.table.process(node).isMember()) return;
        register();
        if (copy.rows().isEmpty()) return;
        for (int p = 0; p < held.size() && node.up; p++) {
            Row row = copy.rows().get(p);
            if (!busy.contains(p)) step(p, row, Optional.empty());
            announce(p, row);
        }
        if (node.up) duties.perform(copy);
    }

    private void register() {
        boolean added =
                node.state
                        .founding()
                        .filter(
                                group ->
                                        node.state
                                                .log()
                                                .memberHistory()
                                                .members(group)
                                                .all()
                                                .contains(node.id))
                        .isPresent();
        if (registering || !added || copy.knows(name, cluster.zone(node), cluster.layout)) return;
        registering = true;
        cluster.requests.submit(
                node,
                new PlacementChange.Register(name, cluster.zone(node), cluster.layout),
                table -> {
                    seen(table);
                    registering = false;
                });
    }

    private void step(int p, Row row, Optional<Evidence> evidence) {
        if (held.get(p) == Held.FOUNDER && RecoveryRules.isOutdated(founders.get(p), row)) {
            held.set(p, Held.JOINER);
        }
        switch (cluster.rules.hosting().next(row, name, held.get(p), evidence)) {
            case NONE -> recover(p);
            case CONFIRM -> confirm(p);
            case START_JOINER -> run(p, row, Held.JOINER);
            case START_FOUNDER -> run(p, row, Held.FOUNDER);
            case STOP -> stop(p, Held.STORED);
            case RETIRE -> stop(p, Held.RETIRED);
            case DELETE -> delete(p);
        }
    }

    private void recover(int p) {
        SimNode replica = partition(p).beside(node);
        if (!replica.up || !replica.state.isRecoverySource()) return;
        Optional<PlacementChange> change =
                RecoveryRules.rowChange(copy, p, name, cluster.reachableFrom(node));
        if (change.isEmpty()) return;
        busy.add(p);
        cluster.requests.submit(
                node,
                change.get(),
                table -> {
                    seen(table);
                    busy.remove(p);
                });
    }

    private void confirm(int p) {
        busy.add(p);
        cluster.requests.readTable(node, read -> confirm(p, read));
    }

    private void confirm(int p, Optional<Placement> read) {
        seen(read);
        Row row = read.orElse(copy).rows().get(p);
        Consumer<Optional<NamedMembers>> next =
                said -> {
                    busy.remove(p);
                    step(
                            p,
                            row,
                            Optional.of(
                                    new Evidence(
                                            read.isPresent(), said.map(NamedMembers::members))));
                };
        if (read.isEmpty() || row.involves(name)) next.accept(Optional.empty());
        else cluster.requests.readMembers(node, partition(p), next);
    }

    private Simulation partition(int p) {
        return cluster.partitions().get(p);
    }

    private void run(int p, Row row, Held as) {
        Simulation group = partition(p);
        SimNode replica = group.beside(node);
        held.set(p, as);
        replica.joins = as == Held.JOINER;
        replica.placed = placed(row);
        if (!replica.joins) {
            founders.put(p, Roster.of("g", row.nodes().toArray(String[]::new)));
            group.world().rules().configure(founders.get(p));
        }
        group.startReplica(replica);
        SimCourier.start(cluster, p, node);
        group.settle();
    }

    private static Set<ReplicaId> placed(Row row) {
        return Stream.concat(row.nodes().stream(), row.move().map(Row.Move::to).stream())
                .map(ReplicaId::of)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void announce(int p, Row row) {
        Simulation group = partition(p);
        SimNode replica = group.beside(node);
        if (!replica.up) return;
        replica.placed = placed(row);
        Set<ReplicaId> peers = group.process(replica).peers();
        if (peers.equals(announced.put(p, peers))) return;
        group.process(replica).onPeersChanged();
        group.settle();
    }

    private void stop(int p, Held as) {
        held.set(p, as);
        partition(p).stopReplica(partition(p).beside(node));
    }

    private void delete(int p) {
        Simulation group = partition(p);
        SimNode replica = group.beside(node);
        group.world().ledger().onDeleted(replica.state);
        group.eraseReplica(replica);
        replica.shelved = null;
        held.set(p, Held.NOTHING);
        group.count("replicas deleted");
    }
}
