package io.ringfence.protocol.simulation;

import io.ringfence.protocol.ReplicaId;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What all groups of a simulation run share: the nodes, the real time, and the cut links. */
final class SimHosts {
    private final SortedMap<ReplicaId, SimHost> hosts = new TreeMap<>();
    private final Set<SimLinks.Link> cuts = new HashSet<>();
    private long realMillis = SimCluster.START_MILLIS;

    SimHost host(ReplicaId id) {
        return hosts.computeIfAbsent(id, any -> new SimHost());
    }

    /** For {@link SimLinks}. */
    Set<SimLinks.Link> cuts() {
        return cuts;
    }

    long realMillis() {
        return realMillis;
    }

    void elapse(long millis) {
        for (SimHost host : hosts.values()) host.advanceClocks(realMillis, realMillis + millis);
        realMillis += millis;
    }
}
