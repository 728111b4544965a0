package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Membership;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The simulation run for one seed. It first injects faults of every kind and checks safety. Then it
 * heals all faults, and checks that the group makes progress.
 */
final class Simulation extends SimOperations {

    private static final int FAULTY_STEPS = 2_500;
    private static final int DISASTERS_MAX = 2;
    private static final int PROMOTE_EVERY = 50;
    private static final int HEAL_ROUNDS = 3_000;
    private static final int ROUND_MILLIS = 20;
    private static final int BURST_MAX = 10_000;

    private final SimCluster world;
    private final SplittableRandom chance;
    private final List<SimNode> nodes;
    private final SimDisks disks;
    private final SimSettings settings;
    private final Set<SimNode> paused = new LinkedHashSet<>();
    private final SimFaultMix faultMix;
    private final int stormPerMille;
    private final int mendPerMille;
    private final boolean losesMajority;
    private final boolean promotes;
    private final Optional<SimClocks> clocks;
    private final boolean fillsUp;
    private final Optional<SimMembers> members;
    private final int changeEvery;

    /** A second random source, whose use does not change the main sequence of a seed. */
    private final SplittableRandom extraRandom;

    private final Optional<SimLateCopies> copies;
    private boolean wipedBefore;
    private long byLease;
    private int step;

    Simulation(SafetyRules rules, long seed) {
        this(rules, seed, false);
    }

    /**
     * @param leases whether leaders serve lease reads, and all nodes share one real time
     */
    Simulation(SafetyRules rules, long seed, boolean leases) {
        this(rules, seed, leases, false);
    }

    Simulation(SafetyRules rules, long seed, boolean leases, boolean changes) {
        this(rules, seed, leases, changes, UnaryOperator.identity(), false);
    }

    /** A run with an event-sourced state machine. */
    static Simulation deciding(SafetyRules rules, long seed) {
        return new Simulation(rules, seed, false, false, SimSettings::deciding, false);
    }

    /** A run with an event-sourced state machine that uses timers and outboxes. */
    static Simulation withEffects(SafetyRules rules, long seed) {
        return new Simulation(rules, seed, false, seed % 11 > 7, SimSettings::withEffects, false);
    }

    /** A run with the throughput optimizations. The seed selects its other features. */
    static Simulation tuned(SafetyRules rules, long seed) {
        UnaryOperator<SimSettings> kind = seed % 11 == 5 ? SimSettings::deciding : s -> s;
        return new Simulation(rules, seed, seed % 11 < 3, seed % 11 > 7, kind, true);
    }

    /**
     * @param changes whether an operator keeps changing the membership
     */
    private Simulation(
            SafetyRules rules,
            long seed,
            boolean leases,
            boolean changes,
            UnaryOperator<SimSettings> kind,
            boolean tuned) {
        this.chance = new SplittableRandom(seed);
        this.extraRandom = new SplittableRandom(31 * seed + 7);
        this.copies =
                changes ? Optional.of(new SimLateCopies(this, extraRandom)) : Optional.empty();
        this.losesMajority = seed % 5 == 0;
        // A disabled rule must be detected without an operator's help.
        this.promotes = rules == SafetyRules.ALL && seed % 3 == 0;
        this.fillsUp = seed % 7 == 0;
        int usual = chance.nextInt(8) == 0 ? 5 : 3;
        int replicas = changes && seed % 3 == 0 ? 1 : usual;
        boolean hasty = chance.nextInt(leases ? 2 : 3) == 0;
        SimSettings plain =
                tuned ? SimSettings.plain(hasty).forThroughput() : SimSettings.plain(hasty);
        SimSettings basis = seed % 2 == 0 || tuned ? plain.withSnapshots(chance) : plain;
        SimSettings timed = leases ? basis.withLease(300 + chance.nextInt(1_000)) : basis;
        SimSettings joined = changes ? timed.withJoiners(2 + chance.nextInt(2)) : timed;
        this.settings = kind.apply(joined);
        this.world = new SimCluster(rules, replicas, settings);
        this.nodes = new ArrayList<>(world.nodes().values());
        this.disks = new SimDisks(world, nodes);
        List<SimFaultMix> tempers = List.of(SimFaultMix.values());
        this.faultMix = tempers.get(chance.nextInt(tempers.size()));
        this.stormPerMille = 2 + chance.nextInt(faultMix.stormMaxPerMille);
        this.mendPerMille = 10 + chance.nextInt(40);
        this.changeEvery = seed % 4 == 1 ? 8 : 40;
        this.members = changes ? Optional.of(new SimMembers(chance, nodes)) : Optional.empty();
        this.clocks = leases ? Optional.of(new SimClocks(chance, nodes)) : Optional.empty();
    }

