package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.message.Message;

/** An instruction to the leader's actor. A leader writes nothing itself. */
public sealed interface LeaderAction {
    /** Send a message to a replica. Delivery is not guaranteed. */
    record Send(ReplicaId to, Message message) implements LeaderAction {}

    /** Notify this node and its subscribers of the group's serving state. */
    record Publish(ServingState state) implements LeaderAction {}

    /** The request was appended as {@code entry}. Respond once the local replica has applied it. */
    record Accept(long request, EntryId entry) implements LeaderAction {}

    /** Reject the request, which is certainly not applied. */
    record Reject(long request, Rejection rejection) implements LeaderAction {}

    /**
     * The read may run once the local replica has applied all entries up to {@code at}. No later
     * entry of this leader is stamped before {@code time}.
     */
    record AllowRead(long request, Index at, ReadTime time) implements LeaderAction {}

    /** The membership is as requested, since entry {@code at}, which may predate the request. */
    record RespondMembers(long request, Members members, EntryId at) implements LeaderAction {}

    /** Respond that the outcome of the request is unknown. */
    record RespondUnknown(long request, String reason) implements LeaderAction {}

    /**
     * Leadership has ended. Pending entries from {@code unsentFrom} on were never sent, and are
     * rejected. The outcome of earlier ones is unknown.
     */
    record Abandon(Index unsentFrom, String reason) implements LeaderAction {}

    /** Transfer leadership: the local replica cannot support a leader, but another one could. */
    record HandOver(String reason) implements LeaderAction {}

    /** Stop this leader, because another one is alive. */
    record End(String reason) implements LeaderAction {}

    /** Request a {@code StateTaken} from the local state machine, once that entry is applied. */
    record TakeState(EntryId fence) implements LeaderAction {}

    /** Log a message for the operator. */
    record Report(String message) implements LeaderAction {}
}
