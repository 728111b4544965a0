package io.ringfence.internal.node.runtime;

import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;

/**
 * A node's groups, replica and addresses.
 *
 * @param groups all groups with a replica on this node
 * @param roster of the first group
 * @param own the address at which other nodes reach this one, as {@code HOST:PORT}
 * @param seeds may contain this node; empty if the cluster is discovered in another way
 */
public record NodePlace(
        List<String> groups, Roster roster, ReplicaId replica, String own, List<HostPort> seeds) {

    boolean isSeed() {
        return seeds.stream().anyMatch(seed -> seed.toString().equals(own));
    }

    List<String> persistenceIds() {
        return groups.stream().map(group -> Journal.persistenceId(group, replica)).toList();
    }

    /**
     * The seeds without the node itself, for a node that must not bootstrap a cluster.
     *
     * @throws IllegalArgumentException when there is no other seed
     */
    public static List<HostPort> othersThan(String own, List<HostPort> seeds) {
        List<HostPort> others =
                seeds.stream().filter(seed -> !seed.toString().equals(own)).toList();
        if (!others.isEmpty()) return others;
        throw new IllegalArgumentException(
                "a read-only replica cannot bootstrap a cluster: the seeds must include a node"
                        + " other than "
                        + own);
    }
}
