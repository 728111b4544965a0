package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** A node's notifications to its leader and its replica about cluster and group membership. */
public sealed interface MembershipMessage extends Message {
    /** The replicas whose nodes are in the cluster. The leader asks all of them for votes. */
    record ReplicasPresent(SortedSet<ReplicaId> replicas) implements MembershipMessage {
        public ReplicasPresent {
            replicas = Collections.unmodifiableSortedSet(new TreeSet<>(replicas));
        }
    }

    /** To a replica: the cluster removed the node of that replica. */
    record LeaderNodeLost(ReplicaId localReplica) implements MembershipMessage {}

    /**
     * To a leader: {@code leader} has stepped down in its favour, so pre-vote responses that still
     * report that leader do not block a campaign.
     */
    record LeaderResigned(LeaderId leader) implements MembershipMessage {}

    /**
     * To a leader: an operator requests a membership change.
     *
     * @param ifAt a precondition: the entry that last changed the membership, or zero for the
     *     initial one. Empty for an unconditional change
     */
    record ChangeMembers(long request, MemberChange change, Optional<EntryId> ifAt)
            implements MembershipMessage {}
}
