package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.protocol.internal.partition.Row;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** A simulated operator, who adds nodes to a cluster with partitions, and drains them. */
final class SimOperator {
    private static final int STEPS_PER_ADDITION = 60;
    private static final int STEPS_PER_DRAIN = 100;
    private static final int DRAIN_MILLIS_MAX = 5_000;

    private final SimPartitions cluster;
    private final SplittableRandom chance;
    private final boolean drains;

    SimOperator(SimPartitions cluster) {
        this.cluster = cluster;
        this.chance = cluster.table.draws().of("operator");
        this.drains = cluster.table.draws().has("drains", 70);
    }

    void onFaultyStep() {
        if (chance.nextInt(STEPS_PER_ADDITION) == 0) addNode();
        if (drains && chance.nextInt(STEPS_PER_DRAIN) == 0) drainForAWhile();
    }

    /** Adds the next node, and cancels all drains. */
    void complete() {
        addNode();
        Placement table = cluster.placement();
        table.nodes().keySet().stream()
                .filter(table::isDraining)
                .forEach(name -> drain(name, false));
    }

    private void addNode() {
        Set<ReplicaId> members = cluster.table.members().map(Members::all).orElseGet(TreeSet::new);
        Optional<SimNode> stranger =
                cluster.nodes().stream().filter(n -> !members.contains(n.id)).findFirst();
        if (members.isEmpty() || stranger.isEmpty()) return;
        MemberChange add = MemberChange.add(stranger.get().id.name());
        anyNode()
                .ifPresent(
                        from ->
                                cluster.requests.call(
                                        from,
                                        cluster.table,
                                        request ->
                                                new MembershipMessage.ChangeMembers(
                                                        request, add, Optional.empty()),
                                        any -> {}));
    }

    /** A drain cancels the moves to its node, and its own cancellation those away from it. */
    private void drainForAWhile() {
        List<String> targets =
                cluster.placement().rows().stream()
                        .flatMap(row -> row.move().stream())
                        .map(Row.Move::to)
                        .toList();
        List<String> among =
                targets.isEmpty() || chance.nextBoolean()
                        ? SimPartitions.names(cluster.nodes())
                        : targets;
        String name = among.get(chance.nextInt(among.size()));
        drain(name, true);
        cluster.table.in(
                chance.nextInt(DRAIN_MILLIS_MAX),
                () -> {
                    if (cluster.table.isFaulty()) drain(name, false);
                });
    }

    void drain(String name, boolean draining) {
        submit(new PlacementChange.Drain(name, draining));
    }

    /** The change may be lost. */
    void submit(PlacementChange change) {
        anyNode().ifPresent(from -> cluster.requests.submit(from, change, any -> {}));
    }

    /** The request may be lost. */
    void acknowledge(int partition, Acknowledgement change) {
        LongFunction<Message> message =
                request -> new MachineMessage.Acknowledge(request, change, Optional.empty());
        Simulation group = cluster.partitions().get(partition);
        anyNode().ifPresent(from -> cluster.requests.call(from, group, message, any -> {}));
    }

    private Optional<SimNode> anyNode() {
        List<SimNode> running = cluster.nodes().stream().filter(cluster.table::runs).toList();
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of(running.get(chance.nextInt(running.size())));
    }
}
