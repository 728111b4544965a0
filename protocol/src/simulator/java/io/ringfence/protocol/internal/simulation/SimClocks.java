package io.ringfence.protocol.internal.simulation;

import java.util.SplittableRandom;

/**
 * The clock faults that a read lease has to survive: monotonic clocks drift, wall clocks are
 * stepped, and a machine is suspended without its monotonic clock noticing.
 */
final class SimClocks implements SimFeature {
    /** Keeps the drift between two clocks below the 10% that the rules tolerate. */
    private static final int DRIFT_PER_MILLE = 40;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean suspends;
    private final boolean steps;
    private boolean drifts;

    SimClocks(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("clocks");
        this.drifts = run.draws().has("drift", 50);
        this.suspends = run.draws().has("suspends", 30);
        this.steps = run.draws().has("wall clock steps", 40);
    }

    @Override
    public void onFaultyStep() {
        if (drifts) {
            drifts = false;
            for (SimNode n : run.nodes()) {
                run.drift(n, chance.nextInt(-DRIFT_PER_MILLE, DRIFT_PER_MILLE + 1));
            }
        }
        if (chance.nextInt(200) != 0) return;
        SimNode n = run.nodes().get(chance.nextInt(run.nodes().size()));
        if (suspends && run.runs(n) && chance.nextBoolean()) {
            long millis = 200L + chance.nextInt(2_000);
            run.pause(n, millis);
            run.stopMonotonicClock(n, millis);
        } else if (steps) {
            long millis = chance.nextInt(4) == 0 ? 1_000_000 : 10_000;
            // A wall clock that is stepped back could hide a suspend, from the read lease too.
            run.stepWallClock(n, chance.nextLong(suspends ? 0 : -millis, millis));
        }
    }
}
