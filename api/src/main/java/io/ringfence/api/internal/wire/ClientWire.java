package io.ringfence.api.internal.wire;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientSerializer;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.List;

/** A message between a service and a node, which {@link ClientSerializer} serializes. */
public sealed interface ClientWire {
    /** Messages to a node's gateway. */
    sealed interface ToNode extends ClientWire {}

    /** Messages to a service. */
    sealed interface ToService extends ClientWire {}

    /**
     * A service's handshake. Only a node that hosts the group responds.
     *
     * @param acceptsNotifications whether the node should remember the service, and send it {@link
     *     ProcessEnded}, and {@link Connected} again when the leader serves on that node
     */
    record Connect(ActorRef<ToService> replyTo, boolean acceptsNotifications) implements ToNode {}

    /**
     * The gateway accepts requests.
     *
     * @param leads whether the leader is on that node, so that requests need no forwarding
     * @param claims the identity of the node's replica; for a partition, that of the placement
     *     table comes first. Empty in builds before {@code abdd78a3}
     */
    record Connected(ActorRef<ToNode> gateway, boolean leads, List<Claim> claims)
            implements ToService {}

    /** Which of the groups of that name a node belongs to. */
    record Claim(String group, GroupIdentity identity) {}

    /**
     * Another node reports that the process at this address has exited. The report may be wrong.
     */
    record ProcessEnded(String address) implements ToService {}

    /** The {@code id} is the service's number for the request. */
    record Request(long id, long withinMillis, ActorRef<ToService> replyTo, Operation operation)
            implements ToNode {}

    /** Requests that were waiting at the same time, in their order. */
    record Batch(List<Request> requests) implements ToNode {}

    /** The outcome of a request. */
    record Response(long id, Outcome<Payload> outcome) implements ToService {}

    /** The outcomes of several requests. */
    record ResponseBatch(List<Response> responses) implements ToService {}

    /** The path of a group's gateway, which is the same on every node. */
    static String pathOf(String group) {
        return "/system/ringfence-" + group + "/door";
    }
}
