package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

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
    private final List<SimNode> core = new ArrayList<>();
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
        core.addAll(run.nodes());
        core.removeAll(outside);
        for (SimNode n : shuffled(core)) if (isSpare(n)) outside.add(n);
        core.removeAll(outside);
        if (outside.isEmpty()) return;
        run.count("cores checked");
        outside.forEach(this::doom);
        run.heal(core);
        Members initial = committed();
        require("commits writes", run.servingMillis(), run.moreWrites(), initial);
        require("catches up", run.catchUpMillis(), this::isCaughtUp, initial);
        if (run.settings().joiners() > 0) replaceDeadVoter(initial);
    }

    private void require(String what, long limitMillis, BooleanSupplier done, Members initial) {
        String property = "a healed majority " + what + ", with " + String.join(", ", fates);
        while (!run.await(limitMillis, done)) {
            if (!healPromoted(initial)) throw run.timeout(property, limitMillis);
        }
    }

    /**
     * A change that was requested earlier may promote a learner outside the core, if that learner
     * responds to the leader. Once such a change is committed, the core may be no majority any
     * more. Only then do the promoted learners heal too, and the wait starts again.
     */
    private boolean healPromoted(Members initial) {
        Members now = committed();
        Set<ReplicaId> sound = new TreeSet<>();
        for (SimNode n : core) if (run.world().quorumCheck().isSound(n)) sound.add(n.id);
        List<SimNode> promoted = new ArrayList<>(outside);
        promoted.removeAll(core);
        promoted.removeIf(n -> now.voter(n.id).isEmpty() || initial.voter(n.id).isPresent());
        if (promoted.isEmpty() || Quorum.of(now).isMetBy(sound)) return false;
        run.count("promoted learners healed");
        core.addAll(promoted);
        run.heal(core);
        return true;
    }

    private Members committed() {
        Ledger ledger = run.world().ledger();
        return ledger.membersAfter(ledger.committedEntries()).members();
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
    private boolean isCaughtUp() {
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
    private void replaceDeadVoter(Members initial) {
        List<SimNode> voters = run.voters();
        Optional<SimNode> dead = voters.stream().filter(n -> !n.up).findFirst();
        Optional<SimNode> spare = run.nodes().stream().filter(n -> !voters.contains(n)).findFirst();
        if (dead.isEmpty() || spare.isEmpty() || !core.contains(run.leader().orElseThrow())) return;
        if (!core.contains(spare.get())) core.add(spare.get());
        run.heal(core);
        MemberChange change = new MemberChange.Replace(dead.get().id, spare.get().id);
        do {
            for (long left = run.catchUpMillis(); left > 0; left -= REQUEST_MILLIS) {
                run.leader().filter(run::runs).ifPresent(leader -> run.change(leader, change));
                if (run.await(REQUEST_MILLIS, () -> isWithout(dead.get()))) {
                    run.count("dead voters replaced");
                    return;
                }
            }
        } while (healPromoted(initial));
        throw new PropertyViolation("a voter that is lost can be replaced", fates + run.summary());
    }

    private boolean isWithout(SimNode dead) {
        Optional<Members> settled = run.members().filter(members -> !members.areChanging());
        return settled.filter(members -> members.voter(dead.id).isEmpty()).isPresent();
    }
}
