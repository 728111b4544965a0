package io.ringfence.protocol.internal.simulation;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Nodes that object to the creation of a group. An operator asks for the first creation. Rebuilds
 * and recoveries must work without a further request. At the end all disks go missing, and the
 * nodes must create no group.
 */
final class SimMissingDisks implements SimFeature {
    static final String FEATURE = "missing disks";

    private static final int WAITING_MILLIS = 3_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    SimMissingDisks(Simulation run) {
        this.run = run;
        this.chance = run.draws().of(FEATURE);
        this.active = run.draws().has(FEATURE, 30);
    }

    /** The placement table decides on the creation of a partition. */
    private boolean applies() {
        return active && run.groups().size() == 1;
    }

    @Override
    public void beforeStart() {
        if (!applies()) return;
        founders().forEach(run::object);
        run.init(anyFounder());
    }

    @Override
    public void afterHealing() {
        if (!applies()) return;
        SimDisaster.stopAll(run);
        for (SimNode n : run.nodes()) {
            run.erase(n);
            if (n.joins && founders().contains(n)) run.found(n);
        }
        run.object(anyFounder());
        run.nodes().forEach(run::start);
        run.pass(WAITING_MILLIS);
        run.count("losses of all disks");
    }

    private List<SimNode> founders() {
        return run.world().rules().roster().voters().stream().map(run.world()::node).toList();
    }

    private SimNode anyFounder() {
        return founders().get(chance.nextInt(founders().size()));
    }
}
