package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import java.util.SplittableRandom;

/** Duplicates messages, and delivers them so late that either side may have restarted. */
final class SimLateCopies implements SimFeature {
    private static final int KEPT_MAX = 300;

    private final Simulation run;
    private final SimCluster world;
    private final SplittableRandom chance;

    SimLateCopies(Simulation run) {
        this.run = run;
        this.world = run.world();
        this.chance = run.draws().of("late copies");
        if (run.draws().has("late copies", 50)) run.network().observe(this::keepAny);
    }

    /** Randomly keeps a copy of a message that is about to be delivered; rare kinds more often. */
    private void keepAny(int position) {
        Message m = world.links().inFlight().get(position).message();
        boolean usual = m instanceof Message.Append || m instanceof Response.Appended;
        if (!run.isFaulty() || chance.nextInt(usual ? 40 : 6) != 0) return;
        if (world.links().kept().size() == KEPT_MAX) run.forget(0);
        run.recorded("keep #" + position);
        world.links().kept().add(world.links().inFlight().get(position));
    }

    /** Randomly delivers a copy, which stays available for another delivery. */
    @Override
    public void onFaultyStep() {
        if (world.links().kept().isEmpty() || chance.nextInt(15) != 0) return;
        int position = chance.nextInt(world.links().kept().size());
        Packet old = world.links().kept().get(position);
        SimNode to = world.node(old.to());
        if (!run.runs(to) || to.host.hangs) return;
        run.recorded("recall #" + position);
        world.deliver(old);
    }
}
