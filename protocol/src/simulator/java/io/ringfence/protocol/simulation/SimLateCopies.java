package io.ringfence.protocol.simulation;

import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import java.util.SplittableRandom;

/** Duplicates messages, and delivers them so late that either side may have restarted. */
final class SimLateCopies {
    private static final int KEPT_MAX = 300;

    private final Simulation simulation;
    private final SplittableRandom chance;

    SimLateCopies(Simulation simulation, SplittableRandom chance) {
        this.simulation = simulation;
        this.chance = chance;
    }

    /** Randomly keeps a copy of a message that is about to be delivered; rare kinds more often. */
    void keepAny(int position) {
        SimCluster world = simulation.world();
        Message m = world.network().get(position).message();
        boolean usual = m instanceof Message.Append || m instanceof Response.Appended;
        if (chance.nextInt(usual ? 40 : 6) != 0) return;
        if (world.kept().size() == KEPT_MAX) {
            simulation.recorded("forget #0");
            world.kept().remove(0);
        }
        simulation.recorded("keep #" + position);
        world.kept().add(world.network().get(position));
    }

    /** Randomly delivers a copy, which stays available for another delivery. */
    void deliverAny() {
        SimCluster world = simulation.world();
        if (world.kept().isEmpty() || chance.nextInt(40) != 0) return;
        int position = chance.nextInt(world.kept().size());
        SimCluster.Packet old = world.kept().get(position);
        if (simulation.isPaused(world.node(old.to()))) return;
        simulation.recorded("recall #" + position);
        world.deliver(old);
    }

    /** Drops all copies, so that no message of an earlier group can arrive. */
    void forget() {
        for (int left = simulation.world().kept().size(); left > 0; left--) {
            simulation.recorded("forget #0");
            simulation.world().kept().remove(0);
        }
    }
}
