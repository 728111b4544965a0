package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.partition.MessageCut;
import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.Planner;
import io.ringfence.protocol.internal.partition.Row;
import io.ringfence.protocol.internal.simulation.SimMessageMachine.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The simulation run with partitions for one seed. It has the phases of a {@link Simulation}:
 *
 * <ol>
 *   <li>The features of the groups inject their faults in turn, while an operator adds and drains
 *       nodes, and may have to recover the cluster.
 *   <li>Some nodes heal, and each partition that has a majority among them has to serve.
 *   <li>Everything heals. All messages have to drain, and the placement has to come to rest.
 *   <li>Single faults hit the healed cluster, and then one of its groups.
 * </ol>
 */
final class PartitionSimulation {
    static final String DRAIN = "accepted messages drain";
    private static final String CONSISTENT = "the partitions agree on their messages";
    private static final String REST = "a healed cluster comes to rest";

    private static final long REST_MILLIS = 180_000;

    /** Parked messages are retried at least this often. */
    private static final long PARKED_MILLIS = 32_000;

    private static final long REQUEST_MILLIS = 500;

    private final SimChance draws;
    private final SimPartitions cluster;
    private final Simulation table;
    private final SimOperator operator;
    private final SimOutages outages;
    private final SplittableRandom chance;

    PartitionSimulation(PartitionMutant rules, SimChance draws, SimPartitions.Size size) {
        this.draws = draws;
        this.cluster = new SimPartitions(rules, draws, size);
        this.table = cluster.table;
        this.operator = new SimOperator(cluster);
        this.outages = new SimOutages(cluster);
        this.chance = draws.of("partitions");
    }

    long millis() {
        return table.time().millis();
    }

    /** Returns how often each counted event occurred. */
    SortedMap<String, Long> run() {
        List<Simulation> groups = cluster.groups();
        table.time().pass(1);
        groups.forEach(Simulation::beforeStart);
        if (draws.has("calm start", 70)) startCalmly();
        else table.nodes().forEach(table::start);
        injectFaults(groups);
        if (groups.stream().allMatch(Simulation::endFaults)) {
            if (draws.has("blackout after faults", 40)) outages.blackout();
            else outages.healSome();
            rest();
            scenarios(groups);
        }
        SortedMap<String, Long> counts = cluster.messages.counts();
        for (Simulation group : groups) {
            group.end().forEach((event, times) -> counts.merge(event, times, Long::sum));
        }
        return counts;
    }

    /** Just after the bootstrap, a node's disk has the least of the table. */
    private void startCalmly() {
        SimNetwork.Weather weather = table.network().weather();
        cluster.groups().forEach(group -> group.setFaulty(false));
        cluster.heal(table.nodes());
        cluster.require(
                "all partitions bootstrap",
                REST_MILLIS,
                () -> cluster.partitions().stream().allMatch(each -> each.leader().isPresent()));
        if (draws.has("early blackout", 30)) {
            table.pass(chance.nextInt(200));
            outages.blackout();
            cluster.heal(table.nodes());
        }
        table.network().set(weather);
        cluster.groups().forEach(group -> group.setFaulty(true));
    }

    private void injectFaults(List<Simulation> groups) {
        int steps = 2 * table.faultySteps();
        boolean recovers = draws.has("two lost disks", 30);
        for (int step = 0; step < steps; step++) {
            groups.get(step % groups.size()).faultyStep();
            operator.onFaultyStep();
            cluster.rollout.onFaultyStep();
            if (recovers && step == steps / 2) new SimRecovery(cluster).strike();
        }
        cluster.rollout.finish();
    }

    private void scenarios(List<Simulation> groups) {
        if (draws.has("lost zone", 50)) then(outages::loseZone);
        if (draws.has("stale table", 20)) then(this::wipeFirstNode);
        if (draws.has("full of messages", 20)) fillHeaps();
        if (draws.has("freeze", 25)) then(this::freeze);
        if (cluster.rollout.isActive() && draws.has("stalled rollout", 40)) stallRollout();
        if (draws.has("dead node drained", 20)) then(this::drainDeadNode);
        if (draws.has("late recovery", 25)) then(new SimRecovery(cluster)::strike);
        // These scenarios have time limits, in which nothing else moves a leader.
        Simulation group = groups.get(chance.nextInt(groups.size()));
        if (!group.draws().has("clients", 100)) return;
        cluster.places = false;
        group.converge("progress after the heal");
        group.afterHealing();
    }

