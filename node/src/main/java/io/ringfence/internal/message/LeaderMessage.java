package io.ringfence.internal.message;

import akka.actor.typed.ActorRef;
import akka.cluster.ClusterEvent;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Failure;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.effects.Metadata;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.message.Response;
import java.util.List;
import java.util.Optional;

/** The messages of a group's leader. */
public interface LeaderMessage {
    /** A replica's response. */
    record Answered(Response answer) implements LeaderMessage, Wire {}

    /** Append this command, with or without a session, and report its outcome. */
    record Submit(
            long id,
            Payload command,
            Optional<InSession> session,
            ActorRef<RouterMessage> replyTo,
            Metadata metadata)
            implements LeaderMessage, Wire {
        public Submit(
                long id,
                Payload command,
                Optional<InSession> session,
                ActorRef<RouterMessage> replyTo) {
            this(id, command, session, replyTo, Metadata.NONE);
        }
    }

    record OpenSession(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /** Have every replica take a snapshot at the same entry, and return that entry. */
    record TakeSnapshot(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /** Activate the release that all members run, and return an entry at which it is active. */
    record Activate(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /** Start a new epoch, and return its no-op entry. */
    record Promote(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Change the membership, and return the members.
     *
     * @param change encoded by {@link MembersFormat}; empty to only read the members
     */
    record ChangeMembers(long id, Payload change, ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {}

    /** Acknowledge events of an outbox; {@code EffectsCodec} encodes the request. */
    record Acknowledge(long id, Payload request, ActorRef<RouterMessage> replyTo)
            implements LeaderMessage, Wire {}

    /** Transfer leadership to another node. The response is sent when the transfer starts. */
    record StepDown(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Answer this query from an up-to-date state, by the read lease if that is allowed.
     *
     * @param closes whether the payload is a session to close, instead of a query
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

    /** Confirm leadership, and return the commit index (Raft's ReadIndex). */
    record Confirm(long id, ActorRef<RouterMessage> replyTo) implements LeaderMessage, Wire {}

    /**
     * Requests that were waiting at one node, in order.
     *
     * @param acceptsBatchedResponses whether the router accepts batched responses; earlier releases
     *     do not
     */
    record Batch(List<LeaderMessage> requests, boolean acceptsBatchedResponses)
            implements LeaderMessage, Wire {
        public Batch(List<LeaderMessage> requests) {
            this(requests, true);
        }
    }

    /**
     * The result of one of the leader's entries.
     *
     * @param fencesToken whether the entry was rejected for a token that does not hold its lease
     */
    record Result(EntryId entry, Outcome<Payload> outcome, boolean fencesToken) {}

    record Results(List<Result> results) implements LeaderMessage {}

    /** The state machine's answer to a query. */
    record QueryAnswered(long request, Outcome<Payload> outcome) implements LeaderMessage {}

    /** A journal operation of the local replica failed, or it or this leader failed for good. */
    record LocalReplicaFailed(Failure failure) implements LeaderMessage {}

    /** The state of the local replica's machine. */
    record StateTaken(MachineMessage.StateTaken state) implements LeaderMessage {}

    /** A periodic tick. */
    record Wake() implements LeaderMessage {}

    /** A timer of the state machine is due. */
    record TimerDue() implements LeaderMessage {}

    /** The delay for sending small updates, such as the commit index, has expired. */
    record FlushPending() implements LeaderMessage {}

    /** The leader may append the requests that it holds. */
    record Turn() implements LeaderMessage {}

    record MembershipChanged() implements LeaderMessage {}

    /** The current cluster state. */
    record Membership(ClusterEvent.CurrentClusterState state) implements LeaderMessage {}

    /** Another node leads, or this node is shutting down: complete accepted requests and stop. */
    record Stop() implements LeaderMessage {}

    /** Stop gracefully, and hand over to the given replica, or to the best one if empty. */
    record Move(Optional<ReplicaId> to) implements LeaderMessage {}

    /** The router on that replica's node has sent its last request to this leader. */
    record NothingFollows(ReplicaId replica) implements LeaderMessage, Wire {}

    /** The drain has timed out. */
    record DrainTimeout() implements LeaderMessage {}
}
