package io.ringfence.protocol.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** What befalls one replica of a group that has healed: the others go on, and it is rebuilt. */
final class SimMishaps {
    private static final int ROUNDS = 6_000;

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final World world;
    private final List<SimNode> nodes;

    SimMishaps(Simulation simulation, SplittableRandom chance) {
        this.simulation = simulation;
        this.chance = chance;
        this.world = simulation.world();
        this.nodes = new ArrayList<>(world.nodes().values());
    }

    /** The leader's disk is full, and nobody does anything about it: others write (L12). */
    void fillUp() {
        SimNode localReplica = nodes.stream().filter(n -> n.leading).findFirst().orElseThrow();
        simulation.fill(localReplica);
        long before = world.ledger().done();
        int round = 0;
        while (world.ledger().done() <= before + 3) {
            simulation.calmRound(round);
            round++;
            if (round == ROUNDS) throw violated("a full disk of one stops nobody else");
        }
        simulation.free(localReplica);
        for (round = 0; round < ROUNDS && !simulation.isWhole(); round++) simulation.stillRound();
        if (!simulation.isWhole()) throw violated("who has room again catches up");
    }

    /** The state of one replica is altered: it alone is quarantined, and then rebuilt (N11). */
    void diverge() {
        // One that lags as well would leave no quorum that agrees on anything.
        for (int round = 0; round < ROUNDS && !isEven(); round++) simulation.stillRound();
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
            simulation.calmRound(round);
            // A snapshot that was on its way to it anyhow has mended it as well.
            if (!victim.altered && simulation.isWhole()) return;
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
