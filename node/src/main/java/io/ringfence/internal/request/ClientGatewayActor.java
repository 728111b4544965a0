package io.ringfence.internal.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Accepts requests from clients whose nodes host no replica, and dispatches them locally. */
public final class ClientGatewayActor {
    private ClientGatewayActor() {}

    /** {@code taker} dispatches requests; {@code leads} says whether this node has the leader. */
    public static Behavior<ClientWire.ToNode> create(
            Consumer<List<ClientRequest>> taker,
            ActorRef<RouterMessage> router,
            BooleanSupplier leads) {
        return Behaviors.setup(
                context -> {
                    ServiceAnswers answers = new ServiceAnswers(context.getExecutionContext());
                    Backlogs backlogs = Backlogs.of(context.getSystem());
                    ActorRef<ServiceNewsActor.Command> news =
                            context.spawn(
                                    ServiceNewsActor.create(context.getSelf(), router, leads),
                                    "news",
                                    DispatcherSelector.sameAsParent());
                    return Behaviors.receive(ClientWire.ToNode.class)
                            .onMessage(
                                    ClientWire.Connect.class,
                                    m -> open(m, context.getSelf(), leads.getAsBoolean(), news))
                            .onAnyMessage(m -> take(m, taker, answers, backlogs))
                            .build();
                });
    }

    private static Behavior<ClientWire.ToNode> open(
            ClientWire.Connect m,
            ActorRef<ClientWire.ToNode> self,
            boolean leads,
            ActorRef<ServiceNewsActor.Command> news) {
        if (m.acceptsNotifications()) news.tell(new ServiceNewsActor.Connects(m.replyTo()));
        m.replyTo().tell(new ClientWire.Connected(self, true, leads));
        return Behaviors.same();
    }

    private static Behavior<ClientWire.ToNode> take(
            ClientWire.ToNode message,
            Consumer<List<ClientRequest>> taker,
            ServiceAnswers answers,
            Backlogs backlogs) {
        if (message instanceof ClientWire.Request m) {
            taker.accept(List.of(toClientRequest(m, answer -> m.replyTo().tell(answer), backlogs)));
        } else if (message instanceof ClientWire.Batch m) {
            List<ClientRequest> requests = new ArrayList<>(m.requests().size());
            for (ClientWire.Request one : m.requests()) {
                Consumer<ClientWire.Response> respond =
                        m.acceptsResponseBatch()
                                ? answer -> answers.add(one.replyTo(), answer)
                                : answer -> one.replyTo().tell(answer);
                requests.add(toClientRequest(one, respond, backlogs));
            }
            taker.accept(requests);
        }
        return Behaviors.same();
    }

    private static ClientRequest.Kind kindOf(ClientWire.PlainRequest m) {
        if (m.closes()) return ClientRequest.Kind.CLOSE_SESSION;
        return m.isWrite() ? ClientRequest.Kind.COMMAND : ClientRequest.Kind.QUERY;
    }

    private static ClientRequest toClientRequest(
            ClientWire.Request request, Consumer<ClientWire.Response> respond, Backlogs backlogs) {
        Duration within = Duration.ofMillis(request.withinMillis());
        boolean isWrite =
                request instanceof ClientWire.SessionRequest
                        || (request instanceof ClientWire.PlainRequest m && m.isWrite());
        Consumer<Outcome<Payload>> outcome =
                o -> {
                    Outcome<Payload> admitted = backlogs.admit(request.replyTo(), o, isWrite);
                    respond.accept(new ClientWire.Response(request.id(), admitted));
                };
        if (request instanceof ClientWire.PlainRequest m) {
            return new ClientRequest(kindOf(m), m.payload(), within, outcome).with(m.metadata());
        }
        if (request instanceof ClientWire.ReadRequest m) {
            return ClientRequest.query(m.query(), m.consistency(), within, outcome);
        }
        if (request instanceof ClientWire.SessionRequest m) {
            return ClientRequest.inSession(m.session(), m.payload(), within, outcome)
                    .with(m.metadata());
        }
        if (request instanceof ClientWire.OpenSessionRequest) {
            return new ClientRequest(
                    ClientRequest.Kind.OPEN_SESSION, Payload.EMPTY, within, outcome);
        }
        if (request instanceof ClientWire.WatchRequest m) {
            return new ClientRequest(ClientRequest.Kind.WATCH, m.watch(), within, outcome);
        }
        if (request instanceof ClientWire.PartitionRequest m) {
            ClientRequest.Kind kind =
                    m.takesSnapshot() ? ClientRequest.Kind.MARK : ClientRequest.Kind.MEMBERS;
            return new ClientRequest(kind, Payload.EMPTY, within, outcome);
        }
        throw new AssertionError("unknown request " + request);
    }
}
