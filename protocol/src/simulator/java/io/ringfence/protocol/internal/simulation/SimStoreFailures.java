package io.ringfence.protocol.internal.simulation;

import java.util.SplittableRandom;

/**
 * Writes to the snapshot store that never complete. A received chunk stalls its transfer. A chunk
 * of the replica's own snapshot loses that snapshot, so the replicas come to have different ones.
 */
final class SimStoreFailures implements SimFeature {
    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean ofTransfers;
    private final boolean ofSnapshots;

    SimStoreFailures(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("store failures");
        this.ofTransfers = run.draws().has("stuck chunks", 50);
        this.ofSnapshots = run.draws().has("failed snapshots", 40);
    }

    @Override
    public void onFaultyStep() {
        for (SimNode n : run.nodes()) {
            SimStore.Job next = n.store.jobs.peek();
            boolean fails =
                    (ofTransfers && next instanceof SimStore.Put && chance.nextInt(20) == 0)
                            || (ofSnapshots
                                    && next instanceof SimStore.Write
                                    && chance.nextInt(6) == 0);
            if (fails) run.fail(n);
        }
    }
}
