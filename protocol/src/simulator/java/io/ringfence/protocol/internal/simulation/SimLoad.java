package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Term;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The clients of a run. During the faulty phase they send requests of every kind to any node that
 * runs a leader. Afterwards they write at a steady pace.
 */
final class SimLoad implements SimFeature {
    /** The entries by which a replica may lag at the steady pace. */
    static final int IN_FLIGHT_MAX = 4;

    private static final int STEPS_PER_WRITE = 10;

    private final Simulation run;
    private final SplittableRandom chance;
    private final int requestPercent;
    private final boolean active;
    private final boolean promotes;
    private final Set<Term> epochs = new TreeSet<>();
    private int steps;

    SimLoad(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("load");
        this.requestPercent = 4 + chance.nextInt(16);
        this.active = run.draws().has("clients", 100);
        this.promotes = run.draws().has("promotes", 30);
    }

    private boolean takesRequests(SimNode n) {
        return active && n.leading && run.runs(n) && run.process(n).takesRequests();
    }

    @Override
    public void onFaultyStep() {
        for (SimNode n : run.nodes()) {
            if (!takesRequests(n)) continue;
            // Requests wait in the routers until a leader serves.
            boolean fresh = n.serves() && epochs.add(n.leader.term());
            if (fresh || chance.nextInt(100) < requestPercent) request(n);
            if (run.settings().leaseMillis() > 0 && chance.nextInt(8) == 0) readByLease(n);
            if (promotes && chance.nextInt(60) == 0) run.promote(n);
        }
    }

    private void request(SimNode n) {
        if (chance.nextInt(3) != 0) run.write(n, chance.nextBoolean());
        else if (run.settings().takesSnapshots() && chance.nextInt(40) == 0) run.mark(n);
        else run.read(n);
    }

    private void readByLease(SimNode n) {
        long before = n.leader.readsByLease();
        run.readByLease(n);
        if (n.leader.readsByLease() > before) run.count("reads by lease");
    }

    @Override
    public void onStep() {
        if (run.isFaulty() || ++steps % STEPS_PER_WRITE != 0) return;
        for (SimNode n : run.nodes()) {
            if (n.serves() && takesRequests(n)) run.write(n, chance.nextInt(4) == 0);
        }
    }
}
