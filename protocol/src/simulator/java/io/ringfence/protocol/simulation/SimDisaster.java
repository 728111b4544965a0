package io.ringfence.protocol.simulation;

import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Disaster recovery: all disks but one are lost, and the operator recovers the group from it. */
final class SimDisaster {
    private static final int FOUNDING_STEPS_MAX = 2_000;

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final SimDisks disks;
    private final SimCluster world;
    private final List<SimNode> nodes;

    SimDisaster(Simulation simulation, SplittableRandom chance, SimDisks disks) {
        this.simulation = simulation;
        this.chance = chance;
        this.disks = disks;
        this.world = simulation.world();
        this.nodes = new ArrayList<>(world.nodes().values());
    }

    /** Returns false if no disk can be the recovery source. */
    boolean strike() {
        // The settings name the voters of the new group.
        List<ReplicaId> founders = world.roster().voters();
        List<SimNode> sound = disks.sound();
        sound.removeIf(n -> !founders.contains(n.id));
        if (sound.isEmpty()) return false;
        SimNode chosen = sound.get(chance.nextInt(sound.size()));
        // All processes stop, and no message of the old group stays in flight.
        for (SimNode n : nodes) if (n.up) simulation.crash(n);
        while (!world.network().isEmpty()) simulation.lose(0);
        for (SimNode n : nodes) if (n != chosen) simulation.erase(n);
        for (SimNode n : nodes) n.shelved = null;
        for (SimNode n : nodes) if (n.joins && founders.contains(n.id)) simulation.found(n);
        simulation.recorded("found-anew", chosen);
        world.makeRecoverySource(chosen);
        for (SimNode n : nodes) simulation.start(n);
        return true;
    }

    /** Crashes the leader when only some of the voters have accepted the bootstrap. */
    void interrupt() {
        for (int i = 0; i < FOUNDING_STEPS_MAX && !isHalfFounded(); i++) {
            if (world.network().isEmpty()) simulation.messageRound();
            else simulation.deliver(0);
        }
        while (!world.network().isEmpty()) simulation.lose(0);
        for (SimNode n : nodes) {
            if (!n.leading) continue;
            simulation.crash(n);
            simulation.stopLeader(n);
        }
    }

    private boolean isHalfFounded() {
        long founded = nodes.stream().filter(n -> n.state.founding().isPresent()).count();
        return founded > 0 && founded < world.roster().voters().size();
    }
}
