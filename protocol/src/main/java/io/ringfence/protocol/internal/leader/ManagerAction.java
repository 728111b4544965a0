package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/** What a node's leader manager has to do. */
public sealed interface ManagerAction {
    /**
     * Start a leader on this node.
     *
     * @param resigned the leader that stopped before it, which replicas may still consider alive
     */
    record StartLeader(Optional<LeaderId> resigned, Optional<ManagerState.Loss> loss)
            implements ManagerAction {}

    /** Tell the leader on this node to complete its requests and to stop. */
    record StopLeader() implements ManagerAction {}

    /** Tell the replica that a leader on that replica's node is gone. */
    record ReportLost(ReplicaId replica) implements ManagerAction {}

    /** Send the next {@link ManagerMessage.Check} after this delay, in place of a pending one. */
    record CheckIn(long delayMillis) implements ManagerAction {}
}
