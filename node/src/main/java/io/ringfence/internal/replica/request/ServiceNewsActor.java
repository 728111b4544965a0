package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.ringfence.api.internal.client.DeathWatch;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.peers.ProcessProbes;
import io.ringfence.protocol.ServingState;
import java.util.HashSet;
import java.util.Set;

/**
 * Notifies connected clients at once of what they would otherwise learn only through Akka's failure
 * detector: that another node's process has exited, and that the leader serves on this node.
 */
final class ServiceNewsActor extends AbstractBehavior<ServiceNewsActor.Command> {
    sealed interface Command {}

    /** A client that accepts notifications has connected. */
    record Connects(ActorRef<ClientWire.ToService> service) implements Command {}

    private record ProcessEnded(String address) implements Command {}

    private record Ended(ActorRef<?> service) implements Command {}

    private record ServingChanged(ServingState serving) implements Command {}

    private final ActorRef<ClientWire.ToNode> gateway;
    private final ClientGatewayActor.Greeting greeting;
    private final DeathWatch deaths;
    private final Set<ActorRef<ClientWire.ToService>> services = new HashSet<>();

    static Behavior<Command> create(
            ActorRef<ClientWire.ToNode> gateway,
            ActorRef<RouterMessage> router,
            ClientGatewayActor.Greeting greeting) {
        return Behaviors.setup(context -> new ServiceNewsActor(context, gateway, router, greeting));
    }

    private ServiceNewsActor(
            ActorContext<Command> context,
            ActorRef<ClientWire.ToNode> gateway,
            ActorRef<RouterMessage> router,
            ClientGatewayActor.Greeting greeting) {
        super(context);
        this.gateway = gateway;
        this.greeting = greeting;
        this.deaths = DeathWatch.of(context, Ended::new);
        ActorRef<ProcessProbes.Ended> ended =
                context.messageAdapter(
                        ProcessProbes.Ended.class,
                        event -> new ProcessEnded(event.member().address().toString()));
        context.getSystem()
                .eventStream()
                .tell(new EventStream.Subscribe<>(ProcessProbes.Ended.class, ended));
        router.tell(
                new RouterMessage.SubscribeServing(
                        context.messageAdapter(ServingState.class, ServingChanged::new)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Connects.class, this::onConnects)
                .onMessage(
                        ProcessEnded.class,
                        m -> broadcast(new ClientWire.ProcessEnded(m.address())))
                .onMessage(ServingChanged.class, this::onServingChanged)
                .onMessage(Ended.class, this::onEnded)
                .build();
    }

    private Behavior<Command> onConnects(Connects m) {
        if (services.add(m.service())) deaths.watch(m.service());
        return this;
    }

    private Behavior<Command> onServingChanged(ServingChanged m) {
        if (!(m.serving() instanceof ServingState.Serving)) return this;
        return greeting.of(gateway)
                .filter(ClientWire.Connected::leads)
                .map(this::broadcast)
                .orElse(this);
    }

    private Behavior<Command> broadcast(ClientWire.ToService news) {
        services.forEach(service -> service.tell(news));
        return this;
    }

    private Behavior<Command> onEnded(Ended m) {
        services.removeIf(service -> service.equals(m.service()));
        return this;
    }
}
