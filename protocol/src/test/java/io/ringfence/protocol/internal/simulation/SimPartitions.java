package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.partition.Layout;
import io.ringfence.protocol.internal.partition.PartitionMutant;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster with partitions. The placement table and each partition is a {@link
 * Simulation} with all of its features, and they share their nodes. Nodes are named here by their
 * replicas of the table, which run whenever their processes do.
 */
final class SimPartitions {
    /** The zone of each node, repeated for further nodes. */
    private static final String ZONES = "aabcbc";

    /**
     * The size of a cluster.
     *
     * @param nodes the initial nodes, and those that an operator adds
     */
    record Size(int initial, int nodes, int partitions) {
        static Size drawn(SimChance draws) {
            SplittableRandom chance = draws.of("size");
            int several = draws.has("four initial nodes", 50) ? 4 : 3;
            int initial = draws.has("one initial node", 25) ? 1 : several;
            return new Size(initial, chance.nextInt(4, 7), chance.nextInt(2, 5));
        }
    }

    final PartitionMutant rules;
    final Simulation table;
    final MessageLedger messages;
    final SimRequests requests;
    final SimRollout rollout;
    final Layout layout;

    SimMessageMachine.Traffic traffic = SimMessageMachine.Traffic.ANY;

    /** Whether the state machine takes the messages that it has rejected. */
    boolean corrected;

    /** Whether the planner and the leaders carry out the placement. */
    boolean places = true;

    private final SimTableMachine machine = new SimTableMachine();
    private final List<Simulation> partitions = new ArrayList<>();
    private final List<SimNode> nodes;
    private final boolean zoned;
    private final Map<SimNode, SimHosting> hosting = new HashMap<>();

    SimPartitions(PartitionMutant rules, SimChance draws, Size size) {
        this.rules = rules;
        this.zoned = draws.has("zones", 60);
        // The placement chooses the members, and an operator recovers all groups at once.
        draws.with("membership changes", false).with("disasters", false);
        draws.with("releases", false).with(SimFeed.FEATURE, false);
        draws.with("effects", true).with(SimOldLog.FEATURE, false);
        // A real table is idle between its changes.
        draws.with("clients", draws.has("busy table", 25));
        SimSettings settings = SimSettings.drawn(draws);
        this.rollout = new SimRollout(draws);
        if (rollout.isActive() || rollout.hasPairs()) settings = settings.withPurges();
        settings =
                settings.withFormat(
                        rollout.hasPairs()
                                ? Feature.MESSAGE_PAIRS.format()
                                : Feature.OLDEST_FORMAT);
        // Without a joiner, SimDisks would take the members to be fixed.
        int all = Math.max(size.nodes(), size.initial() + 1);
        this.table =
                new Simulation(
                        new SimCluster(
                                rules.safety(),
                                size.initial(),
                                settings.withJoiners(all - size.initial())),
                        draws,
                        Optional.empty());
        this.nodes = IntStream.rangeClosed(1, size.nodes()).mapToObj(i -> node("r" + i)).toList();
        this.layout =
                new Layout(
                        size.partitions(),
                        names(nodes.subList(0, size.initial())),
                        new TreeMap<>(),
                        "");
        this.messages = new MessageLedger(size.partitions(), rollout);
        this.requests = new SimRequests(this, draws.of("requests"));
        table.world().ledger().decisions().use(machine);
        table.observeStarts(n -> hosting.put(n, SimHosting.start(this, n)));
        int replicas = Math.min(3, size.initial());
        for (int p = 0; p < size.partitions(); p++) {
            add(p, replicas, settings.withJoiners(all - replicas));
        }
    }

    private void add(int p, int replicas, SimSettings settings) {
        SimChance draws = table.draws().forGroup("partition " + p).with("clients", true);
        // These features keep a state for the whole run, so the table's sets the clocks alone.
        draws.with("drift", false).with("wrong clocks", false).with("wrong rates", false);
        SimCluster world =
                new SimCluster(rules.safety(), replicas, settings, table.world().hosts());
        world.ledger().decisions().use(new SimMessageMachine(this, p, messages));
        partitions.add(new Simulation(world, draws, Optional.of(table)));
    }

    static List<String> names(List<SimNode> some) {
        return some.stream().map(n -> n.id.name()).toList();
    }

    List<Simulation> partitions() {
        return partitions;
    }

    /** The table, and then the partitions. */
    List<Simulation> groups() {
        return Stream.concat(Stream.of(table), partitions.stream()).toList();
    }

    /** The nodes that host partitions, once they have been added. */
    List<SimNode> nodes() {
        return nodes;
    }

    SimNode node(String name) {
        return table.world().node(ReplicaId.of(name));
    }

    /** Empty in a cluster without zones. */
    String zone(SimNode n) {
        if (!zoned) return "";
        return String.valueOf(ZONES.charAt(Math.floorMod(nodes.indexOf(n), ZONES.length())));
    }

    /** Of a node that is up. */
    SimHosting hosting(SimNode n) {
        return hosting.get(n);
    }

    /** The nodes that the failure detector of {@code n} takes to be reachable. */
    Set<String> reachableFrom(SimNode n) {
        Set<String> up = new TreeSet<>();
        for (SimNode other : table.nodes()) {
            boolean heard = !table.world().links().isCut(other.id, n.id);
            if (heard && table.runs(other) && table.process(other).isMember()) {
                up.add(other.id.name());
            }
        }
        return up;
    }

    Payload command(PlacementChange change) {
        return machine.command(change);
    }

    Placement tableAfter(long applied) {
        return machine.table(table.world().ledger().decisions().stateAfter(applied));
    }

    /** The committed table. */
    Placement placement() {
        return tableAfter(table.world().ledger().committedEntries());
    }

    /** The committed timers and outboxes. */
    PendingEffects effects(int partition) {
        Ledger ledger = partitions.get(partition).world().ledger();
        return ledger.decisions().effects().after(ledger.committedEntries());
    }

    /** Ends all faults of these nodes, and between them. */
    void heal(List<SimNode> healed) {
        for (Simulation group : groups()) {
            group.heal(healed.stream().map(group::beside).toList());
            group.settle();
        }
    }

    /** Lets time pass until the condition holds. The property is violated if it never does. */
    void require(String property, long limitMillis, BooleanSupplier condition) {
        if (!table.await(limitMillis, condition)) {
            throw new PropertyViolation(property, "not within " + limitMillis + " ms:" + summary());
        }
    }

    String summary() {
        StringBuilder text = new StringBuilder("\n" + placement() + table.summary());
        for (int p = 0; p < partitions.size(); p++) {
            text.append("\npartition ").append(p).append(", waiting:");
            effects(p)
                    .outboxes()
                    .forEach(
                            (name, outbox) ->
                                    text.append(" ")
                                            .append(name)
                                            .append("=")
                                            .append(outbox.size() + outbox.deadLetters().size()));
            text.append(partitions.get(p).summary());
        }
        return text.toString();
    }
}
