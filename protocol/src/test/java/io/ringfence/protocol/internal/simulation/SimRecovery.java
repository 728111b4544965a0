package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.partition.RecoveryChoice;
import io.ringfence.protocol.internal.partition.RecoveryRules;
import io.ringfence.protocol.internal.partition.ReplicaFinding;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Two nodes with partitions lose their disks. The operator stops all nodes, and recovers each group
 * as {@link RecoveryChoice} says. {@link SimCourier} accepts the gaps.
 */
final class SimRecovery {
    private static final int BEHIND_MILLIS_MAX = 2_000;

    private final SimPartitions cluster;
    private final Simulation table;
    private final SplittableRandom chance;

    SimRecovery(SimPartitions cluster) {
        this.cluster = cluster;
        this.table = cluster.table;
        this.chance = table.draws().of("recovery");
    }

    /** The survivor of one partition has missed its last entries. */
    void strike() {
        List<Row> rows = cluster.placement().rows();
        if (rows.isEmpty()) return;
        List<SimNode> row =
                new ArrayList<>(
                        rows.get(chance.nextInt(rows.size())).nodes().stream()
                                .map(cluster::node)
                                .toList());
        SimNode survivor = row.remove(chance.nextInt(row.size()));
        table.crash(survivor);
        table.pass(chance.nextInt(BEHIND_MILLIS_MAX));
        if (row.isEmpty() || !cluster.groups().stream().allMatch(group -> survives(group, row))) {
            return;
        }
        cluster.groups().forEach(SimDisaster::stopAll);
        for (SimNode n : row) {
            table.erase(n);
            table.join(n);
        }
        for (SimNode n : table.nodes()) if (n.host.full) table.free(n);
        cluster.groups().forEach(this::recover);
        table.nodes().forEach(table::start);
    }

    /** Other damage at the same time would take the operator's judgement. */
    private static boolean survives(Simulation group, List<SimNode> lost) {
        Ledger ledger = group.world().ledger();
        return ledger.committedEntries() > 0
                && group.nodes().stream()
                        .noneMatch(n -> n.corrupt || n.returned || ledger.divergence().isTainted(n))
                && choice(group, SimPartitions.names(lost)).best().isPresent();
    }

    private static RecoveryChoice choice(Simulation group, List<String> lost) {
        return RecoveryChoice.of(
                group.nodes().stream()
                        .filter(n -> !n.journal.isEmpty() && !lost.contains(n.id.name()))
                        .map(n -> ReplicaFinding.of(n.recovered(), Optional.empty()))
                        .toList(),
                false);
    }

    private void recover(Simulation group) {
        RecoveryChoice choice = choice(group, List.of());
        for (SimNode n : group.nodes()) {
            switch (choice.stepOf(n.id.name())) {
                case NONE -> {}
                case EMPTY -> empty(group, n, choice);
                case CONTINUE -> continueFrom(group, n, choice);
            }
            n.shelved = null;
        }
    }

    private void empty(Simulation group, SimNode n, RecoveryChoice choice) {
        group.eraseReplica(n);
        if (group == table) write(n, RecoveryRules.awaitTable("g", choice, nonce(n)));
    }

    private void continueFrom(Simulation group, SimNode n, RecoveryChoice choice) {
        group.count(group == table ? "tables recovered" : "partitions recovered");
        if (group == table) {
            write(n, RecoveryRules.continueTable("g", n.state, choice, nonce(n), 0));
        } else {
            group.world().lifecycle().makeRecoverySource(n);
        }
    }

    private static String nonce(SimNode n) {
        return n.id + "a" + n.starts;
    }

    private void write(SimNode n, List<Event> events) {
        events.forEach(event -> table.world().replicas().write(n, event));
    }
}
