package io.ringfence.internal.replica.message;

import akka.actor.typed.ActorRef;
import akka.cluster.Member;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The messages of {@code GroupActor}. */
public interface GroupActorMessage {
    /** Requests the references of the group's actors. Sent once, at startup. */
    record GetRefs(ActorRef<Refs> replyTo) implements GroupActorMessage {}

    /** Stops all actors of a partition's replica. */
    record Stop() implements GroupActorMessage {}

    /** The replica's recovery failed, and is tried again after a pause. */
    record RecoveryFailed(Throwable cause) implements GroupActorMessage {}

    /** The leader on this node has failed permanently. */
    record LeaderFailed(Throwable cause) implements GroupActorMessage {}

    /**
     * An older member runs the same replica, or a later group has replaced this one. The cause is a
     * message for the operator.
     */
    record Duplicate(String cause) implements GroupActorMessage {}

    /** This node's replica was removed from the group. */
    record Removed(String cause) implements GroupActorMessage {}

    /** This node's replica is a voter, but was started as read-only. */
    record ReadOnlyReplicaIsVoter(String cause) implements GroupActorMessage {}

    /** This node's state machine cannot start the group, or does not fit its data. */
    record BootstrapRejected(String cause) implements GroupActorMessage {}

    /** The member was downed or removed, or, if {@code exited}, its process has exited. */
    record MemberLost(Member member, boolean exited) implements GroupActorMessage {}

    /** A process listens again at the address of a member whose process had exited. */
    record MemberReturned(Member member) implements GroupActorMessage {}

    /** This node's replica has started to follow the leader. */
    record LeaderDiscovered(LeaderId id, Term term, ActorRef<LeaderMessage> leader)
            implements GroupActorMessage {}

    /** A leadership transfer is over, or failed. If {@code forced}, the leader has stopped. */
    record LeaderMoved(boolean forced) implements GroupActorMessage {}

    /** The member is joining, weakly up or up. */
    record MemberArrived(Member member) implements GroupActorMessage {}

    /** The actors of a group on one node. */
    record Refs(
            ActorRef<ReplicaMessage> replica,
            ActorRef<RouterMessage> router,
            ActorRef<ReaderMessage> reader,
            ActorRef<StatusMessage> status,
            ActorRef<LeaderManagerMessage> leadership,
            ActorRef<WatchersMessage> watchers) {
        /** Passes each request to the router, unless this node can serve it locally. */
        public void takeAll(List<ClientRequest> requests) {
            List<ClientRequest> routed = new ArrayList<>(requests.size());
            for (ClientRequest each : requests) {
                Operation operation = each.operation();
                if (operation instanceof Operation.Watch || operation.consistency().isByReplica()) {
                    take(each, Runnable::run);
                } else routed.add(each);
            }
            if (!routed.isEmpty()) router.tell(new RouterMessage.TakeAll(routed));
        }

        /** {@code afterOutcomes} runs a task after the client has received its earlier outcomes. */
        public void take(ClientRequest request, Executor afterOutcomes) {
            if (request.operation() instanceof Operation.Watch) {
                watchers.tell(new WatchersMessage.Take(request, afterOutcomes));
            } else if (request.operation().consistency().isByReplica()) {
                reader.tell(new ReaderMessage.Take(request));
            } else router.tell(new RouterMessage.Take(request));
        }
    }
}