    @Override
    SimCluster world() {
        return world;
    }

    private void tick(SimNode n, long millis, long jump) {
        long bits = chance.nextLong();
        long passed = clocks.map(c -> c.since(n)).orElse(millis);
        long set = clocks.map(c -> c.jump(n)).orElse(jump);
        recorded("tick", n, passed, set, bits);
        world.tick(n, passed, set, bits);
        clocks.ifPresent(c -> c.ticked(n));
    }

    @Override
    String setting() {
        return world.roster().voters().size() + settings.toString();
    }

    @Override
    int step() {
        return step;
    }

    SimResult run() {
        for (SimNode n : nodes) start(n);
        lead(any());
        faultySteps();
        SimDisaster disaster = new SimDisaster(this, chance, disks);
        for (int i = 0; losesMajority && i < DISASTERS_MAX && disaster.strike(); i++) {
            paused.clear();
            copies.ifPresent(SimLateCopies::forget);
            lead(any());
            if (members.isPresent() && extraRandom.nextBoolean()) disaster.interrupt();
            faultySteps();
        }
        loseOne();
        heal();
        if (members.isPresent()) {
            if (voters().size() >= 3) new SimReplicaFaults(this, chance).fillUp();
            for (SimNode n : nodes) stopLeader(n);
            world.ledger().onEnd();
            return result();
        }
        if (fillsUp) new SimReplicaFaults(this, chance).fillUp();
        if (settings.takesSnapshots() && chance.nextInt(3) == 0) {
            new SimReplicaFaults(this, chance).diverge();
        }
        if (chance(settings.takesSnapshots(), 4)) new SimBlackout(this, chance).run();
        for (SimNode n : nodes) stopLeader(n);
        world.ledger().onEnd();
        return result();
    }

    private SimResult result() {
        return SimResult.of(world, byLease);
    }

    private void faultySteps() {
        for (int i = 0; i < FAULTY_STEPS; i++) {
            step++;
            faultyStep();
        }
    }

    private void loseOne() {
        SimNode lost = nodes.get(extraRandom.nextInt(nodes.size()));
        boolean spare = disks.isSettled() && disks.mayLose(lost, wipedBefore);
        // A group that has never served may still need all of its members to start.
        if (spare && world.ledger().done() > 0) new SimLoss(this, extraRandom, lost).run();
    }

    private SimNode any() {
        return nodes.get(chance.nextInt(nodes.size()));
    }

    private void faultyStep() {
        if (clocks.isPresent()) {
            clocks.get().passAny(any());
            // A lease is only useful if its responses arrive in time.
            for (int i = 0; i < 2; i++) if (!world.network().isEmpty()) network();
            if (chance.nextInt(3) == 0) client();
        }
        if (promotes && step % PROMOTE_EVERY == 0) promoteAny();
        if (members.isPresent() && step % changeEvery == 0) changeMembers();
        copies.ifPresent(SimLateCopies::deliverAny);
        int dice = chance.nextInt(1_000);
        if (dice < stormPerMille) fault();
        else if (dice < stormPerMille + mendPerMille) mend();
        else if (dice < 200) tickAny();
        else if (dice < 300) client();
        else if (settings.takesSnapshots() && dice < 480) workOrFail(any());
        else network();
        if (world.network().size() > 200) lose(chance.nextInt(100));
    }

    /** An operator forces a new epoch. Uses no random numbers. */
    private void promoteAny() {
        for (SimNode n : nodes) if (n.up && n.leading && !paused.contains(n)) promote(n);
    }

    private void changeMembers() {
        for (SimNode n : nodes) {
            if (!n.up || !n.serves() || paused.contains(n)) continue;
            Members now = n.leader.replication().orElseThrow().membership().members();
            change(n, members.orElseThrow().next(now));
        }
    }

    private void tickAny() {
        SimNode n = any();
        if (paused.contains(n)) return;
        int dice = chance.nextInt(200);
        long millis = dice == 0 ? 5_000 : 5 + chance.nextInt(150);
        if (dice == 0) clocks.ifPresent(c -> c.pass(millis));
        long jump = dice == 1 ? chance.nextInt(2_000_000) - 1_000_000 : 0;
        tick(n, millis, jump);
    }

