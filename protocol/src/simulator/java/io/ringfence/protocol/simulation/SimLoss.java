package io.ringfence.protocol.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A minority failure: one replica fails permanently. The others must make progress in bounded time,
 * and an operator must be able to replace it.
 */
final class SimLoss {
    private static final int REPLACED_ROUNDS = 3_000;

    private enum Kind {
        DEAD,
        CUT_OFF,
        DEAF,
        MUTE
    }

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final SimCluster world;
    private final List<SimNode> others;
    private final SimNode lost;
    private final Kind kind;

    SimLoss(Simulation simulation, SplittableRandom chance, SimNode lost) {
        this.simulation = simulation;
        this.chance = chance;
        this.world = simulation.world();
        this.others = new ArrayList<>(world.nodes().values());
        this.lost = lost;
        others.remove(lost);
        this.kind = Kind.values()[chance.nextInt(Kind.values().length)];
    }

    void run() {
        simulation.repair(others);
        if (lost.leading) simulation.stopLeader(lost);
        simulation.arm(lost, SimNode.Crash.NONE);
        if (kind == Kind.DEAD && lost.up) simulation.crash(lost);
        if (kind != Kind.DEAD) separate();
        simulation.lead(any());
        long before = world.ledger().done();
        for (int round = 0; world.ledger().done() <= before + 3; round++) {
            if (round == simulation.timeoutRounds()) {
                throw violated("a majority that is left goes on");
            }
            simulation.writeRound(round);
            placeOne();
        }
        if (kind == Kind.DEAD) replace();
    }

    /** Partitions the node. Its process keeps running, and may start a leader of its own. */
    private void separate() {
        if (!lost.up) simulation.start(lost);
        for (SimNode other : others) {
            if (kind != Kind.MUTE) simulation.cut(other, lost);
            if (kind != Kind.DEAF) simulation.cut(lost, other);
        }
        if (chance.nextBoolean()) simulation.lead(lost);
    }

    private SimNode any() {
        return others.get(chance.nextInt(others.size()));
    }

    /** Keeps exactly one leader among the connected nodes. */
    private void placeOne() {
        List<SimNode> placed = others.stream().filter(n -> n.leading).toList();
        if (placed.isEmpty()) simulation.lead(any());
        for (int i = 1; i < placed.size(); i++) simulation.stopLeader(placed.get(i));
    }

    /** Replaces the lost voter, if the run has a spare replica. */
    private void replace() {
        Optional<MemberChange> change = Optional.empty();
        for (int round = 0; round < REPLACED_ROUNDS; round++) {
            Optional<SimNode> leader = others.stream().filter(SimNode::serves).findFirst();
            Optional<Members> now = leader.map(SimLoss::members);
            if (now.filter(this::isWithout).isPresent()) return;
            if (change.isEmpty() && now.isPresent()) {
                change =
                        replacement(now.get()).map(with -> new MemberChange.Replace(lost.id, with));
                if (change.isEmpty()) return;
            }
            if (leader.isPresent() && round % 100 == 0) {
                simulation.change(leader.get(), change.orElseThrow());
            }
            simulation.writeRound(round);
            placeOne();
        }
        throw violated("a voter that is lost can be replaced");
    }

    private static Members members(SimNode leader) {
        return leader.leader.replication().orElseThrow().membership().members();
    }

    private boolean isWithout(Members now) {
        return !now.areChanging() && !now.voters().containsKey(lost.id);
    }

    private Optional<ReplicaId> replacement(Members now) {
        return others.stream().map(n -> n.id).filter(id -> now.voter(id).isEmpty()).findFirst();
    }

    private PropertyViolation violated(String property) {
        return new PropertyViolation(property, lost + " is " + kind + ": " + simulation.summary());
    }
}
