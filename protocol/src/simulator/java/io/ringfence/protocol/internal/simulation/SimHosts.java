package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What all groups of a simulation run share: the nodes, the real time, and the cut links. */
final class SimHosts {
    /** The real time at the start, at which all wall clocks are right. */
    static final long START_MILLIS = 1_000_000;

    private final SortedMap<ReplicaId, SimHost> hosts = new TreeMap<>();
    private final Set<SimLinks.Link> cuts = new HashSet<>();
    private long realMillis = START_MILLIS;

    SimHost host(ReplicaId id) {
        return hosts.computeIfAbsent(id, any -> new SimHost());
    }

    /** For {@link SimLinks}. */
    Set<SimLinks.Link> cuts() {
        return cuts;
    }

    /** The one real time, on the scale of the wall clocks. */
    long realMillis() {
        return realMillis;
    }

    /** False in a script that moves each node's clocks by its ticks alone. */
    boolean hasRealTime() {
        return realMillis > START_MILLIS;
    }

    /** Real time passes, and with it the clocks of all nodes. */
    void elapse(long millis) {
        for (SimHost host : hosts.values()) host.advanceClocks(realMillis, realMillis + millis);
        realMillis += millis;
    }
}
