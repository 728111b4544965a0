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
 * Takes the requests of a service to a node that hosts the group: the leader's, once that is known,
 * else any, which hands them on. A command is handed to a node once; it is handed on only after
 * that node said that it is certainly not applied, or if it is one of a session.
 */
public final class ClientActor extends AbstractBehavior<ClientActor.Command> {
    private static final Duration OPENING = Duration.ofMinutes(1);

    /** How often an active service checks where the leader is. */
    private static final long LOOK_MILLIS = 2_000;

    /** How long a node may take to tell that it is alive, of which another says that it ended. */
    private static final Duration SIGN_OF_LIFE = Duration.ofMillis(500);

    private static final String ENDED = "the process of the node that had the request has ended";
    private static final String UNREACHABLE = "the node that had the request is unreachable";

    /** Messages of this actor. */
    public sealed interface Command {}

    /** A request. */
    public record Take(ClientRequest request) implements Command {}

    /** A message of a node's gateway. */
    private record Told(ClientWire.ToService word) implements Command {}

    /** Whether a node responded that was reported as ended or unreachable. */
    private record Judged(String address, String reason, Optional<ClientWire.ToService> sign)
            implements Command {}

    /** Requests that arrived before this message are sent together. */
    private record Dispatch() implements Command {}

    private record GatewayTerminated(ActorRef<?> gateway) implements Command {}

    private record Forget(ActorRef<?> gateway) implements Command {}

    /** Time passed. */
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

    /** Of these nodes another said that they ended. They were asked, and have not answered yet. */
    private final Set<String> doubted = new HashSet<>();

    private boolean gathering;
    private boolean asked;
    private long lookedAtMillis;

    /**
     * @param settings {@code ringfence.client}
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
            // It is asked for again then: a node does not keep it for a service that ended.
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
     * Other nodes take over at once what can be repeated. The rest stays until the node itself was
     * asked: only the way between the two may be closed.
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

    /** Requests that another node has are answered from there. */
    private void onOpened(ClientWire.Connected connected) {
        boolean known = gateway.equals(Optional.of(connected.gateway()));
        if (known || !(gateway.isEmpty() || connected.leads())) return;
        // It said so before it ended, or before the cluster downed its node.
        if (pendingRequests.hasEnded(connected.gateway())) return;
        if (doubted.contains(nodes.addressOf(connected.gateway()))) return;
        if (!nodes.isReachable(connected.gateway())) return;
        gateway = Optional.of(connected.gateway());
        takesBundles = connected.takesBundles();
        gateways.watch(connected.gateway());
        getContext().getLog().info("using group {} at {}", group, connected.gateway());
    }

    private void onAnswered(ClientWire.Answered answered) {
        // The node may be about to stop, or its replica has. The next node gets the request: that
        // may be the leader's, which answered meanwhile.
        if (isNotServing(answered.outcome())
                && pendingRequests.holderOf(answered.id()).equals(gateway)) {
            gateway = Optional.empty();
        }
        pendingRequests.settle(answered.id(), answered.outcome());
    }

    private static boolean isNotServing(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                && rejected.rejection() instanceof Rejection.NotServing;
    }

    private Behavior<Command> onWake() {
        pendingRequests.expire(nowMillis());
        long sinceMillis = nowMillis() - lookedAtMillis;
        boolean meets = nodes.beginsToMeet(sinceMillis);
        // A paused node stays a member for long. Its requests do not wait for its downing.
        for (String address : nodes.unreachable()) {
            if (!holdersAt(address).isEmpty()) doubt(address, UNREACHABLE);
        }
        // A node that leaves still responds to what it has. The next request goes elsewhere.
        if (gateway.filter(nodes::isReachable).isEmpty()) {
            gateway.ifPresent(away -> pendingRequests.takeBack("the node " + away + " is away"));
            gateway = Optional.empty();
            connect();
        } else if (meets || (asked && sinceMillis >= LOOK_MILLIS)) {
            connect();
        }
        return dispatch();
    }

    /** Asks every node that may host the group; the first is taken, until the leader's answers. */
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
