package io.ringfence.internal.replica.message;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.cluster.UniqueAddress;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.concurrent.CompletableFuture;

/** The messages of the actor that starts the group's leader on a node. */
public interface LeaderManagerMessage {
    /** An operator's request to transfer leadership to the replica. Any node accepts it. */
    record Transfer(ReplicaId to, long withinMillis, ActorRef<Transferred> replyTo)
            implements LeaderManagerMessage, Wire {}

    /** The outcome of a transfer. {@code Done} carries the no-op entry of the new leader. */
    record Transferred(Outcome<Payload> outcome) implements Wire {}

    /**
     * Asks the leader's node to hand over to the successor.
     *
     * @param at the sender
     */
    record YieldLeadership(UniqueAddress at, ReplicaId successor)
            implements LeaderManagerMessage, Wire {}

    /** Tells the successor's node that the leader has stepped down, so it should start one. */
    record TakeOver(LeaderId from) implements LeaderManagerMessage, Wire {}

    /** This node's replica has started to follow the leader. */
    record LeaderDiscovered(LeaderId id, Term term, ActorRef<LeaderMessage> leader)
            implements LeaderManagerMessage {}

    /** The process of the replica's node has exited, or the node was downed or removed. */
    record NodeLost(ReplicaId replica) implements LeaderManagerMessage {}

    /** A node with a replica has joined the cluster. */
    record NodeJoined() implements LeaderManagerMessage {}

    /** The leader on this node has committed its no-op entry, and is serving. */
    record Serves(EntryId fence) implements LeaderManagerMessage {}

    /** The leader on this node cannot hand over, because no other node can lead now. */
    record NoSuccessorFound(String reason) implements LeaderManagerMessage {}

    /** The leader on this node steps down, because its replica is unhealthy. */
    record ReplicaUnhealthy() implements LeaderManagerMessage {}

    /**
     * This node is leaving: its leader hands over, and no new one is started.
     *
     * @param forced whether the leader must stop even without a successor
     */
    record Leave(boolean forced, CompletableFuture<Done> done) implements LeaderManagerMessage {}
}
