package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;

/** The faults of processes, disks, links and leaders. They come and go during the faulty phase. */
final class SimStorm implements SimFeature {
    /** The longest delay of a report that a process has exited. */
    static final int REPORT_MILLIS_MAX = 100;

    private static final List<SimNode.Crash> TORN =
            List.of(SimNode.Crash.BEFORE, SimNode.Crash.IN, SimNode.Crash.AFTER);

    /** A run has each kind or not, and gives it a weight. */
    private enum Fault {
        CRASH(70),
        TORN_WRITE(60),
        JOURNAL_FAILURE(50),
        PAUSE(50),
        HUNG_DATABASE(25),
        FULL_DISK(25),
        LOST_DISK(50),
        OLD_DISK(40),
        CORRUPT_SNAPSHOT(50),
        PARTITION(70),
        /** The others believe that a process has exited. */
        SLANDER(50),
        /** A leader starts beside the one that the managers have started. */
        RIVAL(70),
        /** The leader is cut off and reported lost, and a rival starts. */
        USURPER(50),
        /** The leader is cut off, and all other nodes restart. */
        RESTART_OF_THE_OTHERS(30),
        LEADER_RESTART(40),
        TRANSFER(40);

        private final int percentOfRuns;

        Fault(int percentOfRuns) {
            this.percentOfRuns = percentOfRuns;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Elections are short, so faults are this much more likely during one. */
    private static final int ELECTION_FACTOR = 3;

    private final Simulation run;
    private final SplittableRandom chance;
    private final List<SimNode> nodes;

    /** Each kind of the run, as often as its weight says. */
    private final List<Fault> faults = new ArrayList<>();

    private final int stormPerMille;
    private final int mendPerMille;
    private boolean wipedBefore;

    SimStorm(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("storm");
        this.nodes = run.nodes();
        for (Fault fault : Fault.values()) {
            if (!run.draws().has(fault.word(), fault.percentOfRuns)) continue;
            int weight = 1 + run.draws().of(fault.word()).nextInt(4);
            for (int i = 0; i < weight; i++) faults.add(fault);
        }
        this.stormPerMille = 4 + chance.nextInt(8 << chance.nextInt(4));
        this.mendPerMille = 20 + chance.nextInt(80);
        run.network().set(weather(run.draws()));
    }

    private static SimNetwork.Weather weather(SimChance draws) {
        SplittableRandom chance = draws.of("weather");
        return new SimNetwork.Weather(
                5 << chance.nextInt(4),
                percent(draws, "late messages", 25),
                percent(draws, "lost messages", 8),
                percent(draws, "repeated messages", 8),
                percent(draws, "garbled chunks", 8));
    }

    private static int percent(SimChance draws, String feature, int most) {
        return draws.has(feature, 70) ? 1 + draws.of(feature).nextInt(most) : 0;
    }

    @Override
    public void onFaultyStep() {
        int perMille = stormPerMille * (isElecting() ? ELECTION_FACTOR : 1);
        if (!faults.isEmpty() && chance.nextInt(1_000) < perMille) {
            strike(faults.get(chance.nextInt(faults.size())), target());
        }
        if (chance.nextInt(1_000) < mendPerMille) mend(any());
    }

    @Override
    public void heal(List<SimNode> healed) {
        run.network().set(SimNetwork.Weather.FINE);
    }

    private boolean isElecting() {
        for (SimNode n : nodes) {
            LeaderPhase phase = n.leader.phase();
            if (phase.holdsTerm() && phase != LeaderPhase.SERVING) return true;
        }
        return false;
    }

    private SimNode any() {
        return nodes.get(chance.nextInt(nodes.size()));
    }

    /** Picks a node for a fault, with a bias towards leaders. */
    private SimNode target() {
        List<SimNode> leading = nodes.stream().filter(n -> n.leading).toList();
        if (leading.isEmpty() || chance.nextBoolean()) return any();
        return leading.get(chance.nextInt(leading.size()));
    }

    private void strike(Fault fault, SimNode n) {
        switch (fault) {
            case CRASH -> crash(n);
            case TORN_WRITE -> run.arm(n, TORN.get(chance.nextInt(TORN.size())));
            case JOURNAL_FAILURE -> ifRunning(n, () -> run.failJournal(n));
            case PAUSE -> run.pause(n);
            case HUNG_DATABASE -> ifRunning(n, () -> run.hang(n));
            case FULL_DISK -> run.fill(n);
            case LOST_DISK -> wipe(n);
            case OLD_DISK -> restoreOldDisk();
            case CORRUPT_SNAPSHOT -> corruptSnapshot(n);
            case PARTITION -> partition(n, chance.nextBoolean());
            case SLANDER -> reportLost(n);
            case RIVAL -> startRival(any());
            case USURPER -> {
                partition(n, true);
                reportLost(n);
                startRival(any());
            }
            case RESTART_OF_THE_OTHERS -> {
                partition(n, true);
                for (SimNode other : nodes) if (other != n && other.up) restart(other);
            }
            case LEADER_RESTART -> ifRunning(n, () -> run.process(n).restartLeader());
            case TRANSFER -> ifRunning(n, () -> run.process(n).move(Optional.empty()));
        }
    }

    private void ifRunning(SimNode n, Runnable fault) {
        if (run.runs(n)) fault.run();
    }

    private void crash(SimNode n) {
        run.crash(n);
        if (chance.nextInt(4) != 0) reportLost(n);
    }

    private void restart(SimNode n) {
        run.crash(n);
        run.start(n);
    }

    private void reportLost(SimNode n) {
        for (SimNode other : nodes) run.reportLost(n, other, chance.nextInt(REPORT_MILLIS_MAX));
    }

    private void startRival(SimNode n) {
        ifRunning(n, () -> run.process(n).startRival(chance.nextBoolean()));
    }

    /** Ends some of the node's faults, and sometimes those of the network. */
    private void mend(SimNode n) {
        if (chance.nextInt(4) == 0) run.healNetwork();
        if (!n.up) run.start(n);
        for (SimNode other : nodes) run.reportReturned(n, other, 0);
        if (chance.nextInt(3) != 0) return;
        run.resume(n);
        run.relent(n);
        if (n.host.hangs) run.unhang(n);
        if (n.host.full) run.free(n);
    }

    private void partition(SimNode n, boolean full) {
        for (SimNode other : nodes) {
            if (other == n || (!full && chance.nextBoolean())) continue;
            int way = full ? 2 : chance.nextInt(3);
            if (way != 0) run.cut(n, other);
            if (way != 1) run.cut(other, n);
        }
    }

    private void wipe(SimNode n) {
        if (!run.disks().mayLose(n, wipedBefore)) return;
        boolean founded = run.world().ledger().isFounded();
        wipedBefore |= !founded;
        crash(n);
        run.erase(n);
        if (founded && run.settings().joiners() > 0 && chance.nextBoolean()) run.join(n);
    }

    private void restoreOldDisk() {
        for (SimNode n : nodes) {
            if (!run.disks().mayReturn(n) || !run.disks().mayLose(n, wipedBefore)) continue;
            crash(n);
            run.restoreOldDisk(n);
            return;
        }
    }

    /** Corrupts the newest snapshot, or both snapshots, often while the process is down. */
    private void corruptSnapshot(SimNode n) {
        if (n.state.snapshot().isEmpty() || !run.disks().mayLose(n, wipedBefore)) return;
        boolean down = chance.nextInt(3) != 0;
        if (down) run.crash(n);
        run.flip(n, chance.nextInt(3), "newest");
        if (chance.nextInt(4) == 0 && n.state.snapshots().before().isPresent()) {
            run.flip(n, chance.nextInt(3), "before");
        }
        if (down) run.start(n);
    }
}
