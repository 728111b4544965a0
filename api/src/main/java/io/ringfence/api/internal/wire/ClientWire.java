package io.ringfence.api.internal.wire;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientSerializer;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import java.util.List;

/** A message between a service and a node; {@link ClientSerializer} knows each. */
public sealed interface ClientWire {
    /** Messages to a node's gateway. */
    sealed interface ToNode extends ClientWire {}

    /** Messages to a service. */
    sealed interface ToService extends ClientWire {}

    /**
     * Whether the group is hosted there.
     *
     * @param takesNews whether the node is to remember the service, and to tell it {@link
     *     Connected} again when the leader serves there, and {@link ProcessEnded}. An older version
     *     does not take them
     */
    record Connect(ActorRef<ToService> replyTo, boolean takesNews) implements ToNode {}

    /**
     * The gateway accepts requests.
     *
     * @param takesBundles false for an older version
     * @param leads whether the leader is there, so that no other node has to be asked. Missing in
     *     older versions
     */
    record Connected(ActorRef<ToNode> gateway, boolean takesBundles, boolean leads)
            implements ToService {}

    /**
     * The process of a node that hosts replicas has ended, as another node found. It may be wrong.
     *
     * @param address of the node
     */
    record ProcessEnded(String address) implements ToService {}

    /** A request. */
    sealed interface Request extends ToNode {
        /** The service's number for the request. */
        long id();

        long withinMillis();

        ActorRef<ToService> replyTo();
    }

    /**
     * A command of no session, or a query.
     *
     * @param changes whether it is a command
     * @param closes it is neither, but closes the session that the payload names; for an older
     *     version it is a query that shows nothing
     */
    record PlainRequest(
            long id,
            boolean changes,
            boolean closes,
            Payload payload,
            long withinMillis,
            ActorRef<ToService> replyTo)
            implements Request {}

    /** A query that allows an older state, or needs a given entry. */
    record ReadRequest(
            long id,
            Consistency consistency,
            Payload query,
            long withinMillis,
            ActorRef<ToService> replyTo)
            implements Request {}

    /** A command of a session. */
    record SessionRequest(
            long id,
            InSession session,
            Payload payload,
            long withinMillis,
            ActorRef<ToService> replyTo)
            implements Request {}

    /** Asks for a session to be opened. */
    record OpenSessionRequest(long id, long withinMillis, ActorRef<ToService> replyTo)
            implements Request {}

    /** Asks for what is new on the node; {@link WatchFormat} knows what is watched. */
    record WatchRequest(long id, Payload watch, long withinMillis, ActorRef<ToService> replyTo)
            implements Request {}

    /**
     * Requests that were waiting at the same time, in their order.
     *
     * @param takesAnswers whether the service takes {@link AnsweredAll}; an older version does not
     */
    record Batch(List<Request> requests, boolean takesAnswers) implements ToNode {}

    /** The outcome of a request. */
    record Answered(long id, Outcome<Payload> outcome) implements ToService {}

    /** The outcomes of several requests. */
    record AnsweredAll(List<Answered> answers) implements ToService {}

    /** The path of the actor that accepts the requests of services, the same on every node. */
    static String pathOf(String group) {
        return "/system/ringfence-" + group + "/door";
    }
}
