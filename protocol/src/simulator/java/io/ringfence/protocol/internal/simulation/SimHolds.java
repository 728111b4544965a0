package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.leader.DeferredRequests;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import java.util.SplittableRandom;

/** A crowded node makes its leader hold requests at any time, and may never release them. */
final class SimHolds implements SimFeature {
    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    SimHolds(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("holding");
        this.active = run.draws().has("holds", 25);
    }

    @Override
    public void onStep() {
        if (!active || chance.nextInt(16) > 0) return;
        run.leader().filter(run::runs).ifPresent(leader -> run.hold(leader, chance.nextBoolean()));
    }

    static void onLeader(SimNode n, LeaderState before) {
        DeferredRequests was = before.replication().map(Replication::deferred).orElse(null);
        DeferredRequests is = n.leader.replication().map(Replication::deferred).orElse(null);
        if (was == null || is == null || was.all().isEmpty()) return;
        boolean stillWaits = is.numbers().contains(was.numbers().get(0));
        Ledger.check(
                !stillWaits || is.heldUntilMillis() <= was.heldUntilMillis(),
                "a request is held only once",
                "by the leader at",
                n);
    }
}
