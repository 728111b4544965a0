package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.LeaderId;

/** What a node's leader manager is notified of. */
public sealed interface ManagerMessage {
    /** The manager has started, or the delay of a {@link ManagerAction.CheckIn} has elapsed. */
    record Check() implements ManagerMessage {}

    /**
     * The replica follows another leader than before.
     *
     * @param local whether that leader is the one that runs on this node
     * @param outdated whether the leader on this node has a newer term, and may supersede it
     */
    record LeaderDiscovered(LeaderId id, boolean local, boolean outdated)
            implements ManagerMessage {}

    /** That replica's process has exited, or the cluster has removed its node. */
    record NodeLost(ReplicaId replica) implements ManagerMessage {}

    /** The node of another replica has joined the cluster. */
    record NodeJoined() implements ManagerMessage {}

    /** The leader that was discovered last has stopped, on another node. */
    record RemoteLeaderStopped() implements ManagerMessage {}

    /** The leader on this node has stopped. */
    record LocalLeaderStopped() implements ManagerMessage {}

    /** The leader on this node steps down because of its replica. */
    record ReplicaUnhealthy() implements ManagerMessage {}

    /** That leader has stepped down in favour of this node. */
    record TakeOver(LeaderId from) implements ManagerMessage {}

    /** This node is leaving the cluster. */
    record Leave() implements ManagerMessage {}
}
