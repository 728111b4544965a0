package io.ringfence.internal.leader;

import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the graceful stop of a leader. The drain is complete once every accepted request has its
 * outcome, and the router of every reachable node has confirmed that it has no more requests in
 * flight. A request that arrived later would have an unknown outcome.
 */
final class Drain {
    private final Set<ReplicaId> unheard = new TreeSet<>();
    private boolean begun;

    void begin(GroupNodes groupNodes) {
        begun = true;
        unheard.addAll(groupNodes.reachable());
    }

    boolean begun() {
        return begun;
    }

    /** Stops waiting for nodes that have left or are unreachable. */
    void changed(GroupNodes groupNodes) {
        unheard.retainAll(groupNodes.reachable());
    }

    void nothingFollowsFrom(ReplicaId replica) {
        unheard.remove(replica);
    }

    /** Whether some routers have not confirmed yet. */
    boolean waits() {
        return !unheard.isEmpty();
    }

    boolean isOver(Requests requests) {
        return begun && unheard.isEmpty() && requests.isEmpty();
    }
}
