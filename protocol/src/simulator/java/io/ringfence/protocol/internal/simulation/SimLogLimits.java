package io.ringfence.protocol.internal.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Each node has a limit for its log, of a few dozen entries. In the healed group, clients then
 * write as fast as they can while snapshots fail or are slow, or while one is transferred slowly.
 * Snapshots also fail in the only quorum that a leader reaches.
 */
final class SimLogLimits implements SimFeature {
    static final String HALF_CONNECTED = "half-connected leader";

    private static final int BYTES_MIN = 2_000;
    private static final int BYTES_MAX = 4_000;

    /** Enough entries to pass any bound of {@link LogLedger}. */
    private static final int MANY_ENTRIES = 160;

    /** Clients fill a log while one snapshot arrives at this pace. */
    private static final int SLOW_CHUNK_STEPS = 25;

    /** A snapshot with segments has more chunks, and takes several logs at this pace. */
    private static final int SLOW_SEGMENT_CHUNK_STEPS = 10;

    /** Clients could fill a log several times during such a snapshot. */
    private static final long SLOW_SNAPSHOT_MILLIS = 8_000;

    /** Allows for one repetition of the marker. */
    private static final long REBUILD_MILLIS_MAX = 240_000;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;
    private final boolean slow;
    private final boolean halfConnected;
    private boolean flooding;

    SimLogLimits(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("log limits");
        this.active = run.draws().has("log limits", 50) && run.settings().takesSnapshots();
        this.slow = run.draws().has("slow snapshots", 30);
        this.halfConnected = run.draws().has(HALF_CONNECTED, 40);
    }

    @Override
    public void beforeStart() {
        if (!active) return;
        for (SimNode n : run.nodes()) {
            run.limitLog(n, chance.nextInt(BYTES_MIN, BYTES_MAX));
            if (chance.nextInt(4) == 0) run.hideLogLimit(n);
        }
    }

    @Override
    public void onFaultyStep() {
        if (!active || chance.nextInt(150) != 0) return;
        SimNode n = any(run.nodes());
        run.failSnapshots(n, !n.snapshotsFail);
    }

    @Override
    public void heal(List<SimNode> nodes) {
        for (SimNode n : nodes) if (n.snapshotsFail) run.failSnapshots(n, false);
    }

    @Override
    public void onStep() {
        if (flooding) run.leader().filter(run::runs).ifPresent(run::propose);
    }

    @Override
    public void afterHealing() {
        if (!active) return;
        int scenario = chance.nextInt(run.voters().size() < 3 ? 1 : 3);
        // A new epoch forgets the transfers that failed during the faults.
        run.leader().ifPresent(run::promote);
        run.converge("a new epoch serves");
        flooding = true;
        if (scenario == 0) failAllSnapshots();
        else if (scenario == 1) failSnapshotsOf(any(run.voters()));
        else transferSlowly(any(run.voters().stream().filter(n -> !n.serves()).toList()));
        flooding = false;
        heal(run.nodes());
        run.converge("a group whose logs were full resumes writes");
        if (halfConnected && run.voters().size() >= 3) failSnapshotsInTheLeadersQuorum();
        if (slow) takeSnapshotsSlowly();
    }

    /** The leader reaches a bare quorum, of which one follower is in the healthy majority. */
    private void failSnapshotsInTheLeadersQuorum() {
        SimNode leader = run.leader().orElseThrow();
        List<SimNode> voters = run.voters();
        List<SimNode> unreached = new ArrayList<>(voters);
        if (!unreached.remove(leader)) return;
        List<SimNode> minority = new ArrayList<>(List.of(leader));
        while (minority.size() < (voters.size() - 1) / 2) minority.add(take(unreached));
        for (int i = minority.size(); i <= voters.size() / 2; i++) take(unreached);
        for (SimNode n : unreached) {
            run.cut(leader, n);
            run.cut(n, leader);
        }
        SimNode failing = any(minority);
        for (SimNode n : minority) {
            if (n == failing || chance.nextBoolean()) run.failSnapshots(n, true);
        }
        flooding = true;
        requireEntries("a half-connected leader without room hands over");
        flooding = false;
        run.heal(run.nodes());
        run.converge("a group whose leader was half-connected catches up");
        run.count("half-connected leaders without room");
    }

    private SimNode take(List<SimNode> nodes) {
        return nodes.remove(chance.nextInt(nodes.size()));
    }

    private void takeSnapshotsSlowly() {
        run.nodes().forEach(n -> run.limitLog(n, 4L * BYTES_MAX));
        slowSnapshots(SLOW_SNAPSHOT_MILLIS);
        flooding = true;
        long endMillis = run.time().millis() + 3 * SLOW_SNAPSHOT_MILLIS;
        while (run.time().millis() < endMillis) {
            long before = run.world().ledger().committedEntries();
            run.require(
                    "writes continue while a snapshot progresses",
                    SLOW_SNAPSHOT_MILLIS / 4,
                    () -> run.world().ledger().committedEntries() > before);
        }
        flooding = false;
        run.voters().stream()
                .filter(n -> !n.serves() && run.disks().mayLose(n, false))
                .findFirst()
                .ifPresent(this::rebuild);
        slowSnapshots(0);
        run.converge("a group whose snapshots were slow catches up");
        run.count("writes paced");
    }

    private void rebuild(SimNode n) {
        run.crash(n);
        run.recorded("wipe", n);
        run.world().lifecycle().wipe(n);
        run.start(n);
        run.require(
                "a wiped voter is readmitted while snapshots are slow",
                REBUILD_MILLIS_MAX,
                () -> run.world().quorumCheck().isSound(n));
    }

    private void slowSnapshots(long millis) {
        run.recorded("slow-snapshots all", millis);
        run.nodes().forEach(n -> n.taker.millis = millis);
    }

    private SimNode any(List<SimNode> nodes) {
        return nodes.get(chance.nextInt(nodes.size()));
    }

    private void failAllSnapshots() {
        run.nodes().forEach(n -> run.failSnapshots(n, true));
        long before = run.world().clients().fullLogs();
        run.require(
                "failing snapshots end in a rejection that names them",
                run.catchUpMillis(),
                () -> run.world().clients().fullLogs() > before);
        run.count("logs filled");
    }

    private void failSnapshotsOf(SimNode n) {
        run.failSnapshots(n, true);
        requireEntries("the failing snapshots of one voter stop no writes");
        run.count("snapshots of one voter failed");
    }

    private void requireEntries(String property) {
        int wanted = run.world().ledger().committedEntries() + MANY_ENTRIES;
        run.require(
                property,
                run.catchUpMillis(),
                () -> run.world().ledger().committedEntries() >= wanted);
    }

    private void transferSlowly(SimNode n) {
        run.crash(n);
        requireEntries("a dead replica stops no writes");
        long missed = run.world().ledger().committedEntries();
        boolean segmented = run.settings().purges();
        n.chunkMillis =
                (segmented ? SLOW_SEGMENT_CHUNK_STEPS : SLOW_CHUNK_STEPS) * run.stepMillis();
        run.start(n);
        run.require(
                "a transfer ends under writes",
                run.catchUpMillis(),
                () -> n.applied > missed + MANY_ENTRIES);
        n.chunkMillis = 0;
        run.count(segmented ? "slow transfers of segments completed" : "slow transfers completed");
    }
}
