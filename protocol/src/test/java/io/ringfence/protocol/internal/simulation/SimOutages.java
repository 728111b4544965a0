package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.partition.ReadinessRules.State;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Checks what a cluster with partitions still does while some of its nodes are out for good. */
final class SimOutages {
    private static final String SERVES = "a partition with a majority serves";
    private static final String READY = "a node whose requests would succeed takes traffic";
    private static final String ZONE = "the loss of one of three zones leaves the table a majority";

    private final SimPartitions cluster;
    private final Simulation table;
    private final SplittableRandom chance;

    SimOutages(SimPartitions cluster) {
        this.cluster = cluster;
        this.table = cluster.table;
        this.chance = table.draws().of("outages of partitions");
    }

    /** As in {@link SimCore}, some nodes heal, while the others keep their faults and get more. */
    void healSome() {
        List<SimNode> outside = some();
        outside.forEach(table.core()::doom);
        cluster.heal(others(outside));
        requireService(outside);
    }

    /** All processes crash, and only some return, with whatever their disks have of the table. */
    void blackout() {
        List<SimNode> outside = some();
        table.nodes().forEach(table::crash);
        cluster.heal(others(outside));
        requireDelivery(requireService(outside));
        requireReadiness(outside);
        table.count(
                hasMajority(table, outside)
                        ? "blackouts with a table"
                        : "blackouts without a table");
    }

    /** Only for a cluster that is at rest. */
    void loseZone() {
        String zone = cluster.zone(cluster.nodes().get(chance.nextInt(cluster.nodes().size())));
        if (zone.isEmpty()) return;
        List<SimNode> outside =
                cluster.nodes().stream().filter(n -> cluster.zone(n).equals(zone)).toList();
        Quorum voters = Quorum.of(table.members().orElseThrow());
        outside.forEach(table::crash);
        Set<ReplicaId> left = new TreeSet<>(others(outside).stream().map(n -> n.id).toList());
        Ledger.check(voters.isMetBy(left), ZONE, "zone " + zone + cluster.summary());
        requireService(outside, any -> true);
        requireReadiness(outside);
        table.count("zones lost");
    }

    /** Some or all nodes outside a majority of one partition. The table often loses its own. */
    private List<SimNode> some() {
        List<Row> rows = cluster.placement().rows();
        List<String> kept = new ArrayList<>();
        if (!rows.isEmpty()) kept.addAll(rows.get(chance.nextInt(rows.size())).nodes());
        List<String> voters =
                kept.stream().filter(SimPartitions.names(table.voters())::contains).toList();
        List<String> spare = voters.isEmpty() ? kept : voters;
        if (kept.size() > 2) kept.remove(spare.get(chance.nextInt(spare.size())));
        boolean all = chance.nextBoolean();
        return table.nodes().stream()
                .filter(n -> !kept.contains(n.id.name()) && (all || chance.nextBoolean()))
                .toList();
    }

    private List<SimNode> others(List<SimNode> outside) {
        return table.nodes().stream().filter(n -> !outside.contains(n)).toList();
    }

    /** A group that has never served may still need all of its members to start. */
    private static boolean hasMajority(Simulation group, List<SimNode> outside) {
        return group.world().ledger().hasVersion()
                && group.disks().mayLoseAll(outside.stream().map(group::beside).toList());
    }

    /** A move that was under way may take a majority away. */
    private List<Integer> requireService(List<SimNode> outside) {
        return requireService(outside, group -> hasMajority(group, idle(outside)));
    }

    /** A node starts no partition until its replica of the table has shown it any rows. */
    private List<SimNode> idle(List<SimNode> outside) {
        return table.nodes().stream()
                .filter(n -> outside.contains(n) || cluster.tableAfter(n.applied).rows().isEmpty())
                .toList();
    }

    /** Returns the partitions that serve. */
    private List<Integer> requireService(List<SimNode> outside, Predicate<Simulation> hasMajority) {
        List<Simulation> all = cluster.partitions();
        List<Long> before = all.stream().map(each -> each.world().ledger().done()).toList();
        List<Integer> serving = new ArrayList<>();
        for (int p = 0; p < all.size(); p++) {
            Simulation group = all.get(p);
            long wanted = before.get(p) + 4;
            cluster.require(
                    SERVES + ", partition " + p + " without " + outside,
                    limitMillis(),
                    () -> group.world().ledger().done() >= wanted || !hasMajority.test(group));
            if (hasMajority.test(group)) serving.add(p);
        }
        table.count("majorities checked", serving.size());
        return serving;
    }

    /** A replica may start only after a read of the table has failed. */
    private long limitMillis() {
        return table.servingMillis() + SimRequests.TIMEOUT_MILLIS;
    }

    /** A receiver that is down holds up only its own messages. */
    private void requireDelivery(List<Integer> serving) {
        for (int from : serving) {
            for (int to : serving) {
                EventId last = cluster.messages.sent(from, to);
                cluster.require(
                        PartitionSimulation.DRAIN + ", from partition " + from + " to " + to,
                        table.catchUpMillis(),
                        () -> !last.isAfter(cluster.messages.received(from, to)));
            }
        }
    }

    private void requireReadiness(List<SimNode> outside) {
        for (SimNode n : others(outside)) {
            if (cluster.nodes().contains(n)) {
                cluster.require(READY + ", " + n, limitMillis(), () -> isReady(n) || !isUseful(n));
            }
        }
    }

    /**
     * Whether the node has replicas, which are all sound, and one of which serves. Readiness goes
     * by the rows, so none may be in a move, whose end the table cannot record without a majority.
     */
    private boolean isUseful(SimNode n) {
        List<Row> rows = cluster.hosting(n).copy().rows();
        List<State> own =
                IntStream.range(0, rows.size())
                        .filter(p -> rows.get(p).nodes().contains(n.id.name()))
                        .mapToObj(p -> lacksOrigin(n, p) ? State.UNFIT : state(n.id.name(), p))
                        .toList();
        boolean moves =
                rows.stream().anyMatch(row -> row.move().isPresent())
                        || !rows.equals(cluster.placement().rows());
        return own.contains(State.READY) && !own.contains(State.UNFIT) && !moves;
    }

    /** After a recovery, a voter is not sound until it has the log of the recovery source. */
    private boolean lacksOrigin(SimNode node, int partition) {
        SimNode n = cluster.partitions().get(partition).beside(node);
        return n.up && GroupRecovery.missingOrigin(n.state).isPresent();
    }

    private boolean isReady(SimNode n) {
        boolean serves = table.leader().isPresent();
        boolean current =
                n.applied >= table.world().ledger().committedEntries() - SimLoad.IN_FLIGHT_MAX;
        return cluster.rules
                .readiness()
                .of(cluster.hosting(n).copy(), n.id.name(), this::state, serves, serves && current)
                .ready();
    }

    private State state(String node, int partition) {
        Simulation group = cluster.partitions().get(partition);
        SimNode n = group.beside(cluster.node(node));
        if (!n.up || !n.state.standing().isVoter()) return State.UNFIT;
        return group.leader().isPresent() && group.isCaughtUp(n) ? State.READY : State.WAITING;
    }
}
