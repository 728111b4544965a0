package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The links between simulated nodes: the messages in flight, and the links that are cut. */
final class SimLinks {
    record Link(ReplicaId from, ReplicaId to) {}

    private final List<Packet> inFlight = new ArrayList<>();
    private final List<Packet> kept = new ArrayList<>();
    private final Set<Link> cuts;
    private Consumer<Packet> sent = packet -> {};

    SimLinks(SimHosts hosts) {
        this.cuts = hosts.cuts();
    }

    List<Packet> inFlight() {
        return inFlight;
    }

    /** Message copies that may be delivered at any time, and repeatedly. */
    List<Packet> kept() {
        return kept;
    }

    void send(Packet packet) {
        inFlight.add(packet);
        sent.accept(packet);
    }

    void observeSent(Consumer<Packet> packets) {
        sent = packets;
    }

    void cut(ReplicaId from, ReplicaId to) {
        cuts.add(new Link(from, to));
    }

    void uncut(ReplicaId from, ReplicaId to) {
        cuts.remove(new Link(from, to));
    }

    void heal() {
        cuts.clear();
    }

    boolean isCut(Packet p) {
        return isCut(p.from(), p.to());
    }

    boolean isCut(ReplicaId from, ReplicaId to) {
        return !cuts.isEmpty() && cuts.contains(new Link(from, to));
    }

    Packet take(int position) {
        return inFlight.remove(position);
    }

    /** Sends a message to a replica from a leader that is not part of the simulation. */
    void inject(ReplicaId from, ReplicaId to, Message message) {
        send(new Packet(from, to, false, message));
    }

    /** A node that hides the limit of its log stands for one of an earlier build. */
    static Message asUnderstood(SimNode from, Packet p) {
        boolean hidden = from.hidesLogLimit && !p.from().equals(p.to());
        if (!hidden || !(p.message() instanceof Response.Appended m)) return p.message();
        Report r = m.report();
        Report older =
                new Report(
                        r.fingerprints(),
                        r.snapshot(),
                        r.restoring(),
                        r.halted(),
                        r.comparable(),
                        LogRoom.UNLIMITED);
        return new Response.Appended(
                m.from(),
                m.term(),
                m.leader(),
                m.stream(),
                m.match(),
                m.round(),
                older,
                m.sentMillis(),
                m.clock(),
                m.heap());
    }
}
