package io.ringfence.protocol.simulation;

import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A simulated cluster whose nodes start leaders themselves, with staggered election timeouts. It
 * runs in virtual time, so that downtime can be measured.
 */
final class SimTurns extends SimOperations implements SimPlacement {
    static final long DRAIN_MILLIS = 3_000;

    /** The same value as in {@code LeaderManagerActor}. */
    static final long TURN_MILLIS = 200;

    private static final int WRITE_MILLIS = 100;

    private final SimCluster world;
    private final SimSettings settings;
    private final SplittableRandom chance;
    private final SimTime time = new SimTime();
    private final Candidacy.Times times;
    private final long tickMillis;
    private final List<SimNode> nodes;
    private final Map<ReplicaId, SimManager> managers = new LinkedHashMap<>();
    private final Map<LeaderId, Integer> runs = new HashMap<>();
    private final Map<ReplicaId, Long> pausedUntil = new HashMap<>();
    private final Map<ReplicaId, Long> joinsAt = new HashMap<>();
    private final Map<ReplicaId, SimSlowness> slowness = new HashMap<>();
    private final Map<ReplicaId, Long> writingUntil = new HashMap<>();
    private final Map<String, Long> arrivals = new HashMap<>();
    private int inFlight;
    private int lossPercent;
    private int latencyMillis = 3;
    private int step;

    SimTurns(SafetyRules rules, int replicas, SimSettings settings, SplittableRandom chance) {
        this.world = new SimCluster(rules, replicas, settings);
        this.settings = settings;
        this.chance = chance;
        this.nodes = new ArrayList<>(world.nodes().values());
        boolean patient = settings.pace() == SimSettings.Pace.PATIENT;
        this.tickMillis = patient ? 50 : 20;
        this.times =
                new Candidacy.Times(
                        patient ? 3_200 : settings.leader().electionTimeoutMillis(),
                        TURN_MILLIS,
                        settings.leader().electionTimeoutMillis(),
                        settings.leader().backoffMillis());
        for (SimNode n : nodes) managers.put(n.id, new SimManager(this, n, times));
        world.place(this);
    }

    @Override
    SimCluster world() {
        return world;
    }

    @Override
    String setting() {
        return nodes.size() + settings.toString();
    }

    @Override
    int step() {
        return step;
    }

    SimTime time() {
        return time;
    }

    SplittableRandom chance() {
        return chance;
    }

    long tickMillis() {
        return tickMillis;
    }

    List<SimNode> nodes() {
        return nodes;
    }

    Candidacy.Times times() {
        return times;
    }

    SimManager manager(SimNode n) {
        return managers.get(n.id);
    }

    // Processes.

    /** Starts the node's process, and notifies the other nodes. */
    void boot(SimNode n) {
        start(n);
        // Its clock catches up with the other nodes' clocks.
        tick(n);
        manager(n).onBoot();
        at(n, tickMillis, () -> tickAgain(n));
        meet(n);
        at(n, chance.nextInt(WRITE_MILLIS), () -> writeAgain(n));
        stepped(n);
    }

    /** A node can neither send nor receive until it has joined the cluster. */
    private void meet(SimNode n) {
        long later = 50L + chance.nextInt(100);
        joinsAt.put(n.id, time.millis() + later);
        for (SimNode other : nodes) {
            if (other == n || !other.up) continue;
            long both = Math.max(later, joinLeftMillis(other)) + chance.nextInt(20);
            at(other, both, () -> manager(other).onJoined(n.id));
            at(n, both, () -> manager(n).onJoined(other.id));
        }
    }

    private long joinLeftMillis(SimNode n) {
        return joinsAt.getOrDefault(n.id, 0L) - time.millis();
    }

    private boolean reach(SimNode from, SimNode to) {
        return from == to || Math.max(joinLeftMillis(from), joinLeftMillis(to)) <= 0;
    }

    private void tickAgain(SimNode n) {
        tick(n);
        stepped(n);
        at(n, tickMillis, () -> tickAgain(n));
    }

    private void tick(SimNode n) {
        if (n.leading && manager(n).givesWay(new Local.Tick(time.millis(), 0, 0))) return;
        long millis = time.millis() - n.nowMillis;
        long bits = chance.nextLong();
        recorded("tick", n, millis, 0, bits);
        world.tick(n, millis, 0, bits);
    }

    private void writeAgain(SimNode n) {
        if (n.serves() && !manager(n).drains()) {
            if (chance.nextInt(4) == 0) read(n);
            else write(n, step);
            stepped(n);
        }
        at(n, WRITE_MILLIS, () -> writeAgain(n));
    }

    /** Kills the process without notifying the other nodes. */
    void kill(SimNode n) {
        if (n.up) crash(n);
        if (n.leading) stopLeader(n);
        pausedUntil.remove(n.id);
        if (n.hangs) unhang(n);
    }

    /** Pauses the whole process for at least that long. */
    void pause(SimNode n, long millis) {
        pausedUntil.merge(n.id, time.millis() + millis, Math::max);
    }

    /** From now on the process is slow at everything that it does for the first time. */
    void slowDown(SimNode n, int stepMillisMax) {
        slowness.put(n.id, new SimSlowness(chance, stepMillisMax));
    }

    private long writeLeftMillis(ReplicaId replica) {
        return Math.max(0, writingUntil.getOrDefault(replica, 0L) - time.millis());
    }

