package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Selects packets for a script, and holds those that are to arrive late. */
final class ScriptShelf {
    /** The message kinds of an election and its log recovery, selected by one keyword. */
    private static final List<String> ELECTION =
            List.of(
                    "Probe",
                    "ProbeAnswer",
                    "RequestVote",
                    "Granted",
                    "VoteTaken",
                    "Found",
                    "FoundAccepted",
                    "FetchLog",
                    "LogFetched",
                    "FetchMismatch");

    private final Map<String, List<Packet>> held = new TreeMap<>();

    /**
     * The position of the first packet that matches the arguments {@code [from X] [to Y] [kind K]
     * [among X,Y]}; -1 if none does.
     */
    static int first(SimCluster world, String[] w) {
        List<Packet> all = world.links().inFlight();
        for (int i = 0; i < all.size(); i++) if (fits(all.get(i), w)) return i;
        return -1;
    }

    private static boolean fits(Packet p, String[] w) {
        boolean fits = true;
        for (int k = 1; k + 1 < w.length; k += 2) {
            List<String> wanted = List.of(w[k + 1].split(","));
            switch (w[k]) {
                case "from" -> fits &= wanted.contains(p.from().name());
                case "to" -> fits &= wanted.contains(p.to().name());
                case "kind" -> fits &= isOf(wanted, p.message());
                case "among" -> {
                    fits &= wanted.contains(p.from().name());
                    fits &= wanted.contains(p.to().name());
                }
                default -> throw new IllegalArgumentException("packets are not picked by " + w[k]);
            }
        }
        return fits;
    }

    private static boolean isOf(List<String> kinds, Message m) {
        String kind = m.getClass().getSimpleName();
        return kinds.contains(kind) || (kinds.contains("election") && ELECTION.contains(kind));
    }

    /** {@code hold NAME …}: takes the matching packets off the network, to arrive late or never. */
    void hold(SimCluster world, String[] w) {
        String[] filter = Arrays.copyOfRange(w, 1, w.length);
        List<Packet> taken = held.computeIfAbsent(w[1], name -> new ArrayList<>());
        for (int i = first(world, filter); i >= 0; i = first(world, filter)) {
            taken.add(world.links().take(i));
        }
    }

    /** {@code copy NAME …}: keeps a copy of the matching packets, to arrive twice. */
    void copy(SimCluster world, String[] w) {
        String[] filter = Arrays.copyOfRange(w, 1, w.length);
        List<Packet> taken = held.computeIfAbsent(w[1], name -> new ArrayList<>());
        for (Packet p : world.links().inFlight()) if (fits(p, filter)) taken.add(p);
    }

    /** {@code release NAME}: delivers the packets that were kept under that name. */
    void release(SimCluster world, String[] w) {
        List<Packet> taken = held.remove(w[1]);
        if (taken != null) taken.forEach(world::deliver);
    }
}
