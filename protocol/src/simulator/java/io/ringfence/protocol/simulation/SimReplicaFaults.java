package io.ringfence.protocol.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Faults on one replica of a healed group. The others must make progress, and it must recover. */
final class SimReplicaFaults {
    private static final int ROUNDS = 6_000;

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final SimCluster world;
    private final List<SimNode> nodes;

    SimReplicaFaults(Simulation simulation, SplittableRandom chance) {
        this.simulation = simulation;
        this.chance = chance;
        this.world = simulation.world();
        this.nodes = new ArrayList<>(world.nodes().values());
    }

    /** The leader's disk fills up, and writes must continue without an operator (L12). */
    void fillUp() {
        SimNode localReplica = nodes.stream().filter(n -> n.leading).findFirst().orElseThrow();
        simulation.fill(localReplica);
        long before = world.ledger().done();
        int round = 0;
        while (world.ledger().done() <= before + 3) {
            simulation.writeRound(round);
            round++;
            if (round == ROUNDS) throw violated("a full disk of one stops nobody else");
        }
        simulation.free(localReplica);
        for (round = 0; round < ROUNDS && !simulation.isHealthy(); round++) simulation.idleRound();
        if (!simulation.isHealthy()) throw violated("who has room again catches up");
    }

    /** The state of one replica is altered: it alone is quarantined, and then rebuilt (N11). */
    void diverge() {
        // If another replica lagged as well, no quorum could agree on a digest.
        for (int round = 0; round < ROUNDS && !isEven(); round++) simulation.idleRound();
        if (!isEven()) throw violated("all catch up when nobody writes");
        SimNode victim = nodes.get(chance.nextInt(nodes.size()));
        if (chance.nextBoolean()) {
            simulation.recorded("alter", victim);
            world.faults().alter(victim);
        } else {
            simulation.recorded("misapply", victim);
            world.faults().misapply(victim);
        }
        for (int round = 0; round < ROUNDS; round++) {
            simulation.writeRound(round);
            // A snapshot that was already in flight may also have repaired the state.
            if (!victim.altered && simulation.isHealthy()) return;
        }
        throw violated("divergence is found and rebuilt");
    }

    private boolean isEven() {
        return nodes.stream().allMatch(n -> n.applied == world.ledger().committedEntries());
    }

    private PropertyViolation violated(String property) {
        return new PropertyViolation(property, simulation.summary());
    }
}
