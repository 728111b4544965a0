package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Accepts requests from clients whose nodes host no replica, and dispatches them locally. */
public final class ClientGatewayActor {
    private ClientGatewayActor() {}

    /** What the gateway tells a service that connects; empty while it must not serve any. */
    public interface Greeting {
        Optional<ClientWire.Connected> of(ActorRef<ClientWire.ToNode> gateway);
    }

    /** {@code taker} dispatches requests. */
    public static Behavior<ClientWire.ToNode> create(
            Consumer<List<ClientRequest>> taker,
            ActorRef<RouterMessage> router,
            Greeting greeting) {
        return Behaviors.setup(
                context -> {
                    ServiceAnswers answers = new ServiceAnswers(context.getExecutionContext());
                    Backlogs backlogs = Backlogs.of(context.getSystem());
                    ActorRef<ServiceNewsActor.Command> news =
                            context.spawn(
                                    ServiceNewsActor.create(context.getSelf(), router, greeting),
                                    "news",
                                    DispatcherSelector.sameAsParent());
                    return Behaviors.receive(ClientWire.ToNode.class)
                            .onMessage(
                                    ClientWire.Connect.class,
                                    m -> open(m, greeting.of(context.getSelf()), news))
                            .onAnyMessage(m -> take(m, taker, answers, backlogs))
                            .build();
                });
    }

    private static Behavior<ClientWire.ToNode> open(
            ClientWire.Connect m,
            Optional<ClientWire.Connected> greeting,
            ActorRef<ServiceNewsActor.Command> news) {
        if (m.acceptsNotifications()) news.tell(new ServiceNewsActor.Connects(m.replyTo()));
        greeting.ifPresent(m.replyTo()::tell);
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
                requests.add(
                        toClientRequest(
                                one, answer -> answers.add(one.replyTo(), answer), backlogs));
            }
            taker.accept(requests);
        }
        return Behaviors.same();
    }

    private static ClientRequest toClientRequest(
            ClientWire.Request request, Consumer<ClientWire.Response> respond, Backlogs backlogs) {
        Duration within = Duration.ofMillis(request.withinMillis());
        boolean isWrite = request.operation() instanceof Operation.Command;
        Consumer<Outcome<Payload>> outcome =
                o -> {
                    Outcome<Payload> admitted = backlogs.admit(request.replyTo(), o, isWrite);
                    respond.accept(new ClientWire.Response(request.id(), admitted));
                };
        return new ClientRequest(request.operation(), within, outcome);
    }
}
