package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Three nodes and the messages between them, changed by one move at a time. */
final class World {
    static final ReplicaId R1 = ReplicaId.of("r1");
    static final ReplicaId R2 = ReplicaId.of("r2");
    static final ReplicaId R3 = ReplicaId.of("r3");
    static final List<ReplicaId> REPLICAS = List.of(R1, R2, R3);

    // The positions in `core`. Each of the first five has one number for each node.
    private static final int NODE = 0;
    private static final int LEADER = 3;
    private static final int CAMPAIGNS = 6;
    private static final int DISKS = 9;
    private static final int OLD_DISK = 12;
    private static final int FACTS = 15;
    private static final int NOW = 16;

    private static final long WALL_MILLIS = 1_000_000;

    private final Steps steps;
    private final int[] core;
    private int[] network;
    private Consumer<String> trace;

    /**
     * @param core the numbers of everything but the network
     * @param network the numbers of the packets in flight; never written to
     */
    World(Steps steps, int[] core, int[] network) {
        this.steps = steps;
        this.core = core.clone();
        this.network = network;
    }

    /** Three replicas with empty disks. */
    static World empty(Steps steps) {
        World world = new World(steps, new int[NOW + 1], new int[0]);
        world.core[FACTS] = steps.facts.number(Facts.NONE);
        REPLICAS.forEach(world::wipe);
        return world;
    }

    int[] core() {
        return core;
    }

    /**
     * The packets that can still have an effect, in ascending order.
     *
     * @param termsMayFall whether a disk may yet be lost
     */
    int[] network(boolean termsMayFall) {
        int[] live = new int[network.length];
        int count = 0;
        for (int number : network) {
            Packet packet = steps.packets.get(number);
            if (isAwaited(packet) && (termsMayFall || !isStale(packet))) live[count++] = number;
        }
        Arrays.sort(live, 0, count);
        return Arrays.copyOf(live, count);
    }

    /** A pre-vote request changes no replica, and a response is only for its own campaign. */
    private boolean isAwaited(Packet packet) {
        if (packet.message() instanceof Message.Probe m) {
            return runs(m.asker()) && leader(packet.from()).phase() == LeaderPhase.PROBING;
        }
        return !(packet.message() instanceof Response m) || runs(m.leader());
    }

    /**
     * A request of an older term only makes its leader step down. A leader that stays can do all
     * that an ended one can, except to release a read lease.
     */
    private boolean isStale(Packet packet) {
        return !hasLeases()
                && packet.message() instanceof Message.FromLeader m
                && m.term().isBefore(node(packet.to()).state().term());
    }

    private boolean runs(LeaderId id) {
        return hasLeader(id.replica()) && leader(id.replica()).id().equals(id);
    }

    void trace(Consumer<String> lines) {
        trace = lines;
    }

    private static int at(int field, ReplicaId id) {
        return field + REPLICAS.indexOf(id);
    }

    Node node(ReplicaId id) {
        return steps.nodes.get(core[at(NODE, id)]);
    }

    boolean hasLeader(ReplicaId on) {
        return core[at(LEADER, on)] != Steps.NO_LEADER;
    }

    LeaderState leader(ReplicaId on) {
        return steps.leaders.get(core[at(LEADER, on)]);
    }

    private Facts facts() {
        return steps.facts.get(core[FACTS]);
    }

    // Messages.

    /**
     * Delivers a packet.
     *
     * @param copy whether a copy stays in flight
     * @param late whether the response stays in flight, instead of arriving at once
     */
    void deliver(int number, boolean copy, boolean late) {
        if (!copy) remove(number);
        Packet packet = steps.packets.get(number);
        if (packet.isResponse()) {
            atLeader(packet.to(), number);
            return;
        }
        readClock(packet.to());
        Steps.Step step = atReplica(packet.to(), number);
        readClock(packet.to());
        for (int sent : step.sent) {
            Message message = steps.packets.get(sent).message();
            if (message instanceof Response.Fenced && !hasLeases()) remove(sent);
            else if (message instanceof Response && !late) deliver(sent, false, false);
        }
    }

