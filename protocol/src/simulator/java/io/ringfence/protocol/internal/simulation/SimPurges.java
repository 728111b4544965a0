package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import java.util.SplittableRandom;

/** An operator purges, while all other faults go on. {@link SnapshotLedger} has the property. */
final class SimPurges implements SimFeature {
    static final String FEATURE = "purges";

    private static final int STEPS_PER_PURGE = 100;

    private final Simulation run;
    private final SplittableRandom chance;

    SimPurges(Simulation run) {
        this.run = run;
        this.chance = run.draws().of(FEATURE);
    }

    /** The settings of a run, which say whether it has purges. */
    static SimSettings settings(SimChance draws) {
        SimSettings drawn = SimSettings.drawn(draws);
        boolean purges = drawn.takesSnapshots() && draws.has(FEATURE, 25);
        return purges ? drawn.withPurges() : drawn;
    }

    @Override
    public void onFaultyStep() {
        if (!run.settings().purges() || chance.nextInt(STEPS_PER_PURGE) != 0) return;
        run.leader()
                .filter(n -> run.runs(n) && run.process(n).takesRequests())
                .ifPresent(this::purge);
    }

    private void purge(SimNode n) {
        long upTo = Math.max(1, n.applied - chance.nextInt(3));
        run.recorded("purge", n, upTo);
        run.count("purges");
        run.world().calls().mark(n, Index.of(upTo));
    }
}
