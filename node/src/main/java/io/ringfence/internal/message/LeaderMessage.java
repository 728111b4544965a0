package io.ringfence.internal.message;

import akka.actor.typed.ActorRef;
import akka.cluster.ClusterEvent;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Failure;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.message.Response;
import java.util.List;
import java.util.Optional;

/** The messages of a group's leader. */
public interface LeaderMessage {
    /** A replica's answer. */
    record Answered(Response answer) implements LeaderMessage, Wire {}

    /** Append this command, with or without a session, and report its outcome. */
    record Submit(
            long id, Payload command, Optional<InSession> session, ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {}

    /** Open a session. */
    record OpenSession(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /** Have every replica take a snapshot at one entry, and tell which. */
    record TakeSnapshot(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /** Lead in a new epoch, and tell which. */
    record Promote(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Tell the members of the group.
     *
     * @param change to be made before, as {@link MembersFormat} encodes it; empty for none
     */
    record ChangeMembers(long id, Payload change, ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {}

    /** Acknowledge events of an outbox; {@code EffectsCodec} encodes the request. */
    record Acknowledge(long id, Payload request, ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {}

    /** Move the leader to another node. Answered when that begins. */
    record StepDown(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Answer this query from an up-to-date state, by the read lease if that is allowed.
     *
     * @param closes whether this is a session to be closed, and not a query
     */
    record Query(
            long id,
            Payload query,
            boolean byLease,
            boolean closes,
            ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {
        public Query(long id, Payload query, boolean byLease, ActorRef<RouterMessage> replyTo) {
            this(id, query, byLease, false, replyTo);
        }
    }

    /** Tell how far the log is committed, as an up to date leader. */
    record Confirm(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Requests that were waiting at one node, in their order.
     *
     * @param takesAnswers whether their router takes several answers in one message; an older
     *     version does not
     */
    record Batch(List<LeaderMessage> requests, boolean takesAnswers)
            implements LeaderMessage, Wire {
        public Batch(List<LeaderMessage> requests) {
            this(requests, true);
        }
    }

    /**
     * The result of one of the leader's entries.
     *
     * @param fencesToken whether it refused a token that does not hold its lease
     */
    record Result(EntryId entry, Outcome<Payload> outcome, boolean fencesToken) {}

    /** The results of the leader's entries. */
    record Results(List<Result> results) implements LeaderMessage {}

    /** The state machine's answer to a query. */
    record QueryAnswered(long request, Outcome<Payload> outcome) implements LeaderMessage {}

    /** The replica on this node failed at its journal, or it or this leader did for good. */
    record LocalReplicaFailed(Failure failure) implements LeaderMessage {}

    /** The state of the local replica's machine. */
    record StateTaken(MachineMessage.StateTaken state) implements LeaderMessage {}

    /** Time passed. */
    record Wake() implements LeaderMessage {}

    /** A timer of the state machine is due. */
    record TimerDue() implements LeaderMessage {}

    /** The time for small news, such as the commit index, is over. */
    record FlushPending() implements LeaderMessage {}

    /** The cluster's members changed. */
    record MembershipChanged() implements LeaderMessage {}

    /** The cluster's members. */
    record Membership(ClusterEvent.CurrentClusterState state) implements LeaderMessage {}

    /** Another node leads, or this one ends: answer what was accepted, then stop. */
    record Stop() implements LeaderMessage {}

    /** The same, and have the node of that replica take over; the best one if it is empty. */
    record Move(Optional<ReplicaId> to) implements LeaderMessage {}

    /** All that the router of that replica's node handed to it has arrived, and nothing will. */
    record NothingFollows(ReplicaId replica) implements LeaderMessage, Wire {}

    /** The time for that is over. */
    record DrainEnds() implements LeaderMessage {}
}