    long pauseLeftMillis(SimNode n) {
        return Math.max(0, pausedUntil.getOrDefault(n.id, 0L) - time.millis());
    }

    /** Schedules a task in the node's process. A pause delays the task, and a crash cancels it. */
    void at(SimNode n, long delayMillis, Runnable task) {
        int starts = n.starts;
        time.in(delayMillis, () -> arrive(n, starts, task));
    }

    private void arrive(SimNode n, int starts, Runnable task) {
        if (!n.up || n.starts != starts) return;
        long rest = pauseLeftMillis(n);
        if (rest > 0) time.in(rest, () -> arrive(n, starts, task));
        else task.run();
    }

    /** Lets the node's manager react to a step, and schedules the delivery of new messages. */
    private void stepped(SimNode n) {
        step++;
        if (n.leading) runs.put(n.leader.id(), manager(n).run());
        if (n.up) manager(n).onStep();
        else if (n.leading) stopLeader(n);
        post();
    }

    // The network.

    /** Sets the maximum network latency. */
    void slow(int millis) {
        latencyMillis = millis;
    }

    void loseSome(int percent) {
        lossPercent = percent;
    }

    private void post() {
        List<SimCluster.Packet> network = world.network();
        for (; inFlight < network.size(); inFlight++) {
            SimCluster.Packet p = network.get(inFlight);
            String link = p.from() + ">" + p.to() + p.toLeader();
            long arrival = time.millis() + latency(p.from().equals(p.to()));
            if (p.message() instanceof Response answer) {
                arrival += writeLeftMillis(p.from());
                answered(world.node(p.from()), answer);
            }
            // One link delivers in order.
            arrival = Math.max(arrival, arrivals.getOrDefault(link, 0L));
            arrivals.put(link, arrival);
            time.in(arrival - time.millis(), () -> arrive(p));
        }
    }

    private void answered(SimNode n, Response answer) {
        manager(n).onResponse(answer, false);
        long writing = writeLeftMillis(n.id);
        if (writing == 0) manager(n).onResponse(answer, true);
        else at(n, writing, () -> manager(n).onResponse(answer, true));
    }

    /** Includes the time of a write. */
    private long latency(boolean local) {
        return (local ? 0L : 1L) + chance.nextInt(latencyMillis);
    }

    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    private int position(SimCluster.Packet p) {
        List<SimCluster.Packet> network = world.network();
        for (int i = 0; i < network.size(); i++) if (network.get(i) == p) return i;
        throw new AssertionError("it is not on its way: " + p);
    }

    private void arrive(SimCluster.Packet p) {
        SimNode to = world.node(p.to());
        SimSlowness slow = slowness.get(to.id);
        if (slow != null && waitMillis(p) == 0) pause(to, slow.loadMillis(p.message()));
        long rest = waitMillis(p);
        if (to.up && rest > 0) {
            time.in(rest, () -> arrive(p));
        } else if (to.up && to.hangs && !p.toLeader()) {
            time.in(tickMillis, () -> arrive(p));
        } else {
            inFlight--;
            boolean local = p.from().equals(p.to());
            boolean lost = !local && chance.nextInt(100) < lossPercent;
            lost |= to.up && p.toLeader() && manager(to).givesWay(p.message());
            int written = to.journal.size();
            if (lost || !reach(world.node(p.from()), to)) lose(position(p));
            else deliver(position(p));
            if (slow != null && to.journal.size() > written) {
                writingUntil.put(to.id, time.millis() + slow.writeMillis());
            }
            stepped(to);
        }
    }

    /** A replica handles no message while it writes. */
    private long waitMillis(SimCluster.Packet p) {
        long writing = p.toLeader() ? 0 : writeLeftMillis(p.to());
        return Math.max(pauseLeftMillis(world.node(p.to())), writing);
    }

    /** Sends a notification from one process to another, which is lost if the link is cut. */
    void signal(ReplicaId from, SimNode to, Runnable notice) {
        at(
                to,
                latency(false),
                () -> {
                    if (!world.isCut(new SimCluster.Packet(from, to.id, false, null))) notice.run();
                });
    }

    void tell(SimNode from, ReplicaId to, Consumer<SimManager> notice) {
        signal(from.id, world.node(to), () -> notice.accept(managers.get(to)));
    }

    void tellAll(SimNode from, Consumer<SimManager> notice) {
        for (SimNode other : nodes) if (other != from) tell(from, other.id, notice);
    }

    // Leaders.

    void startLeader(SimNode n, Set<ReplicaId> present, Optional<LeaderId> resigned) {
        lead(n);
        tellPresent(n, present);
        resigned.ifPresent(by -> resign(n, by));
        tick(n);
        // Deferred, because the manager that starts the leader is still in the middle of a step.
        at(n, 0, () -> stepped(n));
    }

    void tellLost(ReplicaId lost, SimNode at) {
        lost(world.node(lost), at);
        post();
    }

    void tellPresent(SimNode n, Set<ReplicaId> present) {
        present(n, present);
        post();
    }

    int runOf(LeaderId id) {
        return runs.getOrDefault(id, 0);
    }

    boolean isAlive(ReplicaId replica, int run) {
        SimNode n = world.node(replica);
        return !n.up || (n.leading && managers.get(replica).run() == run);
    }

    @Override
    public void onHandOver(SimNode n) {
        manager(n).onHandOver();
    }

    @Override
    public void onEnd(SimNode n) {
        manager(n).onEnd();
    }
}
