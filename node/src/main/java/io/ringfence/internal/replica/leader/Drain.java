package io.ringfence.internal.replica.leader;

import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the graceful stop of a leader. The drain is complete once every accepted request has its
 * outcome, and the router of every reachable node has confirmed that it has no more requests in
 * flight. A request that arrived later would have an unknown outcome.
 */
final class Drain {
    private final Set<ReplicaId> unconfirmed = new TreeSet<>();
    private boolean started;

    void start(GroupNodes groupNodes) {
        started = true;
        unconfirmed.addAll(groupNodes.reachable());
    }

    boolean started() {
        return started;
    }

    /** Stops waiting for nodes that have left or are unreachable. */
    void onMembershipChanged(GroupNodes groupNodes) {
        unconfirmed.retainAll(groupNodes.reachable());
    }

    void confirmedBy(ReplicaId replica) {
        unconfirmed.remove(replica);
    }

    /** Whether some routers have not confirmed yet. */
    boolean awaitsRouters() {
        return !unconfirmed.isEmpty();
    }

    boolean isComplete(Requests requests) {
        return started && unconfirmed.isEmpty() && requests.isEmpty();
    }
}
