package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/** Decides when each message of a {@link SimTurns} arrives, and whether it does. */
final class SimNetwork {
    /**
     * The quality of all links.
     *
     * @param latencyMillis the longest usual delay, which includes the time of a write
     * @param latePercent how many messages take up to twenty times as long, and are overtaken
     * @param garbledPercent of the chunks of snapshots
     */
    record Weather(
            int latencyMillis,
            int latePercent,
            int lostPercent,
            int repeatedPercent,
            int garbledPercent) {
        static final Weather FINE = new Weather(3, 0, 0, 0, 0);
    }

    private record Link(SimNode from, SimNode to, boolean toLeader) {}

    private static final int LATE_FACTOR = 20;

    /** A process that handles no messages loses those beyond this number. */
    private static final int HELD_MAX = 60;

    private static final int IN_FLIGHT_MAX = 2_000;

    private final SimTurns turns;
    private final SimCluster world;
    private final SplittableRandom chance;
    private final List<Packet> sent = new ArrayList<>();
    private final Map<Link, Long> arrivals = new HashMap<>();
    private final Map<SimNode, List<Packet>> held = new HashMap<>();
    private final Map<SimNode, SimSlowness> slowness = new HashMap<>();
    private final Map<SimNode, Long> writingUntil = new HashMap<>();
    private Weather weather = Weather.FINE;
    private IntConsumer beforeDelivery = position -> {};

    SimNetwork(SimTurns turns, SplittableRandom chance) {
        this.turns = turns;
        this.world = turns.world();
        this.chance = chance;
        world.links().observeSent(sent::add);
    }

    Weather weather() {
        return weather;
    }

    /** For the messages of all groups. */
    void set(Weather now) {
        for (SimTurns group : turns.groups()) group.network().weather = now;
    }

    /** Passes on the position of each message that is about to be delivered. */
    void observe(IntConsumer positions) {
        beforeDelivery = positions;
    }

    /** From now on the process is slow at everything that it does for the first time. */
    void slowDown(SimNode n, int stepMillisMax) {
        slowness.put(n, new SimSlowness(chance, stepMillisMax));
    }

    long latencyMillis() {
        return 1L + chance.nextInt(weather.latencyMillis());
    }

    private boolean happens(int percent) {
        return percent > 0 && chance.nextInt(100) < percent;
    }

    /** Carries a client's request or response to the replica of this group on {@code to}. */
    void carry(SimNode from, SimNode to, Runnable arrival) {
        boolean local = from.id.equals(to.id);
        if (!local && (world.links().isCut(from.id, to.id) || happens(weather.lostPercent()))) {
            return;
        }
        long now = turns.time().millis();
        long due = now + (local ? 0 : latencyMillis());
        if (happens(weather.latePercent())) due += lateMillis();
        else due = arrivals.merge(new Link(from, to, true), due, Math::max);
        turns.at(to, due - now, arrival);
        if (happens(weather.repeatedPercent())) turns.at(to, due - now + lateMillis(), arrival);
    }

    /** Schedules the arrival of the messages that were sent since the last call. */
    void post() {
        if (sent.isEmpty()) return;
        int waiting = world.links().inFlight().size();
        Ledger.check(waiting < IN_FLIGHT_MAX, "messages do not multiply", "in flight", waiting);
        sent.forEach(this::post);
        sent.clear();
    }

    private void post(Packet p) {
        Link link = new Link(world.node(p.from()), world.node(p.to()), p.toLeader());
        long now = turns.time().millis();
        long arrival = now + (link.from() == link.to() ? localMillis(p) : latencyMillis());
        if (p.message() instanceof Response answer && link.from().up) {
            arrival += writeLeftMillis(link.from());
            answered(link.from(), answer);
        }
        if (happens(weather.latePercent())) arrival += lateMillis();
        else arrival = arrivals.merge(link, arrival, Math::max);
        turns.in(arrival - now, () -> arrive(p));
    }

    /** A replica reads its log from memory. */
    private long localMillis(Packet p) {
        boolean reads =
                p.message() instanceof Message.FetchLog
                        || p.message() instanceof Response.LogFetched;
        return reads && weather.equals(Weather.FINE) ? 0 : latencyMillis() - 1;
    }

    private long lateMillis() {
        return chance.nextInt(LATE_FACTOR * weather.latencyMillis());
    }

    private void answered(SimNode n, Response answer) {
        SimProcess process = turns.process(n);
        process.onResponse(answer, false);
        long writing = writeLeftMillis(n);
        if (writing == 0) process.onResponse(answer, true);
        else turns.at(n, writing, () -> process.onResponse(answer, true));
    }

    private long writeLeftMillis(SimNode n) {
        return Math.max(0, writingUntil.getOrDefault(n, 0L) - turns.time().millis());
    }

    /** Negative if a fault has removed the message. */
    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    private int position(Packet p) {
        List<Packet> network = world.links().inFlight();
        for (int i = 0; i < network.size(); i++) if (network.get(i) == p) return i;
        return -1;
    }

    private void arrive(Packet p) {
        int position = position(p);
        if (position < 0) return;
        SimNode to = world.node(p.to());
        SimSlowness slow = slowness.get(to);
        // A replica handles no message while it writes.
        long writing = p.toLeader() ? 0 : writeLeftMillis(to);
        if (slow != null && writing == 0 && turns.runs(to)) {
            turns.pause(to, slow.loadMillis(p.message()));
        }
        if (!to.up || world.links().isCut(p) || !turns.areMembers(world.node(p.from()), to)) {
            turns.lose(position);
        } else if (turns.isPaused(to) || (to.host.hangs && !p.toLeader())) {
            hold(to, position);
        } else if (writing > 0) {
            turns.in(writing, () -> arrive(p));
        } else {
            int written = to.journal.size();
            handle(to, position);
            if (slow != null && to.journal.size() > written) {
                writingUntil.put(to, turns.time().millis() + slow.writeMillis());
            }
        }
    }

    private void handle(SimNode to, int position) {
        Packet p = world.links().inFlight().get(position);
        boolean lost = !p.from().equals(p.to()) && happens(weather.lostPercent());
        if (lost || (p.toLeader() && turns.process(to).givesWay(p.message()))) {
            turns.lose(position);
            return;
        }
        beforeDelivery.accept(position);
        if (happens(weather.repeatedPercent())) {
            turns.deliverAndKeep(position);
            turns.in(lateMillis(), () -> arrive(p));
            return;
        }
        boolean chunk = p.message() instanceof SnapshotChunkMessage.ChunkFetched;
        if (chunk && happens(weather.garbledPercent())) turns.garble(position);
        turns.deliver(position);
    }

    private void hold(SimNode to, int position) {
        List<Packet> waiting = held.computeIfAbsent(to, n -> new ArrayList<>());
        if (waiting.size() < HELD_MAX) waiting.add(world.links().inFlight().get(position));
        else turns.lose(position);
    }

    /** The messages that waited for the node arrive again. */
    void release(SimNode n) {
        List<Packet> waiting = held.remove(n);
        if (waiting != null) waiting.forEach(p -> turns.in(0, () -> arrive(p)));
    }
}
