package io.ringfence.protocol.internal.simulation;

import java.util.SplittableRandom;

/** The state is in a file: reads fail now and then, and a sole voter skips snapshots. */
final class SimFiles implements SimFeature {
    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    SimFiles(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("files");
        this.active = run.draws().has("files", 30);
    }

    @Override
    public void beforeStart() {
        if (!active) return;
        for (SimNode n : run.nodes()) {
            run.recorded("file", n);
            n.hasFile = true;
        }
    }

    @Override
    public void onFaultyStep() {
        if (active && chance.nextInt(200) == 0) failNext(true);
    }

    @Override
    public boolean afterFaults() {
        if (active) failNext(false);
        run.count("reads failed", run.world().ledger().decisions().reads().failures());
        return true;
    }

    private void failNext(boolean fails) {
        run.recorded(fails ? "break-read" : "mend-read");
        run.world().ledger().decisions().reads().failNext(fails);
    }
}