    /** Delivers the matching packets, and those that they cause, in the order of sending. */
    void deliverAll(Predicate<Packet> matching) {
        for (int i = 0; i < network.length; i++) {
            if (!matching.test(steps.packets.get(network[i]))) continue;
            deliver(network[i], false, false);
            i = -1;
        }
    }

    /** Delivers the messages between each leader and the replica on its node. */
    void deliverLocal() {
        deliverAll(packet -> packet.from().equals(packet.to()));
    }

    /** Delivers each matching packet that is in flight now, and keeps a copy. */
    void deliverCopies(Predicate<Packet> matching) {
        for (int packet : network) {
            if (matching.test(steps.packets.get(packet))) deliver(packet, true, false);
        }
    }

    /** Delivers each matching packet that is in flight now, and leaves its response in flight. */
    void deliverWithLateResponses(Predicate<Packet> matching) {
        for (int packet : network) {
            if (matching.test(steps.packets.get(packet))) deliver(packet, false, true);
        }
    }

    void lose(Predicate<Packet> matching) {
        for (int packet : network) if (matching.test(steps.packets.get(packet))) remove(packet);
    }

    private void remove(int packet) {
        int[] rest = new int[network.length];
        int count = 0;
        for (int each : network) if (each != packet) rest[count++] = each;
        network = Arrays.copyOf(rest, count);
    }

    private void send(int packet) {
        for (int each : network) if (each == packet) return;
        network = Arrays.copyOf(network, network.length + 1);
        network[network.length - 1] = packet;
    }

    private Steps.Step atReplica(ReplicaId id, int packet) {
        if (trace != null) traceReceived(packet);
        Steps.Step step = steps.ofNode(core[at(NODE, id)], packet);
        boolean changed =
                trace != null && !node(id).state().equals(steps.nodes.get(step.state).state());
        carryOut(at(NODE, id), step);
        if (changed) trace.accept("  " + node(id));
        if (step.droppedLog) checkOthersAreIntact(id);
        return step;
    }

    private void atLeader(ReplicaId on, int packet) {
        if (!hasLeader(on)) return;
        if (trace != null) traceReceived(packet);
        String before = trace == null ? null : leaderLine(on);
        carryOut(at(LEADER, on), steps.ofLeader(core[at(LEADER, on)], packet));
        if (trace != null && !leaderLine(on).equals(before)) trace.accept("  " + leaderLine(on));
    }

    private String leaderLine(ReplicaId on) {
        return hasLeader(on) ? LeaderLines.leader(leader(on)) : "the leader on " + on + " ends";
    }

    private void traceReceived(int number) {
        Packet packet = steps.packets.get(number);
        boolean told =
                packet.message() instanceof Local || packet.message() instanceof MembershipMessage;
        if (!told) trace.accept(packet.toString());
    }

    private void carryOut(int process, Steps.Step step) {
        core[process] = step.state;
        core[FACTS] = steps.factsAfter(core[FACTS], step);
        for (int packet : step.sent) send(packet);
    }

    private void checkOthersAreIntact(ReplicaId dropping) {
        Members members = facts().members();
        Set<ReplicaId> intact = new TreeSet<>(REPLICAS);
        intact.removeIf(id -> id.equals(dropping) || !votes(id, members));
        Broken.unless(
                Quorum.of(members).isMetBy(intact),
                "a log is dropped only if a quorum of others is intact",
                dropping);
    }

    /** Whether the replica is a voter, as the incarnation that the members name. */
    boolean votes(ReplicaId id, Members members) {
        Standing standing = node(id).state().standing();
        return standing.isVoter() && members.voter(id).equals(Optional.of(standing.incarnation()));
    }

    void tellReplica(ReplicaId id, Message message) {
        atReplica(id, steps.packets.number(new Packet(id, id, message)));
    }

    void tellLeader(ReplicaId on, Message message) {
        atLeader(on, steps.packets.number(new Packet(on, on, message)));
    }

    // Leaders, clients and time.

    /** Starts a candidate, in place of the node's leader if it has one. */
    void campaign(ReplicaId on) {
        core[at(CAMPAIGNS, on)]++;
        core[at(LEADER, on)] = steps.leaders.number(steps.newLeader(on));
        tellLeader(on, new MembershipMessage.ReplicasPresent(new TreeSet<>(REPLICAS)));
        tick(on);
    }

