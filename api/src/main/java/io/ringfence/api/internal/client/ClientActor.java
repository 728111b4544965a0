package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import com.typesafe.config.Config;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Sends the requests of a service to a node that hosts the group: the leader's node once it is
 * known, otherwise any node, which forwards them. A command is sent again only if the node reported
 * that it was certainly not applied, or if it belongs to a session.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
    private static final Duration OPEN_SESSION_TIMEOUT = Duration.ofMinutes(1);

    /** How often an active service checks where the leader is. */
    private static final long LEADER_POLL_MILLIS = 2_000;

    /** How long a node that is suspected to be dead has to respond. */
    private static final Duration LIVENESS_TIMEOUT = Duration.ofMillis(500);

    /** The interval of ticks without requests. A node has a client for each partition. */
    private static final Duration IDLE_TICK = Duration.ofSeconds(1);

    private static final String ENDED = "the process of the node that had the request has ended";
    private static final String UNREACHABLE = "the node that had the request is unreachable";

    /**
     * The group of a client.
     *
     * @param retired whether the group is a partition that a restore has left out
     */
    record Target(String group, LongSupplier waitingBytesMax, BooleanSupplier retired) {}

    public sealed interface Command {}

    /** There are new requests. */
    private record Arrived() implements Command {}

    /** A message from a node's gateway. */
    private record GatewayMessage(ClientWire.ToService message) implements Command {}

    /** The result of a liveness check on a node that was reported as dead or unreachable. */
    private record LivenessResult(
            String address, String reason, Optional<ClientWire.ToService> response)
            implements Command {}

    private record GatewayTerminated(ActorRef<?> gateway) implements Command {}

    private record Forget(ActorRef<?> gateway) implements Command {}

    private record Tick() implements Command {}

    private final String group;
    private final NewRequests fresh;
    private final Callbacks callbacks;
    private final HostingNodes nodes;
    private final DeathWatch gateways;
    private final Backlogs backlogs;
    private final int requestsMax;
    private final LongSupplier waitingBytesMax;
    private final Duration tick;
    private final KnownGroups groups;
    private final BooleanSupplier retired;
    private final PendingRequests<ActorRef<ClientWire.ToNode>> pendingRequests;
    private final ActorRef<ClientWire.ToService> gatewayAdapter;
    private Optional<ActorRef<ClientWire.ToNode>> gateway = Optional.empty();

    /** What the gateway has said of its group, and when that was last checked. */
    private List<ClientWire.Claim> claims = List.of();

    private long checkedRevision;

    /** The nodes that were reported as dead or unreachable, and whose liveness check is pending. */
    private final Set<String> suspected = new HashSet<>();

    private final TimerScheduler<Command> timers;
    private boolean idle;
    private boolean activeSinceTick;

    private boolean activeSinceConnect;
    private long lastConnectMillis;

    /**
     * Starts the actor under that name, and returns a requester that sends to it.
     *
     * @param waitingBytesMax the current limit for the requests that wait
     */
    public static <C, R> Requester<C, R> start(
            ActorSystem<?> system,
            String name,
            String group,
            Codec<C, R> codec,
            int bytesMax,
            LongSupplier waitingBytesMax) {
        return start(
                system, name, new Target(group, waitingBytesMax, () -> false), codec, bytesMax);
    }

    static <C, R> Requester<C, R> start(
            ActorSystem<?> system, String name, Target target, Codec<C, R> codec, int bytesMax) {
        Callbacks callbacks = new Callbacks(target.group(), system.executionContext());
        NewRequests fresh = new NewRequests(System::nanoTime);
        Behavior<Command> behavior =
                Actors.withTimers(
                        (context, timers) ->
                                new ClientActor(context, timers, target, fresh, callbacks));
        ActorRef<Command> actor = system.systemActorOf(behavior, name, Props.empty());
        Runnable wake = () -> Actors.tellUninterruptibly(actor, new Arrived());
        return new Requester<>(callbacks, codec, bytesMax, system, one -> fresh.add(one, wake));
    }

    private ClientActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Target target,
            NewRequests fresh,
            Callbacks callbacks) {
        super(context);
        Config settings = context.getSystem().settings().config().getConfig("ringfence.client");
        this.fresh = fresh;
        this.callbacks = callbacks;
        this.waitingBytesMax = target.waitingBytesMax();
        this.retired = target.retired();
        this.groups = KnownGroups.of(context.getSystem());
        context.setLoggerName(ClientActor.class);
        this.group = target.group();
        this.nodes = new HostingNodes(context.getSystem(), group);
        this.gateways = DeathWatch.of(context, GatewayTerminated::new);
        this.backlogs = Backlogs.of(context.getSystem());
        this.requestsMax = settings.getInt("requests");
        this.tick = settings.getDuration("tick");
        String idle = "no node that hosts the group " + group + " is known yet";
        this.pendingRequests = new PendingRequests<>(new SecureRandom().nextLong(), idle);
        this.gatewayAdapter =
                context.messageAdapter(ClientWire.ToService.class, GatewayMessage::new);
        this.timers = timers;
        timers.startTimerWithFixedDelay(new Tick(), tick);
        connect();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Arrived.class, m -> onArrived())
                .onMessage(GatewayMessage.class, this::onGatewayMessage)
                .onMessage(LivenessResult.class, this::onLivenessResult)
                .onMessage(Tick.class, m -> onTick(fresh.takeUnlessHeld()))
                .onMessage(GatewayTerminated.class, this::onGatewayTerminated)
                .onMessage(Forget.class, this::onForget)
                .onSignal(PostStop.class, m -> onPostStop())
                .build();
    }

    private Behavior<Command> onArrived() {
        if (idle) return onTick(fresh.take());
        add(fresh.take());
        return dispatch();
    }

    private void add(List<ClientRequest> requests) {
        long bytesMax = waitingBytesMax.getAsLong();
        long nowMillis = nowMillis();
        for (ClientRequest request : requests) {
            if (!pendingRequests.admits(request, requestsMax, bytesMax, tick)) continue;
            pendingRequests.add(request, nowMillis);
            activeSinceConnect = true;
            activeSinceTick = true;
        }
    }

    private Behavior<Command> dispatch() {
        if (checkedRevision != groups.revision()) checkGateway();
        if (gateway.isEmpty()) return this;
        if (backlogs.isFull(gateway.get())) {
            pendingRequests.holdBack();
            return this;
        }
        for (var batch : RequestBatches.of(pendingRequests.assignAllTo(gateway.get()))) {
            List<ClientWire.Request> requests = batch.stream().map(this::request).toList();
            boolean one = requests.size() == 1;
            gateway.get().tell(one ? requests.get(0) : new ClientWire.Batch(requests));
            backlogs.sent(gateway.get(), RequestBatches.bytes(batch));
        }
        return this;
    }

    /** Leaves a gateway whose group has been replaced. */
    private void checkGateway() {
        checkedRevision = groups.revision();
        Optional<String> refusal = gateway.flatMap(any -> groups.refusal(claims));
        if (refusal.isEmpty()) return;
        pendingRequests.takeBackFrom(gateway.get(), refusal.get());
        gateway = Optional.empty();
        connect();
    }

    private ClientWire.Request request(PendingRequests.PendingRequest<?> pending) {
        long withinMillis = Math.max(0, pending.deadlineMillis() - nowMillis());
        Operation operation = pending.request().operation();
        if (operation instanceof Operation.OpenSession) {
            // Capped, so that a node does not keep the request of a stopped service. It is resent.
            withinMillis = Math.min(withinMillis, OPEN_SESSION_TIMEOUT.toMillis());
        }
        return new ClientWire.Request(pending.id(), withinMillis, gatewayAdapter, operation);
    }

    private Behavior<Command> onGatewayMessage(GatewayMessage m) {
        if (m.message() instanceof ClientWire.Response response) {
            onResponse(response);
        } else if (m.message() instanceof ClientWire.ResponseBatch all) {
            callbacks.together(() -> all.responses().forEach(this::onResponse));
        } else if (m.message() instanceof ClientWire.Connected connected) {
            nodes.markConnected(connected.gateway());
            onConnected(connected);
        } else if (m.message() instanceof ClientWire.ProcessEnded ended) {
            suspect(ended.address(), ENDED);
        }
        return dispatch();
    }

    /**
     * Sends repeatable requests to another node at once. The others wait for a liveness check of
     * the suspected node, because only its link to the reporting node may have failed.
     */
    private void suspect(String address, String reason) {
        if (!suspected.add(address)) return;
        nodes.markDisconnected(address);
        Asks.ask(
                getContext(),
                nodes.gatewayAt(address),
                LIVENESS_TIMEOUT,
                replyTo -> new ClientWire.Connect(replyTo, false),
                (ClientWire.ToService reply, Throwable failure) ->
                        new LivenessResult(address, reason, Optional.ofNullable(reply)));
        receiversAt(address).forEach(receiver -> pendingRequests.takeBackFrom(receiver, reason));
        if (gateway.filter(ref -> nodes.addressOf(ref).equals(address)).isEmpty()) return;
        gateway = Optional.empty();
        connect();
    }

    private Behavior<Command> onLivenessResult(LivenessResult m) {
        suspected.remove(m.address());
        Set<ActorRef<ClientWire.ToNode>> lost = receiversAt(m.address());
        if (m.response().isPresent() && m.response().get() instanceof ClientWire.Connected alive) {
            lost.remove(alive.gateway());
            onConnected(alive);
        }
        lost.forEach(receiver -> pendingRequests.gone(receiver, m.reason()));
        return dispatch();
    }

    private Set<ActorRef<ClientWire.ToNode>> receiversAt(String address) {
        Set<ActorRef<ClientWire.ToNode>> receivers = pendingRequests.receivers();
        receivers.removeIf(receiver -> !nodes.addressOf(receiver).equals(address));
        return receivers;
    }

    /** Switches to the gateway if there is none, or if it leads. Sent requests are not moved. */
    private void onConnected(ClientWire.Connected connected) {
        boolean known = gateway.equals(Optional.of(connected.gateway()));
        if (known) claims = connected.claims();
        Optional<String> refusal = groups.refusal(connected.claims());
        checkGateway();
        if (gateway.isEmpty()) refusal.ifPresent(pendingRequests::holdBack);
        if (known || refusal.isPresent() || !(gateway.isEmpty() || connected.leads())) return;
        // Ignore a message sent before the gateway terminated, or before its node was downed.
        if (pendingRequests.hasEnded(connected.gateway())) return;
        if (suspected.contains(nodes.addressOf(connected.gateway()))) return;
        if (!nodes.isReachable(connected.gateway())) return;
        gateway = Optional.of(connected.gateway());
        claims = connected.claims();
        gateways.watch(connected.gateway());
        getContext().getLog().debug("using group {} at {}", group, connected.gateway());
    }

    private void onResponse(ClientWire.Response response) {
        Outcome<Payload> outcome = response.outcome();
        // The node may be about to stop, or its replica has stopped. The request goes to the next
        // gateway, which may be the leader's if that has responded meanwhile.
        if (PendingRequests.isNotServing(outcome)
                && pendingRequests.receiverOf(response.id()).equals(gateway)) {
            gateway = Optional.empty();
        }
        pendingRequests.settle(response.id(), outcome);
    }

    private Behavior<Command> onTick(List<ClientRequest> arrived) {
        pendingRequests.expire(nowMillis());
        add(arrived);
        if (gateway.isEmpty() && pendingRequests.size() > 0 && retired.getAsBoolean()) {
            pendingRequests.giveUp("a restore has left out the partition " + group);
        }
        boolean rests = !activeSinceTick && pendingRequests.size() == 0;
        if (rests != idle) timers.startTimerWithFixedDelay(new Tick(), rests ? IDLE_TICK : tick);
        idle = rests;
        activeSinceTick = false;
        long sinceMillis = nowMillis() - lastConnectMillis;
        boolean connectDue = nodes.isConnectDue(sinceMillis);
        // A paused node stays a member for a long time. Do not wait until it is downed.
        for (String address : nodes.unreachable()) {
            if (!receiversAt(address).isEmpty()) suspect(address, UNREACHABLE);
        }
        // A leaving node still responds to the requests it has. New requests go elsewhere.
        if (gateway.filter(nodes::isReachable).isEmpty()) {
            gateway.ifPresent(
                    unreachableGateway ->
                            pendingRequests.takeBack(
                                    "the node " + unreachableGateway + " is away"));
            gateway = Optional.empty();
            connect();
        } else if (connectDue || (activeSinceConnect && sinceMillis >= LEADER_POLL_MILLIS)) {
            connect();
        }
        return dispatch();
    }

    /** Contacts every node that may host the group. The first is used until the leader responds. */
    private void connect() {
        activeSinceConnect = false;
        lastConnectMillis = nowMillis();
        for (String address : nodes.addresses()) {
            nodes.gatewayAt(address).tell(new ClientWire.Connect(gatewayAdapter, true));
        }
    }

    private Behavior<Command> onGatewayTerminated(GatewayTerminated m) {
        pendingRequests.ended(m.gateway());
        getContext()
                .scheduleOnce(
                        PendingRequests.LATE_MESSAGE_WINDOW,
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

    private Behavior<Command> onPostStop() {
        add(fresh.take());
        pendingRequests.giveUp("this node stops");
        return this;
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
