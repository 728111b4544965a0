package io.ringfence.protocol.simulation;

import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.leader.ManagerMessage;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A simulated cluster that runs by itself in one real time. Its nodes get ticks, do their
 * background jobs, and start and stop leaders, and its messages arrive after a delay.
 */
class SimTurns extends SimOperations implements SimPlacement {
    /** The same value as in {@code ElectionTimes}. */
    private static final long TURN_MILLIS = 200;

    /** A process, and its scheduling. */
    private static final class Running {
        private final SimProcess process;
        private final List<Runnable> overdue = new ArrayList<>();
        private long pausedUntilMillis;
        private int ticks;
        private boolean works;

        private Running(SimProcess process) {
            this.process = process;
        }
    }

    private final SimCluster world;
    private final SimSettings settings;
    private final SplittableRandom chance;
    private final SimTime time = new SimTime(this::elapse);
    private final SimNetwork network;
    private final Candidacy.Times times;
    private final List<SimNode> nodes;
    private final Map<SimNode, Running> running = new HashMap<>();
    private final Map<LeaderId, SimProcess.Leader> leaders = new HashMap<>();

    SimTurns(SafetyRules rules, int replicas, SimSettings settings, SplittableRandom chance) {
        this.world = new SimCluster(rules, replicas, settings);
        this.settings = settings;
        this.chance = chance;
        this.network = new SimNetwork(this, chance.split());
        this.nodes = List.copyOf(world.nodes().values());
        long election = settings.leader().electionTimeoutMillis();
        long silence = settings.pace() == SimSettings.Pace.PATIENT ? 3_200 : election;
        this.times =
                new Candidacy.Times(
                        silence, TURN_MILLIS, election, settings.leader().backoffMillis());
        world.place(this);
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

    /** The process of a node that is up. */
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
            text.append(n.full ? "(full) " : "").append(n.hangs ? "(hangs) " : "").append(n.line());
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
                bury(n);
                continue;
            }
            r.process.onStep();
            if (!r.works && !n.hangs && !n.store.jobs.isEmpty()) {
                long slowMillis = n.store.jobs.peek() instanceof SimStore.Put ? n.chunkMillis : 0;
                workIn(n, r, network.latencyMillis() + slowMillis);
            }
        }
        network.post();
    }

    /** Sends a notification from one process to another, which is lost if the link is cut. */
    final void signal(SimNode from, SimNode to, Consumer<SimProcess> notice) {
        if (world.links().isCut(from.id, to.id)) return;
        at(to, network.latencyMillis(), () -> notice.accept(process(to)));
    }

    // Processes.

    /** Starts the node's process, which then joins the cluster. */
    @Override
    final void start(SimNode n) {
        bury(n);
        if (n.suspendedUntilMillis > world.realMillis()) stopMonotonicClock(n, 0);
        super.start(n);
        running.put(n, new Running(new SimProcess(this, n)));
        tick(n);
        process(n).decide(new ManagerMessage.Check());
        at(n, 50L + chance.nextInt(100), () -> meet(n));
    }

    private void meet(SimNode n) {
        process(n).onMember();
        for (SimNode other : nodes) {
            if (other == n || !other.up || !process(other).isMember()) continue;
            long later = chance.nextInt(20);
            at(other, later, () -> process(other).onJoined(n.id));
            at(n, later, () -> process(n).onJoined(other.id));
        }
    }

    /** A node can neither send nor receive until it has joined the cluster. */
    final boolean areMembers(SimNode from, SimNode to) {
        return from == to || (process(to).isMember() && (!from.up || process(from).isMember()));
    }

    /** Kills the process, if it is up, without notifying the other nodes. */
    @Override
    final void crash(SimNode n) {
        if (n.up) super.crash(n);
        bury(n);
    }

    private void bury(SimNode n) {
        running.remove(n);
        if (n.leading) stopLeader(n);
        if (n.hangs) unhang(n);
        network.release(n);
    }

    /** After that delay, {@code to} learns that the process of {@code n} has exited. */
    final void reportLost(SimNode n, SimNode to, long delayMillis) {
        if (n != to) at(to, delayMillis, () -> process(to).onNodeLost(n.id));
    }

    /** After that delay, {@code to} learns that {@code n} is up after all. */
    final void reportReturned(SimNode n, SimNode to, long delayMillis) {
        if (n.up) at(to, delayMillis, () -> process(to).onReturned(n.id));
    }

    @Override
    final void unhang(SimNode n) {
        super.unhang(n);
        network.release(n);
    }

    /** Whether the process is up, and is not paused. */
    final boolean runs(SimNode n) {
        return n.up && !isPaused(n);
    }

    final boolean isPaused(SimNode n) {
        return n.up && running.get(n).pausedUntilMillis > 0;
    }

    /** Pauses the process, if it is up, until {@link #resume}. Its clocks run on. */
    final void pause(SimNode n) {
        if (n.up) running.get(n).pausedUntilMillis = Long.MAX_VALUE;
    }

    /** Pauses the process for at least that long. */
    final void pause(SimNode n, long millis) {
        long until = time.millis() + millis;
        if (!n.up || millis == 0 || until <= running.get(n).pausedUntilMillis) return;
        Running r = running.get(n);
        r.pausedUntilMillis = until;
        in(
                millis,
                () -> {
                    if (running.get(n) == r && r.pausedUntilMillis == until) resume(n);
                });
    }

    /** Ends a pause, but not before the monotonic clock of a suspended machine runs again. */
    final void resume(SimNode n) {
        if (!isPaused(n)) return;
        long suspended = n.suspendedUntilMillis - world.realMillis();
        if (suspended > 0) {
            running.get(n).pausedUntilMillis = 0;
            pause(n, suspended);
            return;
        }
        Running r = running.get(n);
        r.pausedUntilMillis = 0;
        // A process that wakes up may handle its messages before its timers, or after them.
        boolean messagesFirst = chance.nextBoolean();
        if (messagesFirst) network.release(n);
        r.overdue.forEach(task -> at(n, 0, task));
        r.overdue.clear();
        network.release(n);
    }

    /** A leader that has just started gets its first tick at once. */
    final void wake(SimNode n) {
        tickNow(n, chance.nextLong());
        tickIn(n, tickMillis());
    }

    private void tick(SimNode n) {
        long bits = chance.nextLong();
        process(n).givesWay(new Local.Tick(n.nowMillis, n.wallMillis, bits));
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
        workIn(n, running.get(n), millis);
    }

    private void workIn(SimNode n, Running r, long delayMillis) {
        r.works = true;
        at(
                n,
                delayMillis,
                () -> {
                    r.works = false;
                    if (!n.hangs) work(n);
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
}