    void stopLeader(ReplicaId on) {
        core[at(LEADER, on)] = Steps.NO_LEADER;
    }

    /** A leader's clock is its own, unless read leases need one time for all. */
    void tick(ReplicaId on) {
        if (!hasLeader(on)) return;
        long own = leader(on).clock().nowMillis() + Steps.TICK_MILLIS;
        long now = hasLeases() ? core[NOW] : Math.max(core[NOW], own);
        // The random bits name the campaign. A campaign that starts over adds its term to them.
        long chance = 36L * core[at(CAMPAIGNS, on)];
        tellLeader(on, new Local.Tick(now, WALL_MILLIS + now, chance));
    }

    void elapse(int millis) {
        core[NOW] += millis;
    }

    private boolean hasLeases() {
        return steps.scenario.leaseMillis > 0;
    }

    private void readClock(ReplicaId id) {
        if (hasLeases()) tellReplica(id, new Local.Tick(core[NOW], WALL_MILLIS + core[NOW], 0));
    }

    void propose(ReplicaId on) {
        tellLeader(on, new Local.Propose(0, Payload.utf8("x")));
    }

    void change(ReplicaId on, MemberChange change) {
        tellLeader(on, new MembershipMessage.ChangeMembers(0, change, Optional.empty()));
    }

    /** Without a lease, the leader confirms the read with a quorum. */
    void read(ReplicaId on) {
        long committed = facts().committedIn().size();
        tellLeader(on, new Local.LeaseRead(committed, core[NOW], WALL_MILLIS + core[NOW]));
    }

    // Faults.

    /** The replica starts from its disk. A leader on its node continues. */
    void restart(ReplicaId id) {
        tellReplica(id, new Local.Recovered());
        readClock(id);
    }

    /** The node starts with an empty disk. */
    void wipe(ReplicaId id) {
        stopLeader(id);
        become(Node.blank(id));
        core[at(DISKS, id)]++;
        tellReplica(id, new Local.Start(id + "i" + core[at(DISKS, id)]));
        readClock(id);
    }

    /** Like {@link #wipe}, and keeps the old disk for {@link #swapDisks}. */
    void replaceDisk(ReplicaId id) {
        core[at(OLD_DISK, id)] = core[at(NODE, id)];
        wipe(id);
    }

    void swapDisks(ReplicaId id) {
        Node old = steps.nodes.get(core[at(OLD_DISK, id)]);
        core[at(OLD_DISK, id)] = core[at(NODE, id)];
        stopLeader(id);
        become(old.damagedTo(old.state(), old.machine(), old.store()));
        restart(id);
    }

    /** The replica finds at its start that it cannot read its state. */
    void quarantine(ReplicaId id) {
        Node n = node(id);
        ReplicaState after = n.state().apply(new Event.Quarantined("its state is unreadable"));
        become(n.damagedTo(after, n.machine(), n.store()));
        restart(id);
    }

    void alterState(ReplicaId id) {
        Node n = node(id);
        Node.Machine m = n.machine();
        Node.Machine wrong = new Node.Machine(m.applied(), m.chain(), true, m.lost());
        become(n.damagedTo(n.state(), wrong, n.store()));
    }

    void corruptSnapshot(ReplicaId id) {
        Node n = node(id);
        Map<SnapshotId, Payload> store = new HashMap<>(n.store());
        n.state().snapshot().ifPresent(newest -> store.put(newest.id(), Payload.EMPTY));
        become(n.damagedTo(n.state(), n.machine(), store));
        restart(id);
    }

    void corruptChunksInFlight() {
        for (int number : network) {
            Packet p = steps.packets.get(number);
            if (!(p.message() instanceof SnapshotChunkMessage.ChunkFetched m)) continue;
            Message corrupt =
                    new SnapshotChunkMessage.ChunkFetched(
                            m.from(), m.term(), m.leader(), m.snapshot(), m.chunk(), Payload.EMPTY);
            remove(number);
            send(steps.packets.number(new Packet(p.from(), p.to(), corrupt)));
        }
    }

    private void become(Node node) {
        core[at(NODE, node.state().replica())] = steps.nodes.number(node);
    }
}
