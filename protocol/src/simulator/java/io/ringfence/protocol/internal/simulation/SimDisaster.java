package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/** Disaster recovery: all disks but one are lost, and the operator recovers the group from it. */
final class SimDisaster implements SimFeature {
    private static final int FOUNDING_MILLIS_MAX = 2_000;
    private static final int WRITES_MISSED = 5;

    private final Simulation run;
    private final SplittableRandom chance;
    private final SimCluster world;
    private final List<SimNode> nodes;
    private final boolean active;
    private int steps;

    SimDisaster(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("disasters");
        this.world = run.world();
        this.nodes = run.nodes();
        this.active = run.draws().has("disasters", 20);
    }

    /** Strikes after a third of the faulty phase, and often again after two. */
    @Override
    public void onFaultyStep() {
        int third = run.faultySteps() / 3;
        steps++;
        if (active && (steps == third || (steps == 2 * third && chance.nextBoolean()))) {
            if (chance.nextBoolean()) leaveBehind(nodes.get(chance.nextInt(nodes.size())));
            strike();
        }
    }

    /** The others go on for a while without this node, whose disk may be the one that survives. */
    private void leaveBehind(SimNode n) {
        run.crash(n);
        for (int i = 0; i < WRITES_MISSED; i++) {
            run.leader().filter(run::runs).ifPresent(run::propose);
            run.pass(run.times().turn());
        }
    }

    private void strike() {
        // The settings name the voters of the new group.
        List<ReplicaId> founders = world.rules().roster().voters();
        List<SimNode> sound = run.disks().sound();
        sound.removeIf(n -> !founders.contains(n.id));
        if (sound.isEmpty()) return;
        // The disk that lags most makes the group lose the most.
        sound.sort(Comparator.comparing(n -> n.state.log().lastId()));
        SimNode chosen = sound.get(chance.nextBoolean() ? 0 : chance.nextInt(sound.size()));
        stopAll(run);
        for (SimNode n : nodes) if (n != chosen) run.erase(n);
        for (SimNode n : nodes) n.shelved = null;
        for (SimNode n : nodes) if (n.joins && founders.contains(n.id)) run.found(n);
        if (chosen.host.full) run.free(chosen);
        run.recorded("found-anew", chosen);
        world.lifecycle().makeRecoverySource(chosen);
        if (run.draws().has("outages", 30)) run.elapse(SimDates.longMillis(chance));
        nodes.forEach(run::start);
        if (chance.nextInt(3) == 0) interrupt();
    }

    /** All processes stop, and no message of the old group stays in flight. */
    static void stopAll(Simulation run) {
        run.nodes().forEach(run::crash);
        loseAll(run);
        while (!run.world().links().kept().isEmpty()) run.forget(0);
    }

    private static void loseAll(Simulation run) {
        while (!run.world().links().inFlight().isEmpty()) run.lose(0);
    }

    /** Crashes the leader when only some of the voters have accepted the bootstrap. */
    private void interrupt() {
        long end = run.time().millis() + FOUNDING_MILLIS_MAX;
        while (!isHalfFounded()) if (!run.time().step(end)) return;
        loseAll(run);
        for (SimNode n : nodes) if (n.leading) run.crash(n);
        run.count("recoveries interrupted");
    }

    private boolean isHalfFounded() {
        long founded = nodes.stream().filter(n -> n.state.founding().isPresent()).count();
        return founded > 0 && founded < world.rules().roster().voters().size();
    }
}
