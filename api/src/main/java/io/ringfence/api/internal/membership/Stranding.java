package io.ringfence.api.internal.membership;

import java.util.Collection;
import java.util.Optional;

/**
 * Decides when a member without a replica gives up its cluster (ADR 0008). It counts checks instead
 * of reading a clock, so that a pause of this process does not count.
 */
final class Stranding {
    /** A node that has started has joined by then, or has given up. */
    static final int CHECKS_WITH_NODES_ELSEWHERE = 15;

    /** The nodes may have moved to addresses that this member does not know. */
    static final int CHECKS_WITHOUT_NODES = 60;

    /** What is at the address of a node or a seed that is not a reachable member. */
    enum Port {
        CLOSED,
        PAUSED,
        RUNNING
    }

    private int elsewhere;
    private int missing;

    /** Takes a check that has found a reachable node with a replica. */
    void reset() {
        elsewhere = 0;
        missing = 0;
    }

    /**
     * Takes any other check, and returns why the member has to end, if it has to.
     *
     * @param unreachable whether nodes with replicas are still members
     */
    Optional<String> check(boolean unreachable, Collection<Port> ports) {
        elsewhere = ports.contains(Port.RUNNING) ? elsewhere + 1 : 0;
        // A paused node will resume in this cluster.
        missing = unreachable && !ports.contains(Port.PAUSED) ? missing + 1 : 0;
        if (elsewhere >= CHECKS_WITH_NODES_ELSEWHERE) {
            return Optional.of("the nodes run in a cluster without it, or cannot join this one");
        }
        return missing >= CHECKS_WITHOUT_NODES
                ? Optional.of("all nodes with replicas have been unreachable for a minute")
                : Optional.empty();
    }
}
