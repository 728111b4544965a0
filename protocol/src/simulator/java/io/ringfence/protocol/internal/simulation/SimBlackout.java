package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The end of some runs: all processes crash, and restart with corrupt snapshots on some or all
 * disks. If a quorum is intact, the others must be rebuilt. Otherwise no replica may drop its log.
 */
final class SimBlackout implements SimFeature {
    private static final int HOPELESS_MILLIS = 6_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    SimBlackout(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("blackout");
        this.active = run.draws().has("blackout", 25) && run.settings().takesSnapshots();
    }

    @Override
    public void afterHealing() {
        if (!active) return;
        List<SimNode> voters = run.voters();
        Founding group = run.leader().orElseThrow().state.founding().orElseThrow();
        run.nodes().forEach(run::crash);
        voters.subList(0, 1 + chance.nextInt(voters.size())).forEach(this::corrupt);
        List<SimNode> holders = voters.stream().filter(n -> !n.state.log().isEmpty()).toList();
        boolean sound = run.world().quorumCheck().isQuorumSound(group, null);
        for (SimNode n : run.nodes()) {
            run.start(n);
            // Reading a snapshot takes time, so a leader may be elected first.
            run.delayJobs(n, chance.nextInt(4_000));
        }
        run.count(sound ? "blackouts with a quorum" : "blackouts without a quorum");
        if (sound) {
            run.pass(4_000);
            run.converge("a quorum that can read its state rebuilds the others");
        } else {
            keep(holders);
        }
    }

    private void corrupt(SimNode n) {
        KeptSnapshots kept = n.recovered().snapshots();
        if (kept.newest().isPresent()) run.flip(n, chance.nextInt(3), "newest");
        if (kept.before().isPresent()) run.flip(n, chance.nextInt(3), "before");
    }

    private void keep(List<SimNode> holders) {
        run.pass(HOPELESS_MILLIS);
        for (SimNode n : holders) {
            Ledger.check(
                    !n.state.log().isEmpty(),
                    "without a quorum everybody keeps what it has",
                    n + " has nothing: " + run.summary());
        }
    }
}
