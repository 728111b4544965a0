package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import com.typesafe.config.Config;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.Rejection;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Sends the requests of a service to a node that hosts the group: the leader's node once it is
 * known, otherwise any node, which forwards them. A command is sent again only if the node reported
 * that it was certainly not applied, or if it belongs to a session.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
    private static final Duration OPENING = Duration.ofMinutes(1);

    /** How often an active service checks where the leader is. */
    private static final long LOOK_MILLIS = 2_000;

    /** How long a node that is suspected to be dead has to respond. */
    private static final Duration SIGN_OF_LIFE = Duration.ofMillis(500);

    private static final String ENDED = "the process of the node that had the request has ended";
    private static final String UNREACHABLE = "the node that had the request is unreachable";

    public sealed interface Command {}

    public record Take(ClientRequest request) implements Command {}

    /** A message from a node's gateway. */
    private record Told(ClientWire.ToService word) implements Command {}

    /** The result of a liveness check on a node that was reported as dead or unreachable. */
    private record Judged(String address, String reason, Optional<ClientWire.ToService> sign)
            implements Command {}

    /** Requests that arrived before this message are sent together. */
    private record Dispatch() implements Command {}

    private record GatewayTerminated(ActorRef<?> gateway) implements Command {}

    private record Forget(ActorRef<?> gateway) implements Command {}

    private record Wake() implements Command {}

    private final String group;
    private final HostingNodes nodes;
    private final DeathWatch gateways;
    private final int requestsMax;
    private final Duration tick;
    private final PendingRequests<ActorRef<ClientWire.ToNode>> pendingRequests;
    private final ActorRef<ClientWire.ToService> ears;
    private Optional<ActorRef<ClientWire.ToNode>> gateway = Optional.empty();
    private boolean takesBundles;

    /** The nodes that were reported as dead or unreachable, and whose liveness check is pending. */
    private final Set<String> doubted = new HashSet<>();

    private boolean gathering;
    private boolean asked;
    private long lookedAtMillis;

    /**
     * @param settings the section {@code ringfence.client}
     */
    public static Behavior<Command> create(String group, Config settings) {
        return Behaviors.setup(
                context ->
                        Behaviors.withTimers(
                                timers -> new ClientActor(context, timers, group, settings)));
    }

    private ClientActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            String group,
            Config settings) {
        super(context);
        context.setLoggerName(ClientActor.class);
        this.group = group;
        this.nodes = new HostingNodes(context.getSystem(), group);
        this.gateways = DeathWatch.of(context, GatewayTerminated::new);
        this.requestsMax = settings.getInt("requests");
        this.tick = settings.getDuration("tick");
        String idle = "no node that hosts the group " + group + " is known yet";
        this.pendingRequests = new PendingRequests<>(new SecureRandom().nextLong(), idle);
        this.ears = context.messageAdapter(ClientWire.ToService.class, Told::new);
        timers.startTimerWithFixedDelay(new Wake(), tick);
        connect();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, this::onTake)
                .onMessage(Dispatch.class, m -> dispatch())
                .onMessage(Told.class, this::onTold)
                .onMessage(Judged.class, this::onJudged)
                .onMessage(Wake.class, m -> onWake())
                .onMessage(GatewayTerminated.class, this::onGatewayTerminated)
                .onMessage(Forget.class, this::onForget)
                .onSignal(PostStop.class, m -> onEnd())
                .build();
    }

    private Behavior<Command> onTake(Take m) {
        if (pendingRequests.size() >= requestsMax) {
            Rejection overloaded = new Rejection.Overloaded(tick.toMillis());
            m.request().outcome().accept(new Outcome.Rejected<>(overloaded));
            return this;
        }
        pendingRequests.add(m.request(), nowMillis());
        asked = true;
        if (!gathering) getContext().getSelf().tell(new Dispatch());
        gathering = true;
        return this;
    }

    private Behavior<Command> dispatch() {
        gathering = false;
        if (gateway.isEmpty()) return this;
        for (var bundle :
                RequestBatches.of(pendingRequests.handAllTo(gateway.get()), takesBundles)) {
            List<ClientWire.Request> requests = bundle.stream().map(this::request).toList();
            boolean one = requests.size() == 1;
            gateway.get().tell(one ? requests.get(0) : new ClientWire.Batch(requests, true));
        }
        return this;
    }

    private ClientWire.Request request(PendingRequests.PendingRequest<?> pending) {
        long withinMillis = Math.max(0, pending.deadlineMillis() - nowMillis());
        ClientRequest request = pending.request();
        if (request.session().isPresent()) {
            return new ClientWire.SessionRequest(
                    pending.id(), request.session().get(), request.payload(), withinMillis, ears);
        }
        if (request.kind() == ClientRequest.Kind.OPEN_SESSION) {
            // Capped, so that a node does not keep the request of a stopped service. It is resent.
            long patience = Math.min(withinMillis, OPENING.toMillis());
            return new ClientWire.OpenSessionRequest(pending.id(), patience, ears);
        }
        if (request.kind() == ClientRequest.Kind.WATCH) {
            return new ClientWire.WatchRequest(pending.id(), request.payload(), withinMillis, ears);
        }
        if (!request.consistency().equals(Consistency.LINEARIZABLE)) {
            return new ClientWire.ReadRequest(
                    pending.id(), request.consistency(), request.payload(), withinMillis, ears);
        }
        boolean closes = request.kind() == ClientRequest.Kind.CLOSE_SESSION;
        return new ClientWire.PlainRequest(
                pending.id(), request.changes(), closes, request.payload(), withinMillis, ears);
    }

    private Behavior<Command> onTold(Told m) {
        if (m.word() instanceof ClientWire.Answered answered) {
            onAnswered(answered);
        } else if (m.word() instanceof ClientWire.AnsweredAll all) {
            all.answers().forEach(this::onAnswered);
        } else if (m.word() instanceof ClientWire.Connected connected) {
            nodes.answered(connected.gateway());
            onOpened(connected);
        } else if (m.word() instanceof ClientWire.ProcessEnded ended) {
            doubt(ended.address(), ENDED);
        }
        return dispatch();
    }

    /**
     * Sends repeatable requests to another node at once. The others wait for a liveness check of
     * the suspected node, because only its link to the reporting node may have failed.
     */
    private void doubt(String address, String reason) {
        if (!doubted.add(address)) return;
        nodes.ended(address);
        Asks.ask(
                getContext(),
                nodes.gatewayAt(address),
                SIGN_OF_LIFE,
                replyTo -> new ClientWire.Connect(replyTo, false),
                (ClientWire.ToService answer, Throwable late) ->
                        new Judged(address, reason, Optional.ofNullable(answer)));
        holdersAt(address).forEach(holder -> pendingRequests.takeBackFrom(holder, reason));
        if (gateway.filter(ref -> nodes.addressOf(ref).equals(address)).isEmpty()) return;
        gateway = Optional.empty();
        connect();
    }

    private Behavior<Command> onJudged(Judged m) {
        doubted.remove(m.address());
        Set<ActorRef<ClientWire.ToNode>> lost = holdersAt(m.address());
        if (m.sign().isPresent() && m.sign().get() instanceof ClientWire.Connected alive) {
            lost.remove(alive.gateway());
            onOpened(alive);
        }
        lost.forEach(holder -> pendingRequests.gone(holder, m.reason()));
        return dispatch();
    }

    private Set<ActorRef<ClientWire.ToNode>> holdersAt(String address) {
        Set<ActorRef<ClientWire.ToNode>> holders = pendingRequests.holders();
        holders.removeIf(holder -> !nodes.addressOf(holder).equals(address));
        return holders;
    }

    /** Switches to the gateway if there is none, or if it leads. Sent requests are not moved. */
    private void onOpened(ClientWire.Connected connected) {
        boolean known = gateway.equals(Optional.of(connected.gateway()));
        if (known || !(gateway.isEmpty() || connected.leads())) return;
        // Ignore a message sent before the gateway terminated, or before its node was downed.
        if (pendingRequests.hasEnded(connected.gateway())) return;
        if (doubted.contains(nodes.addressOf(connected.gateway()))) return;
        if (!nodes.isReachable(connected.gateway())) return;
        gateway = Optional.of(connected.gateway());
        takesBundles = connected.takesBundles();
        gateways.watch(connected.gateway());
        getContext().getLog().info("using group {} at {}", group, connected.gateway());
    }

    private void onAnswered(ClientWire.Answered answered) {
        // The node may be about to stop, or its replica has stopped. The request goes to the next
        // gateway, which may be the leader's if that has responded meanwhile.
        if (PendingRequests.isNotServing(answered.outcome())
                && pendingRequests.holderOf(answered.id()).equals(gateway)) {
            gateway = Optional.empty();
        }
        pendingRequests.settle(answered.id(), answered.outcome());
    }

    private Behavior<Command> onWake() {
        pendingRequests.expire(nowMillis());
        long sinceMillis = nowMillis() - lookedAtMillis;
        boolean meets = nodes.beginsToMeet(sinceMillis);
        // A paused node stays a member for a long time. Do not wait until it is downed.
        for (String address : nodes.unreachable()) {
            if (!holdersAt(address).isEmpty()) doubt(address, UNREACHABLE);
        }
        // A leaving node still responds to the requests it has. New requests go elsewhere.
        if (gateway.filter(nodes::isReachable).isEmpty()) {
            gateway.ifPresent(away -> pendingRequests.takeBack("the node " + away + " is away"));
            gateway = Optional.empty();
            connect();
        } else if (meets || (asked && sinceMillis >= LOOK_MILLIS)) {
            connect();
        }
        return dispatch();
    }

    /** Contacts every node that may host the group. The first is used until the leader responds. */
    private void connect() {
        asked = false;
        lookedAtMillis = nowMillis();
        for (String address : nodes.addresses()) {
            nodes.gatewayAt(address).tell(new ClientWire.Connect(ears, true));
        }
    }

    private Behavior<Command> onGatewayTerminated(GatewayTerminated m) {
        pendingRequests.ended(m.gateway());
        getContext()
                .scheduleOnce(
                        PendingRequests.LAST_WORDS,
                        getContext().getSelf(),
                        new Forget(m.gateway()));
        pendingRequests.gone(m.gateway(), "the node that had the request is gone");
        if (gateway.filter(m.gateway()::equals).isPresent()) gateway = Optional.empty();
        return dispatch();
    }

    private Behavior<Command> onForget(Forget m) {
        pendingRequests.forget(m.gateway());
        return this;
    }

    private Behavior<Command> onEnd() {
        pendingRequests.giveUp("this node stops");
        return this;
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