    private void then(Runnable scenario) {
        cluster.traffic = Traffic.ANY;
        table.pass(REQUEST_MILLIS);
        scenario.run();
        rest();
    }

    /** The heaps are full of the messages that a backup has held up. */
    private void fillHeaps() {
        cluster.traffic = Traffic.NOT_GROWING;
        repeat(
                REST,
                () -> operator.submit(new PlacementChange.Pause()),
                () -> cluster.placement().pause() != 0);
        table.pass(SimRequests.TIMEOUT_MILLIS);
        table.nodes().forEach(n -> table.heap(n, HeapLevel.FULL));
        table.pass(SimRequests.TIMEOUT_MILLIS);
        repeat(
                REST,
                () -> operator.submit(new PlacementChange.Resume(cluster.placement().pause())),
                () -> cluster.placement().pause() == 0);
        requireDrain(DRAIN + ", in full heaps");
        table.count("full heaps drained");
        rest();
    }

    /** Clients go on, and a leader crashes, while the messages drain. */
    private void freeze() {
        repeat(
                REST,
                () -> partitions().forEach(p -> operator.acknowledge(p, Freeze.START)),
                () -> partitions().allMatch(p -> cluster.effects(p).isFrozen()));
        cluster.partitions().get(0).leader().map(table::beside).ifPresent(table::crash);
        table.pass(table.servingMillis());
        cluster.heal(table.nodes());
        requireDrain(DRAIN + ", in a frozen group");
        table.count("frozen groups drained");
        repeat(
                REST,
                () ->
                        partitions()
                                .forEach(
                                        p ->
                                                operator.acknowledge(
                                                        p, Freeze.end(cluster.messages.last(p)))),
                () -> partitions().noneMatch(p -> cluster.effects(p).isFrozen()));
    }

    /** One key waits. All other messages drain, also after its leader's node is lost for good. */
    private void stallRollout() {
        cluster.rollout.stall();
        cluster.traffic = Traffic.ANY;
        table.pass(2 * REQUEST_MILLIS);
        cluster.traffic = Traffic.NONE;
        partitions()
                .filter(p -> !cluster.effects(p).outbox(Envelope.HELD).isEmpty())
                .mapToObj(cluster.partitions()::get)
                .findFirst()
                .flatMap(Simulation::leader)
                .map(table::beside)
                .ifPresent(this::drainDead);
        cluster.require(
                MessageLedger.OTHER_KEYS,
                table.catchUpMillis(),
                () -> partitions().allMatch(p -> cluster.effects(p).messageBytes() == 0));
        table.count("rollouts stalled");
        cluster.rollout.finish();
        rest();
    }

    /** An initial node loses its disk, and is cut off once it has the first rows again. */
    private void wipeFirstNode() {
        SimNode n = cluster.nodes().get(0);
        if (!table.disks().mayLose(n, true)) return;
        table.crash(n);
        table.erase(n);
        table.join(n);
        table.start(n);
        long end = millis() + table.catchUpMillis();
        while (cluster.tableAfter(n.applied).rows().isEmpty() && table.time().step(end)) {}
        for (SimNode other : table.nodes()) if (other != n) table.cut(other, n);
        table.pass(2 * SimRequests.TIMEOUT_MILLIS);
        table.count("nodes wiped");
    }

    private void drainDeadNode() {
        drainDead(cluster.nodes().get(chance.nextInt(cluster.nodes().size())));
    }

    private void drainDead(SimNode dead) {
        table.crash(dead);
        repeat(
                "a dead node can be drained",
                () -> operator.drain(dead.id.name(), true),
                () -> cluster.placement().replicasOn(dead.id.name()) == 0);
        table.count("dead nodes drained");
    }

