package io.ringfence.internal.runtime;

import io.ringfence.internal.config.HostPort;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import java.util.List;

/**
 * A node among those of its groups.
 *
 * @param groups all that have a replica here
 * @param roster of the first of them
 * @param replica on this node
 * @param own where the others reach its actors, as {@code HOST:PORT}
 * @param seeds where the actors of other nodes listen; may contain this node; empty when the
 *     cluster is found in another way
 */
public record NodePlace(
        List<String> groups, Roster roster, ReplicaId replica, String own, List<HostPort> seeds) {
    /** With one group. */
    public NodePlace(Roster roster, ReplicaId replica, String own, List<HostPort> seeds) {
        this(List.of(roster.group()), roster, replica, own, seeds);
    }

    List<String> persistenceIds() {
        return groups.stream().map(group -> Journal.persistenceId(group, replica)).toList();
    }

    /**
     * The seeds of a node that founds no cluster, so that it is none itself.
     *
     * @throws IllegalArgumentException with a sentence for people when there is no other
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
