package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import java.util.Optional;
import java.util.Set;

/**
 * What a leader manager sees of its node and of the cluster when it handles a message.
 *
 * @param nowMillis on this process's monotonic clock
 * @param chance fresh random bits
 * @param replica empty until the replica has replayed its journal
 * @param voters as the replica on this node knows them
 * @param alive the replicas whose nodes are members, and are not known to have exited
 * @param successors the replicas whose nodes can start a leader now
 * @param member whether this node has joined the cluster
 */
public record ManagerView(
        long nowMillis,
        long chance,
        Optional<Replica> replica,
        Set<ReplicaId> voters,
        Set<ReplicaId> alive,
        Set<ReplicaId> successors,
        boolean member) {
    /** The replica on this node, after its last step. */
    public record Replica(ReplicaState state, VolatileState volatileState, Candidates candidates) {}
}