    private void client() {
        SimNode n = any();
        if (!n.up || !n.leading || paused.contains(n)) return;
        // With leases, reads matter more than writes.
        if ((chance.nextInt(3) != 0) != clocks.isPresent()) {
            write(n, step);
            return;
        }
        if (settings.takesSnapshots() && chance.nextInt(40) == 0) {
            mark(n);
            return;
        }
        if (clocks.isPresent() && chance.nextInt(4) != 0) {
            long before = n.leader.readsByLease();
            readByLease(n, clocks.get().since(n), clocks.get().jump(n));
            if (n.leader.readsByLease() > before) byLease++;
            return;
        }
        read(n);
    }

    private void workOrFail(SimNode n) {
        if (chance(n.store.jobs.peek() instanceof SimStore.Put, 20)) fail(n);
        else work(n);
    }

    /** Runs one step of the node's background jobs. */
    private void work(SimNode n) {
        if (paused.contains(n) || !n.up || n.store.jobs.isEmpty()) return;
        recorded("work", n, 1);
        world.work(n);
    }

    /** Delivers one message: usually in order, but also late, twice, or (if remote) never. */
    private void network() {
        int waiting = world.network().size();
        if (waiting == 0) {
            tickAny();
            return;
        }
        boolean inOrder = chance.nextInt(3) != 0;
        int position = inOrder ? 0 : chance.nextInt(waiting);
        SimCluster.Packet p = world.network().get(position);
        if (paused.contains(world.node(p.to()))) return;
        if (chance(p.message() instanceof SnapshotChunkMessage.ChunkFetched, 30)) garble(position);
        p = world.network().get(position);
        boolean local = p.from().equals(p.to());
        if (copies.isPresent()) copies.get().keepAny(position);
        int dice = chance.nextInt(100);
        if (dice < 4) {
            // Twice: once now, once later.
            recorded("again #" + position);
            world.deliver(p);
        } else if (dice < 8 && !local) {
            lose(position);
        } else {
            deliver(position);
        }
    }

    private void fault() {
        SimNode n = target();
        // The report may be false. It is only a hint, and must not affect safety.
        if (step % 2 == 0) lost(n);
        if (clocks.isPresent() && n.leading && chance.nextBoolean()) {
            usurp(n, any());
            return;
        }
        int dice = chance.nextInt(faultMix.total());
        if ((dice -= faultMix.crash) < 0) {
            if (n.up && chance.nextInt(3) == 0) failJournal(n);
            else if (n.up) crash(n);
        } else if ((dice -= faultMix.tear) < 0) {
            SimNode.Crash[] kinds = SimNode.Crash.values();
            arm(n, kinds[1 + chance.nextInt(kinds.length - 1)]);
        } else if ((dice -= faultMix.wipe) < 0) {
            wipe(n);
        } else if ((dice -= faultMix.partition) < 0) {
            if (chance.nextInt(3) == 0) paused.add(n);
            else partition(n);
        } else if (n.leading) {
            if (clocks.isPresent() && n.up && chance.nextBoolean()) endLease(n);
            stopLeader(n);
            // The leader's actor restarts, and keeps its mailbox.
            if (chance.nextBoolean()) lead(n);
        } else {
            lead(n);
        }
    }

    /** Picks a node for a fault, with a bias towards the leader. */
    private SimNode target() {
        if (chance.nextBoolean()) return any();
        for (SimNode n : nodes) if (n.up && n.leading) return n;
        return any();
    }

    /** Randomly heals a fault, and starts a leader if none is running. */
    private void mend() {
        if (chance.nextInt(4) == 0) healNetwork();
        SimNode n = any();
        if (chance.nextInt(4) == 0) paused.remove(n);
        if (!n.up) start(n);
        // The others give up on a paused leader, which still runs when its process resumes.
        boolean placed =
                nodes.stream().anyMatch(each -> each.up && each.leading && !paused.contains(each));
        // In a split brain, each side starts a leader.
        boolean split = members.isPresent() && extraRandom.nextInt(3) == 0;
        if ((!placed || split) && !n.leading) lead(n);
    }

    private void partition(SimNode n) {
        boolean full = chance.nextBoolean();
        for (SimNode other : nodes) {
            if (other == n || (!full && chance.nextBoolean())) continue;
            int way = full ? 2 : chance.nextInt(3);
            if (way != 0) cut(n, other);
            if (way != 1) cut(other, n);
        }
    }

