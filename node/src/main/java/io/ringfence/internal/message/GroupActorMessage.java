package io.ringfence.internal.message;

import akka.actor.typed.ActorRef;
import akka.cluster.Member;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The messages of {@code GroupActor}. */
public interface GroupActorMessage {
    /** Asks for the parts, once. */
    record Parts(ActorRef<Refs> replyTo) implements GroupActorMessage {}

    /** The replica's recovery failed, and is tried again after a pause. */
    record RecoveryFailed(Throwable cause) implements GroupActorMessage {}

    /** The leader on this node met what trying again cannot mend. */
    record LeaderFailed(Throwable cause) implements GroupActorMessage {}

    /** Another node is the replica of this one, and was so before; a sentence for people. */
    record Duplicate(String cause) implements GroupActorMessage {}

    /** An operator removed the replica of this node from the group; a sentence for people. */
    record Removed(String cause) implements GroupActorMessage {}

    /** The replica of this node votes, but was started as a reader; a sentence for people. */
    record ReaderVotes(String cause) implements GroupActorMessage {}

    /** The group is new, and its state machine has types that cannot be stored; for people. */
    record BootstrapRefused(String cause) implements GroupActorMessage {}

    /**
     * That member was downed or removed, or its process has ended.
     *
     * @param ended whether that is known of the process
     */
    record MemberLost(Member member, boolean ended) implements GroupActorMessage {}

    /** Somebody listens again where that member's process had ended. */
    record MemberReturned(Member member) implements GroupActorMessage {}

    /** The replica of this node follows that leader from now on. */
    record LeaderHeard(LeaderId id, Term term, ActorRef<LeaderMessage> leader)
            implements GroupActorMessage {}

    /**
     * The leader on this node has moved, or could not.
     *
     * @param last whether it has ended in any case
     */
    record LeaderMoved(boolean last) implements GroupActorMessage {}

    /** That member is up. */
    record MemberCame(Member member) implements GroupActorMessage {}

    /** The parts of a group on one node. */
    record Refs(
            ActorRef<ReplicaMessage> replica,
            ActorRef<RouterMessage> router,
            ActorRef<ReaderMessage> reader,
            ActorRef<StatusMessage> status,
            ActorRef<LeadershipTransferMessage> leadership,
            ActorRef<WatchersMessage> watchers) {
        /** Gives each request to the leader, or to this node if it can answer. */
        public void takeAll(List<ClientRequest> requests) {
            List<ClientRequest> routed = new ArrayList<>(requests.size());
            for (ClientRequest each : requests) {
                if (each.kind() == ClientRequest.Kind.WATCH || each.consistency().isByReplica()) {
                    take(each, Runnable::run);
                } else routed.add(each);
            }
            if (!routed.isEmpty()) router.tell(new RouterMessage.TakeAll(routed));
        }

        /**
         * @param afterOutcomes runs a task when the client has been given its earlier outcomes
         */
        public void take(ClientRequest request, Executor afterOutcomes) {
            if (request.kind() == ClientRequest.Kind.WATCH) {
                watchers.tell(new WatchersMessage.Take(request, afterOutcomes));
            } else if (request.consistency().isByReplica()) {
                reader.tell(new ReaderMessage.Take(request));
            } else router.tell(new RouterMessage.Take(request));
        }
    }
}
