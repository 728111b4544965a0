package io.ringfence.protocol.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks liveness as TigerBeetle does. The nodes of a majority, the core, heal. Every fault outside
 * the core stays, and no process or leader is stopped or restarted, because that could hide a state
 * in which the group is stuck. The core has to commit writes and to catch up in bounded time.
 */
final class SimCore {
    /** The longest wait for a snapshot transfer, in steps of the faulty phase. */
    private static final int WAITING_STEPS_MAX = 600;

    private static final int REQUEST_MILLIS = 2_000;

    /** What happens to a node outside the core, in addition to the faults that it has. */
    private enum Fate {
        AS_IT_IS,
        DEAD,
        REPORTED_DEAD,
        PAUSED,
        CUT_OFF,
        DEAF,
        MUTE,
        /** Each of its links is cut or not, in each direction. */
        HALF_CONNECTED,
        FULL,
        HUNG
    }

    private final Simulation run;
    private final SplittableRandom chance;
    private final List<SimNode> outside = new ArrayList<>();
    private final List<String> fates = new ArrayList<>();
    private int waitingSteps;

    SimCore(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("core");
        boolean waits = run.draws().has("lost source", 60) && run.settings().takesSnapshots();
        this.waitingSteps = waits ? WAITING_STEPS_MAX : 0;
    }

    /** Whether the faulty phase goes on, so that the source of a snapshot can be lost for good. */
    boolean awaitsItsMoment() {
        return waitingSteps-- > 0 && source().filter(this::isSpare).isEmpty();
    }

    /** A node from which another is fetching a snapshot. */
    private Optional<SimNode> source() {
        return run.world().links().inFlight().stream()
                .filter(p -> p.message() instanceof SnapshotChunkMessage.FetchChunk)
                .map(p -> run.world().node(p.to()))
                .findFirst();
    }

    /** Whether the nodes that are not outside yet are a majority even without this one. */
    private boolean isSpare(SimNode n) {
        // A group that has never served may still need all of its members to start.
        if (run.world().ledger().done() == 0) return false;
        List<SimNode> lost = new ArrayList<>(outside);
        lost.add(n);
        return run.disks().mayLoseAll(lost);
    }

    void check() {
        source().filter(this::isSpare).ifPresent(outside::add);
        if (!outside.isEmpty()) run.count("sources of snapshots lost");
        List<SimNode> core = new ArrayList<>(run.nodes());
        core.removeAll(outside);
        for (SimNode n : shuffled(core)) if (isSpare(n)) outside.add(n);
        core.removeAll(outside);
        if (outside.isEmpty()) return;
        run.count("cores checked");
        outside.forEach(this::doom);
        run.heal(core);
        String faults = ", with " + String.join(", ", fates);
        run.requireWrites("a healed majority commits writes" + faults, run.servingMillis());
        run.require(
                "a healed majority catches up" + faults,
                run.catchUpMillis(),
                () -> isCaughtUp(core));
        if (run.settings().joiners() > 0) replaceDeadVoter(core);
    }

    private List<SimNode> shuffled(List<SimNode> nodes) {
        List<SimNode> shuffled = new ArrayList<>();
        for (SimNode n : nodes) shuffled.add(chance.nextInt(shuffled.size() + 1), n);
        return shuffled;
    }

    /** Gives the node one more fault. */
    void doom(SimNode n) {
        Fate fate = Fate.values()[chance.nextInt(Fate.values().length)];
        fates.add(n + " " + fate);
        switch (fate) {
            case AS_IT_IS -> {}
            case DEAD -> run.crash(n);
            case REPORTED_DEAD -> {
                run.crash(n);
                run.nodes().forEach(other -> run.reportLost(n, other, 0));
            }
            case PAUSED -> run.pause(n);
            case CUT_OFF -> cut(n, 100, 100);
            case DEAF -> cut(n, 0, 100);
            case MUTE -> cut(n, 100, 0);
            case HALF_CONNECTED -> cut(n, 40, 40);
            case FULL -> run.fill(n);
            case HUNG -> run.hang(n);
        }
    }

    private void cut(SimNode n, int outPercent, int inPercent) {
        for (SimNode other : run.nodes()) {
            if (other == n) continue;
            if (chance.nextInt(100) < outPercent) run.cut(n, other);
            if (chance.nextInt(100) < inPercent) run.cut(other, n);
        }
    }

    /**
     * Entries come only from the leader. A leader outside the core that has a majority stays, so a
     * voter without a link to that leader cannot catch up.
     */
    private boolean isCaughtUp(List<SimNode> core) {
        Optional<SimNode> leader = run.leader();
        return leader.isPresent()
                && run.voters().stream()
                        .filter(n -> core.contains(n) && isLinked(n, leader.get()))
                        .allMatch(run::isCaughtUp);
    }

    private boolean isLinked(SimNode one, SimNode other) {
        return !run.world().links().isCut(one.id, other.id)
                && !run.world().links().isCut(other.id, one.id);
    }

    /** An operator replaces a dead voter with a node that heals for this purpose. */
    private void replaceDeadVoter(List<SimNode> core) {
        List<SimNode> voters = run.voters();
        Optional<SimNode> dead = voters.stream().filter(n -> !n.up).findFirst();
        Optional<SimNode> spare = run.nodes().stream().filter(n -> !voters.contains(n)).findFirst();
        if (dead.isEmpty() || spare.isEmpty() || !core.contains(run.leader().orElseThrow())) return;
        if (!core.contains(spare.get())) core.add(spare.get());
        run.heal(core);
        MemberChange change = new MemberChange.Replace(dead.get().id, spare.get().id);
        for (long left = run.catchUpMillis(); left > 0; left -= REQUEST_MILLIS) {
            run.leader().filter(run::runs).ifPresent(leader -> run.change(leader, change));
            if (run.await(REQUEST_MILLIS, () -> isWithout(dead.get()))) {
                run.count("dead voters replaced");
                return;
            }
        }
        throw new PropertyViolation("a voter that is lost can be replaced", fates + run.summary());
    }

    private boolean isWithout(SimNode dead) {
        Optional<Members> settled = run.members().filter(members -> !members.areChanging());
        return settled.filter(members -> members.voter(dead.id).isEmpty()).isPresent();
    }
}
