package io.ringfence.protocol.internal.simulation;

import java.util.List;
import java.util.SplittableRandom;

/** The state of one replica of a healed group is altered: it is quarantined, and rebuilt (N11). */
final class SimReplicaFaults implements SimFeature {
    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    SimReplicaFaults(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("altered state");
        this.active = run.draws().has("altered state", 30) && run.settings().takesSnapshots();
    }

    @Override
    public void afterHealing() {
        List<SimNode> voters = run.voters();
        // Only a majority of the others can tell which state is right.
        if (!active || voters.size() < 3) return;
        // Until a copy is confirmed, it cannot outvote its source.
        run.require(
                "a copy is confirmed once all voters agree",
                run.catchUpMillis(),
                () -> voters.stream().noneMatch(SimReplicaFaults::isCopy));
        SimNode victim = voters.get(chance.nextInt(voters.size()));
        if (chance.nextBoolean()) {
            run.recorded("alter", victim);
            run.world().faults().alter(victim);
        } else {
            run.recorded("misapply", victim);
            run.world().faults().misapply(victim);
        }
        // A snapshot that was already in flight may also have repaired the state.
        run.require(
                "divergence is found and rebuilt",
                run.catchUpMillis(),
                () ->
                        victim.staysOut()
                                || (run.isHealthy() && (!victim.altered || isRemoved(victim))));
        if (!victim.staysOut()) return;
        // The process had differed before.
        run.crash(victim);
        run.start(victim);
        run.converge("a replica that stayed out is rebuilt after a restart");
    }

    /** A replacement that was requested during the faulty phase may complete only now. */
    private boolean isRemoved(SimNode n) {
        return !run.members().orElseThrow().all().contains(n.id);
    }

    private static boolean isCopy(SimNode n) {
        return n.state.snapshot().filter(s -> s.copyOf().isPresent()).isPresent();
    }
}