    /** An operator repeats a request until the condition holds. */
    private void repeat(String property, Runnable request, BooleanSupplier condition) {
        for (long left = REST_MILLIS;
                left > 0 && !condition.getAsBoolean();
                left -= REQUEST_MILLIS) {
            request.run();
            table.pass(REQUEST_MILLIS);
        }
        Ledger.check(condition.getAsBoolean(), property, unrest().orElse("") + cluster.summary());
    }

    /** No new messages are sent meanwhile, so a gap has to show without them. */
    private void rest() {
        cluster.heal(table.nodes());
        cluster.traffic = Traffic.NONE;
        cluster.corrected = true;
        repeat(REST, operator::complete, () -> unrest().isEmpty());
        requireDrain(DRAIN);
        if (table.await(table.servingMillis(), () -> conflicts().isEmpty())) return;
        throw new PropertyViolation(CONSISTENT, conflicts() + cluster.summary());
    }

    private IntStream partitions() {
        return IntStream.range(0, cluster.partitions().size());
    }

    /** A backlog may take any time, but it has to move. Every chain of messages has an end. */
    private void requireDrain(String property) {
        while (partitions().anyMatch(p -> !cluster.effects(p).outboxes().isEmpty())) {
            boolean parked =
                    partitions()
                            .anyMatch(p -> !cluster.effects(p).outbox(Envelope.PARKED).isEmpty());
            List<SortedMap<String, OutboxQueue>> before = waiting();
            cluster.require(
                    property,
                    table.servingMillis() + (parked ? PARKED_MILLIS : 0),
                    () -> !waiting().equals(before));
        }
    }

    private List<SortedMap<String, OutboxQueue>> waiting() {
        return partitions().mapToObj(p -> cluster.effects(p).outboxes()).toList();
    }

    private List<String> conflicts() {
        int count = cluster.partitions().size();
        List<MessageCut> cuts =
                partitions().mapToObj(p -> MessageCut.of(cluster.effects(p), count)).toList();
        List<String> conflicts = new ArrayList<>(MessageCut.conflicts(cuts));
        partitions()
                .filter(p -> !cluster.messages.isDrained(p))
                .forEach(p -> conflicts.add("partition " + p + " misses a message"));
        return conflicts;
    }

    /** What keeps the placement from being at rest. */
    private Optional<String> unrest() {
        Placement placement = cluster.placement();
        Set<String> all = new TreeSet<>(SimPartitions.names(cluster.nodes()));
        if (!all.equals(new TreeSet<>(placement.hosts()))) {
            return Optional.of("not all nodes are hosts");
        }
        if (!table.isHealthy()) return Optional.of("the table is not healthy");
        for (int p = 0; p < placement.rows().size(); p++) {
            Optional<String> why = unrest(placement, p);
            if (why.isPresent()) return Optional.of("partition " + p + " " + why.get());
        }
        SimNode leader = table.leader().orElseThrow();
        Optional<MemberChange> change =
                SimDuties.tableChange(cluster, leader, placement, table.members().orElseThrow());
        if (change.isPresent()) return Optional.of("the table needs " + change.get());
        Planner planner = new Planner(placement, all, new TreeSet<>(), (node, p) -> true);
        return planner.next().map(next -> "the planner has " + next);
    }

    private Optional<String> unrest(Placement placement, int p) {
        Row row = placement.rows().get(p);
        Simulation group = cluster.partitions().get(p);
        List<String> nodes = row.nodes().stream().sorted().toList();
        if (row.move().isPresent() || nodes.size() != 3) {
            return Optional.of("has to move or to grow");
        }
        if (!group.isHealthy()) return Optional.of("is not healthy");
        List<String> members =
                group.members().orElseThrow().all().stream().map(ReplicaId::name).toList();
        if (!members.equals(nodes)) return Optional.of("has other members than its row");
        List<SimNode> holders = group.nodes().stream().filter(n -> !n.journal.isEmpty()).toList();
        if (!SimPartitions.names(holders).equals(nodes)) {
            return Optional.of("has data on other nodes than its row");
        }
        boolean led = group.leader().orElseThrow().id.name().equals(row.nodes().get(0));
        return led ? Optional.empty() : Optional.of("is not led by its first node");
    }
}
