package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.leader.Candidacy;
import io.ringfence.protocol.internal.leader.ManagerMessage;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A simulated group that runs by itself in one real time. Its replicas get ticks, do their
 * background jobs, and start and stop leaders, and its messages arrive after a delay.
 *
 * <p>Several groups can run on the same nodes. What happens to a process, a machine or a link then
 * happens to them all, whichever group is asked to do it. A process starts the replica of the first
 * group, and the others wait for {@link #startReplica}.
 */
class SimTurns extends SimOperations implements SimPlacement {
    /** The same value as in {@code Settings}. */
    private static final long TURN_MILLIS = 200;

    /** The actors of a replica that runs, and their scheduling. */
    private static final class Running {
        private final SimProcess process;
        private final List<Runnable> overdue = new ArrayList<>();

        private int ticks;
        private boolean works;

        private Running(SimProcess process) {
            this.process = process;
        }
    }

    private final SimCluster world;
    private final SimSettings settings;
    private final SplittableRandom chance;
    private final SimTime time;

    /** All groups on these nodes. They share this list, and the next set. */
    private final List<SimTurns> groups;

    /** The groups that an operation of another group has changed. */
    private final Set<SimTurns> unsettled;

    private final SimNetwork network;
    private final Candidacy.Times times;
    private final List<SimNode> nodes;
    private final Map<SimNode, Running> running = new HashMap<>();
    private final Map<LeaderId, SimProcess.Leader> leaders = new HashMap<>();

    private Consumer<SimNode> started = n -> {};

    SimTurns(SafetyRules rules, int replicas, SimSettings settings, SplittableRandom chance) {
        this(new SimCluster(rules, replicas, settings), chance, Optional.empty());
    }

    /** With {@code first}, the group runs on the nodes of that one. */
    SimTurns(SimCluster world, SplittableRandom chance, Optional<SimTurns> first) {
        this.world = world;
        this.time = first.map(SimTurns::time).orElseGet(() -> new SimTime(this::elapse));
        this.groups = first.map(SimTurns::groups).orElseGet(ArrayList::new);
        this.unsettled = first.map(group -> group.unsettled).orElseGet(LinkedHashSet::new);
        this.settings = world.settings();
        this.chance = chance;
        this.network = new SimNetwork(this, chance.split());
        this.nodes = List.copyOf(world.nodes().values());
        long election = settings.leader().electionTimeoutMillis();
        long silence = settings.pace() == SimSettings.Pace.PATIENT ? 3_200 : election;
        this.times =
                new Candidacy.Times(
                        silence, TURN_MILLIS, election, settings.leader().backoffMillis());
        world.leaders().place(this);
        groups.add(this);
    }

    @Override
    final SimCluster world() {
        return world;
    }

    final SimSettings settings() {
        return settings;
    }

    final SimTime time() {
        return time;
    }

    final SimNetwork network() {
        return network;
    }

    final SplittableRandom chance() {
        return chance;
    }

    final long tickMillis() {
        return settings.tickMillis();
    }

    final List<SimNode> nodes() {
        return nodes;
    }

    final Candidacy.Times times() {
        return times;
    }

    final List<SimTurns> groups() {
        return groups;
    }

    /** What this group has on the node of {@code n}, which may belong to another group. */
    final SimNode beside(SimNode n) {
        return world.node(n.id);
    }

    private SimTurns first() {
        return groups.get(0);
    }

    /** Does something to each group's part of the node. */
    private void onNode(SimNode n, BiConsumer<SimTurns, SimNode> operation) {
        for (SimTurns group : groups) {
            operation.accept(group, group.beside(n));
            if (group != this) unsettled.add(group);
        }
    }

    /** The actors of a replica that is up. */
    final SimProcess process(SimNode n) {
        return running.get(n).process;
    }

    /** The actor of each campaign so far. */
    final Map<LeaderId, SimProcess.Leader> leaders() {
        return leaders;
    }

    final String summary() {
        StringBuilder text = new StringBuilder();
        for (SimNode n : nodes) {
            text.append("\n  ").append(!n.up ? "(down) " : isPaused(n) ? "(paused) " : "");
            text.append(n.host.full ? "(full) " : "")
                    .append(n.host.hangs ? "(hangs) " : "")
                    .append(n.line());
        }
        return text.toString();
    }

    // Scheduling.

    /** Schedules a task outside the processes. */
    final void in(long delayMillis, Runnable task) {
        time.in(
                delayMillis,
                () -> {
                    task.run();
                    settle();
                });
    }

    /** Schedules a task in the node's process. A pause delays the task, and a crash cancels it. */
    final void at(SimNode n, long delayMillis, Runnable task) {
        Running owner = running.get(n);
        if (owner != null) in(delayMillis, () -> run(n, owner, task));
    }

    private void run(SimNode n, Running owner, Runnable task) {
        if (running.get(n) != owner) return;
        if (isPaused(n)) owner.overdue.add(task);
        else task.run();
    }

    /** Lets the processes react to the operations so far, and schedules what these have caused. */
    final void settle() {
        for (SimNode n : nodes) {
            Running r = running.get(n);
            if (r == null) continue;
            if (!n.up) {
                crash(n);
                continue;
            }
            r.process.onStep();
            if (!r.works && !n.host.hangs && !n.store.jobs.isEmpty()) {
                long slowMillis = n.store.jobs.peek() instanceof SimStore.Put ? n.chunkMillis : 0;
                workIn(n, r, network.latencyMillis() + slowMillis);
            }
        }
        network.post();
        unsettled.remove(this);
        while (!unsettled.isEmpty()) unsettled.iterator().next().settle();
    }

    /** Called every few milliseconds while time passes for any of the groups. */
    void onStep() {}

    /** Sends a notification from one process to another, which is lost if the link is cut. */
    final void signal(SimNode from, SimNode to, Consumer<SimProcess> notice) {
        if (world.links().isCut(from.id, to.id)) return;
        at(to, network.latencyMillis(), () -> notice.accept(process(to)));
    }

    // Processes.

    /** Passes on each node of the first group whose process has just started. */
    final void observeStarts(Consumer<SimNode> nodes) {
        started = nodes;
    }

    /** Starts the node's process, which then joins the cluster. */
    @Override
    final void start(SimNode n) {
        if (first() != this) {
            if (!isUp(n)) first().start(first().beside(n));
            unsettled.add(first());
            return;
        }
        crash(n);
        if (n.host.suspendedUntilMillis > world.hosts().realMillis()) stopMonotonicClock(n, 0);
        startReplica(n);
        at(n, 50L + chance.nextInt(100), () -> meet(n));
        started.accept(n);
    }

    /** Starts a replica in a process that is up. */
    final void startReplica(SimNode n) {
        super.start(n);
        running.put(n, new Running(new SimProcess(this, n)));
        if (first() != this) process(n).adoptView(first().process(first().beside(n)));
        tick(n);
        process(n).decide(new ManagerMessage.Check());
    }

    /** Stops a replica, if it runs, and leaves its process up. */
    final void stopReplica(SimNode n) {
        if (n.up) super.crash(n);
        running.remove(n);
        if (n.leading) stopLeader(n);
        network.release(n);
    }

    private void meet(SimNode n) {
        tell(n, SimProcess::onMember);
        for (SimNode other : nodes) {
            if (other == n || !other.up || !process(other).isMember()) continue;
            long later = chance.nextInt(20);
            tell(other, later, process -> process.onJoined(n.id));
            tell(n, later, process -> process.onJoined(other.id));
        }
    }

    /** News of the cluster reaches all replicas of the node. */
    private void tell(SimNode n, Consumer<SimProcess> news) {
        onNode(
                n,
                (group, each) -> {
                    if (each.up) news.accept(group.process(each));
                });
    }

    private void tell(SimNode n, long delayMillis, Consumer<SimProcess> news) {
        first().at(first().beside(n), delayMillis, () -> first().tell(n, news));
    }

    /** A node can neither send nor receive until it has joined the cluster. */
    final boolean areMembers(SimNode from, SimNode to) {
        return from == to || (process(to).isMember() && (!from.up || process(from).isMember()));
    }

    /** Kills the process, if it is up, without notifying the other nodes. */
    @Override
    final void crash(SimNode n) {
        onNode(n, SimTurns::stopReplica);
        n.host.pausedUntilMillis = 0;
        if (n.host.hangs) unhang(n);
    }

    /** The disk of a node whose process is down loses the replicas of all groups. */
    @Override
    final void erase(SimNode n) {
        onNode(n, SimTurns::eraseReplica);
    }

    final void eraseReplica(SimNode n) {
        super.erase(n);
    }

    /** After that delay, {@code to} learns that the process of {@code n} has exited. */
    final void reportLost(SimNode n, SimNode to, long delayMillis) {
        if (n != to) tell(to, delayMillis, process -> process.onNodeLost(n.id));
    }

    /** After that delay, {@code to} learns that {@code n} is up after all. */
    final void reportReturned(SimNode n, SimNode to, long delayMillis) {
        if (isUp(n)) tell(to, delayMillis, process -> process.onReturned(n.id));
    }

    @Override
    final void unhang(SimNode n) {
        super.unhang(n);
        onNode(n, (group, each) -> group.network.release(each));
    }

    /** Whether the node's process is up, with or without a replica of this group. */
    final boolean isUp(SimNode n) {
        return first().beside(n).up;
    }

    /** Whether the replica is up, and is not paused. */
    final boolean runs(SimNode n) {
        return n.up && !isPaused(n);
    }

    final boolean isPaused(SimNode n) {
        return n.host.pausedUntilMillis > 0 && isUp(n);
    }

    /** Pauses the process, if it is up, until {@link #resume}. Its clocks run on. */
    final void pause(SimNode n) {
        if (isUp(n)) n.host.pausedUntilMillis = Long.MAX_VALUE;
    }

    /** Pauses the process for at least that long. */
    final void pause(SimNode n, long millis) {
        long until = time.millis() + millis;
        if (!isUp(n) || millis == 0 || until <= n.host.pausedUntilMillis) return;
        n.host.pausedUntilMillis = until;
        in(
                millis,
                () -> {
                    if (n.host.pausedUntilMillis == until) resume(n);
                });
    }

    /** Ends a pause, but not before the monotonic clock of a suspended machine runs again. */
    final void resume(SimNode n) {
        if (!isPaused(n)) return;
        n.host.pausedUntilMillis = 0;
        long suspended = n.host.suspendedUntilMillis - world.hosts().realMillis();
        if (suspended > 0) pause(n, suspended);
        else onNode(n, SimTurns::catchUp);
    }

    private void catchUp(SimNode n) {
        if (!n.up) return;
        // A process that wakes up may handle its messages before its timers, or after them.
        boolean messagesFirst = chance.nextBoolean();
        if (messagesFirst) network.release(n);
        List<Runnable> overdue = running.get(n).overdue;
        overdue.forEach(task -> at(n, 0, task));
        overdue.clear();
        network.release(n);
    }

    /** The node's leader no longer stays when it ought to yield to another. */
    final void relent(SimNode n) {
        if (n.up) process(n).relent();
    }

    /** A leader that has just started gets its first tick at once. */
    final void wake(SimNode n) {
        tickNow(n, chance.nextLong());
        tickIn(n, tickMillis());
    }

    private void tick(SimNode n) {
        long bits = chance.nextLong();
        process(n).givesWay(new Local.Tick(n.host.nowMillis, n.host.wallMillis, bits));
        tickNow(n, bits);
        tickIn(n, world.isIdle(n) ? settings.leader().heartbeatMillis() : tickMillis());
    }

    private void tickIn(SimNode n, long delayMillis) {
        Running r = running.get(n);
        int number = ++r.ticks;
        at(
                n,
                delayMillis,
                () -> {
                    if (number == r.ticks) tick(n);
                });
    }

    /** The background jobs of a process that has just started begin only after that time. */
    final void delayJobs(SimNode n, long millis) {
        if (n.up) workIn(n, running.get(n), millis);
    }

    private void workIn(SimNode n, Running r, long delayMillis) {
        r.works = true;
        at(
                n,
                delayMillis,
                () -> {
                    r.works = false;
                    if (!n.host.hangs) work(n);
                });
    }

    @Override
    public final void onHandOver(SimNode n) {
        process(n).onHandOver();
    }

    @Override
    public final void onEnd(SimNode n) {
        process(n).onEnd();
    }

    @Override
    public final void onRestart(SimNode n) {
        at(n, 0, () -> process(n).restartLeader());
    }
}
