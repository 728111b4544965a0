package io.ringfence.protocol.simulation;

import io.ringfence.protocol.log.KeptSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The last phase of some runs: all processes crash, and restart with corrupt snapshots on some or
 * all disks. If a quorum is intact, the others must be rebuilt. Otherwise no replica may drop its
 * log.
 */
final class SimBlackout {
    private static final int ROUNDS = 3_000;
    private static final int HOPELESS_ROUNDS = 300;

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final List<SimNode> nodes;

    SimBlackout(Simulation simulation, SplittableRandom chance) {
        this.simulation = simulation;
        this.chance = chance;
        this.nodes = new ArrayList<>(simulation.world().nodes().values());
    }

    void run() {
        for (SimNode n : nodes) {
            simulation.crash(n);
            if (n.leading) simulation.stopLeader(n);
        }
        int corrupted = 1 + chance.nextInt(nodes.size());
        for (SimNode n : nodes.subList(0, corrupted)) corrupt(n);
        List<SimNode> holders = nodes.stream().filter(n -> !n.recovered().log().isEmpty()).toList();
        SimQuorumCheck quorumCheck = simulation.world().quorumCheck();
        long sound = nodes.stream().filter(quorumCheck::isSound).count();
        for (SimNode n : nodes) simulation.start(n);
        simulation.lead(nodes.get(chance.nextInt(nodes.size())));
        // Reading a snapshot takes time, so a leader may be elected first.
        int rounds = chance.nextInt(200);
        for (int i = 0; i < rounds; i++) simulation.messageRound();
        if (sound >= simulation.world().roster().quorum()) recover();
        else keep(holders);
    }

    private void corrupt(SimNode n) {
        KeptSnapshots kept = n.recovered().snapshots();
        if (kept.newest().isPresent()) simulation.flip(n, chance.nextInt(3), "newest");
        if (kept.before().isPresent()) simulation.flip(n, chance.nextInt(3), "before");
    }

    private void recover() {
        for (int round = 0; round < ROUNDS; round++) {
            simulation.writeRound(round);
            if (simulation.isHealthy()) return;
        }
        throw new PropertyViolation(
                "a quorum that can read its state rebuilds the others", simulation.summary());
    }

    private void keep(List<SimNode> holders) {
        for (int round = 0; round < HOPELESS_ROUNDS; round++) simulation.writeRound(round);
        for (SimNode n : holders) {
            Ledger.check(
                    !n.state.log().isEmpty(),
                    "without a quorum everybody keeps what it has",
                    n + " has nothing: " + simulation.summary());
        }
    }
}
