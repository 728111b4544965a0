package io.ringfence.internal.replica.message;

import akka.actor.typed.ActorRef;
import akka.cluster.ClusterEvent;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Failure;
import java.util.List;
import java.util.Optional;

/** The messages of a group's leader. */
public interface LeaderMessage {
    /** A replica's response. */
    record Answered(Response answer) implements LeaderMessage, Wire {}

    /** The {@code id} is the router's number for the request. */
    record Request(long id, ActorRef<RouterMessage> replyTo, Operation operation)
            implements LeaderMessage, Wire {}

    /** Requests that were waiting at one node, in order. */
    record Batch(List<Request> requests) implements LeaderMessage, Wire {}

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

    /** Entities that commands or timers wait for were read from disk. */
    record EntitiesLoaded() implements LeaderMessage {}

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