    private void wipe(SimNode n) {
        if (!disks.mayLose(n, wipedBefore)) return;
        if (chance(disks.mayReturn(n), 3)) {
            if (n.up) crash(n);
            restoreOldDisk(n);
            return;
        }
        if (chance(settings.takesSnapshots(), 2) && n.recovered().snapshot().isPresent()) {
            corruptSnapshot(n);
            return;
        }
        if (!world.ledger().isFounded()) wipedBefore = true;
        if (n.up) crash(n);
        erase(n);
        if (members.isPresent() && world.ledger().isFounded() && extraRandom.nextBoolean()) join(n);
    }

    /** Corrupts the newest snapshot, or both snapshots, often while the process is down. */
    private void corruptSnapshot(SimNode n) {
        boolean both = chance.nextInt(4) == 0;
        boolean down = chance.nextInt(3) != 0;
        if (down && n.up) crash(n);
        flip(n, chance.nextInt(3), "newest");
        if (both && n.recovered().snapshots().before().isPresent()) {
            flip(n, chance.nextInt(3), "before");
        }
        if (down) start(n);
    }

    /** True once in {@code oneIn} times. Draws no random number unless {@code possible}. */
    private boolean chance(boolean possible, int oneIn) {
        return possible && chance.nextInt(oneIn) == 0;
    }

    boolean isPaused(SimNode n) {
        return paused.contains(n);
    }

    /** Heals the network, starts these nodes, and stops their leaders. */
    void repair(List<SimNode> broken) {
        paused.clear();
        healNetwork();
        for (SimNode n : broken) {
            arm(n, SimNode.Crash.NONE);
            if (!n.up) start(n);
            if (n.leading) stopLeader(n);
        }
    }

    private void heal() {
        repair(nodes);
        lead(any());
        long before = world.ledger().done();
        for (int round = 0; round < HEAL_ROUNDS; round++) {
            writeRound(round);
            if (world.ledger().done() > before + 3 && isHealthy()) return;
            if (world.ledger().done() == before && round == timeoutRounds()) break;
        }
        throw new PropertyViolation(
                "progress after the heal",
                "no write was done in time, or a replica lags in the end: " + summary());
    }

    /** The rounds that a healed group may take to serve, since stale leaders linger for a while. */
    int timeoutRounds() {
        // A snapshot is offered after two more intervals, if a voter never reports on it.
        int intervals = settings.takesSnapshots() ? 3 : 1;
        return (int) (intervals * settings.leader().checkQuorumMillis() + 8_000) / ROUND_MILLIS;
    }

    /** A round with ever fewer writes, because a snapshot transfer may not keep up otherwise. */
    void writeRound(int round) {
        idleRound();
        if (round % (1 + round / 200) != 0) return;
        for (SimNode n : nodes) if (n.serves()) propose(n);
    }

    /** A round of messages, ticks and background jobs, without writes. */
    void idleRound() {
        messageRound();
        for (SimNode n : nodes) for (int i = 0; i < 2; i++) work(n);
    }

    /** A round of messages and ticks only. */
    void messageRound() {
        step++;
        clocks.ifPresent(c -> c.pass(ROUND_MILLIS));
        int burst = world.network().size();
        Ledger.check(burst < BURST_MAX, "messages do not multiply", burst + " are on their way");
        for (int i = 0; i < burst; i++) deliver(0);
        for (SimNode n : nodes) tick(n, ROUND_MILLIS, 0);
    }

    boolean isHealthy() {
        long least = world.ledger().committedEntries() - 40L;
        Set<ReplicaId> voters = voters();
        return !voters.isEmpty()
                && nodes.stream()
                        .filter(n -> voters.contains(n.id))
                        .allMatch(n -> world.quorumCheck().isSound(n) && n.applied >= least);
    }

    /** All nodes, or with membership changes the leader's voters, once no change is in progress. */
    private Set<ReplicaId> voters() {
        if (members.isEmpty()) return world.nodes().keySet();
        for (SimNode n : nodes) {
            if (!n.up || !n.serves()) continue;
            Membership now = n.leader.replication().orElseThrow().membership();
            return now.members().areChanging() ? Set.of() : now.members().voters().keySet();
        }
        return Set.of();
    }

    String summary() {
        StringBuilder text = new StringBuilder();
        for (SimNode n : nodes) text.append("\n  ").append(n.line());
        return text.toString();
    }
}
