package io.ringfence.internal.replica.request;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.client.DeathWatch;
import io.ringfence.api.internal.client.PendingRequests;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.RouterMessage.AwaitOutcomes;
import io.ringfence.internal.replica.message.RouterMessage.AwaitServing;
import io.ringfence.internal.replica.message.RouterMessage.LeaderEnded;
import io.ringfence.internal.replica.message.RouterMessage.LeaderLearnt;
import io.ringfence.internal.replica.message.RouterMessage.Poison;
import io.ringfence.internal.replica.message.RouterMessage.ProcessEnded;
import io.ringfence.internal.replica.message.RouterMessage.ProcessReturned;
import io.ringfence.internal.replica.message.RouterMessage.ServingChanged;
import io.ringfence.internal.replica.message.RouterMessage.Settled;
import io.ringfence.internal.replica.message.RouterMessage.SettledAll;
import io.ringfence.internal.replica.message.RouterMessage.SubscribeServing;
import io.ringfence.internal.replica.message.RouterMessage.Take;
import io.ringfence.internal.replica.message.RouterMessage.TakeAll;
import io.ringfence.internal.replica.message.RouterMessage.Wake;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.LeaderHint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sends the requests of one node's clients to the leader, and buffers them while there is none. A
 * session command is resent until its deadline. Any other command is resent only after a leader has
 * reported that it did not apply it.
 */
public final class RouterActor extends AbstractBehavior<RouterMessage> {
    /** Requests that arrived before this message go to the leader together. */
    private record Dispatch() implements RouterMessage {}

    /** The serving leader has not repeated its announcement in time. */
    private record AnnouncementTimeout() implements RouterMessage {}

    /** The messages that queued up during a pause of this process have been read. */
    private record BacklogRead() implements RouterMessage {}

    /** The leader has stopped, and its last responses have had time to arrive. */
    private record LeaderGone(ActorRef<?> leader) implements RouterMessage {}

    /** The leader was replaced a moment ago, while it still held requests. */
    private record Replaced(ActorRef<?> leader) implements RouterMessage {}

    private record Forget(ActorRef<?> leader) implements RouterMessage {}

    /** No process has returned at the address, so leaders discovered there since are gone too. */
    private record StillEnded(String address) implements RouterMessage {}

    /** A leader's announcement: where it is, if anywhere, and whether it serves. */
    private record Announcement(Optional<ActorRef<LeaderMessage>> leader, ServingState serving) {
        static Announcement none(String reason) {
            return new Announcement(Optional.empty(), new ServingState.NotServing(reason));
        }
    }

    /**
     * Akka sends death watch notifications on another connection, so they may overtake the actor's
     * last messages.
     */
    private static final Duration LAST_RESPONSES_WAIT = Duration.ofSeconds(1);

    /** A leader repeats its announcement every 2 s. */
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(5);

    /** The time to read what a leader's process sent before it exited. */
    private static final Duration LATE_MESSAGES_WAIT = Duration.ofMillis(200);

    /**
     * The time to learn whether a new process started listening within {@link #LATE_MESSAGES_WAIT}.
     */
    private static final Duration RESTART_WAIT = Duration.ofMillis(500);

    private static final Duration BACKLOG = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final ServingState CUT_OFF =
            new ServingState.NotServing("this node receives no heartbeats from the leader");

    private final GroupContext shared;
    private final TimerScheduler<RouterMessage> timers;
    private final DeathWatch leaders;
    private final Backlogs backlogs;
    private final PendingRequests<ActorRef<LeaderMessage>> pendingRequests;
    // Survives a restart, because subscribers do not subscribe again.
    private final Set<ActorRef<ServingState>> subscribers;
    private boolean dispatchScheduled;
    private Optional<ActorRef<?>> drainingLeader = Optional.empty();

    /** Leaders whose processes have exited. Their late announcements are ignored. */
    private final Set<ActorRef<?>> ignoredLeaders = new HashSet<>();

    /** The leaders known at each address when its process exited. Kept only briefly. */
    private final Map<String, Set<ActorRef<LeaderMessage>>> leadersAtExit = new HashMap<>();

    private LeaderHint<Announcement> hint = noLeader();

    public static Behavior<RouterMessage> create(GroupContext shared, Backlogs backlogs) {
        Set<ActorRef<ServingState>> subscribers = new LinkedHashSet<>();
        Behavior<RouterMessage> behavior =
                Actors.withTimers(
                        (context, timers) ->
                                new RouterActor(context, timers, shared, backlogs, subscribers));
        return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
    }

    private RouterActor(
            ActorContext<RouterMessage> context,
            TimerScheduler<RouterMessage> timers,
            GroupContext shared,
            Backlogs backlogs,
            Set<ActorRef<ServingState>> subscribers) {
        super(context);
        this.timers = timers;
        this.leaders = DeathWatch.of(context, LeaderEnded::new);
        this.backlogs = backlogs;
        this.subscribers = subscribers;
        context.setLoggerName(RouterActor.class);
        this.shared = shared;
        this.pendingRequests =
                new PendingRequests<>(shared.clock().tick().chance(), "no leader serves here yet");
    }

    @Override
    public Receive<RouterMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, m -> take(List.of(m.request())))
                .onMessage(TakeAll.class, m -> take(m.requests()))
                .onMessage(Dispatch.class, m -> dispatch())
                .onMessage(Settled.class, this::onSettled)
                .onMessage(SettledAll.class, this::onSettledAll)
                .onMessage(ServingChanged.class, this::onServingChanged)
                .onMessage(LeaderLearnt.class, this::onLeaderLearnt)
                .onMessage(SubscribeServing.class, this::onSubscribe)
                .onMessage(AwaitOutcomes.class, this::onAwaitOutcomes)
                .onMessage(AwaitServing.class, this::onAwaitServing)
                .onMessage(Poison.class, this::onPoison)
                .onMessage(AnnouncementTimeout.class, m -> onAnnouncementTimeout())
                .onMessage(BacklogRead.class, m -> this)
                .onMessage(LeaderGone.class, m -> onLeaderGone(m.leader()))
                .onMessage(Replaced.class, this::onReplaced)
                .onMessage(Forget.class, this::onForget)
                .onMessage(ProcessEnded.class, this::onProcessEnded)
                .onMessage(ProcessReturned.class, this::onProcessReturned)
                .onMessage(StillEnded.class, this::onStillEnded)
                .onMessage(Wake.class, m -> onWake())
                .onMessage(LeaderEnded.class, m -> onLeaderEnded(m.leader()))
                .onSignal(Terminated.class, this::onSubscriberEnded)
                .onSignal(PreRestart.class, m -> abandonAll("this node's router failed"))
                .onSignal(PostStop.class, m -> abandonAll("this node stops"))
                .build();
    }

    private Behavior<RouterMessage> take(List<ClientRequest> requests) {
        Duration tick = shared.settings().tick();
        if (pendingRequests.size() == 0 && !timers.isTimerActive(new Wake())) {
            timers.startTimerWithFixedDelay(new Wake(), tick);
        }
        long nowMillis = shared.clock().nowMillis();
        long bytesMax = shared.budget().requestBytes(shared.settings().leader());
        for (ClientRequest each : requests) {
            ClientRequest request = shared.metrics().router().measured(each);
            if (pendingRequests.admits(request, shared.settings().requestsMax(), bytesMax, tick)) {
                pendingRequests.add(request, nowMillis);
            }
        }
        if (!dispatchScheduled) getContext().getSelf().tell(new Dispatch());
        dispatchScheduled = true;
        return this;
    }

    /** Sends waiting requests to the leader, if one serves. */
    private Behavior<RouterMessage> dispatch() {
        dispatchScheduled = false;
        Announcement announcement = hint.word();
        if (announcement.leader().isEmpty()
                || !(announcement.serving() instanceof ServingState.Serving)) {
            return this;
        }
        ActorRef<LeaderMessage> leader = announcement.leader().get();
        if (!shared.identity().verdict().permits() || followsForeignLeader()) {
            pendingRequests.holdBack("the leader is not known to be of this node's group");
            return this;
        }
        if (backlogs.isFull(leader)) {
            pendingRequests.holdBack();
            return this;
        }
        for (var batch : RequestBatches.of(pendingRequests.assignAllTo(leader))) {
            List<LeaderMessage.Request> requests = batch.stream().map(this::request).toList();
            leader.tell(requests.size() == 1 ? requests.get(0) : new LeaderMessage.Batch(requests));
            backlogs.sent(leader, RequestBatches.bytes(batch));
        }
        return this;
    }

    private LeaderMessage.Request request(PendingRequests.PendingRequest<?> pending) {
        return new LeaderMessage.Request(pending.id(), getContext().getSelf(), pending.operation());
    }

    private Behavior<RouterMessage> onSettled(Settled m) {
        pendingRequests.settle(m.id(), m.outcome());
        return this;
    }

    private Behavior<RouterMessage> onSettledAll(SettledAll m) {
        m.all().forEach(this::onSettled);
        return this;
    }

    private Behavior<RouterMessage> onServingChanged(ServingChanged m) {
        if (pendingRequests.hasEnded(m.leader()) || ignoredLeaders.contains(m.leader())) {
            return this;
        }
        // Its epoch says nothing about the leaders of this group.
        if (followsForeignLeader()) follow(noLeader());
        if (isForeign(m.leader(), m.epoch(), m.serving())) return this;
        onAnnouncement(m);
        // Arrives after all requests sent to that leader, and no more will be sent.
        if (m.draining()) {
            m.leader().tell(new LeaderMessage.NothingFollows(shared.replica()));
            drainingLeader = Optional.of(m.leader());
        }
        return this;
    }

    private static LeaderHint<Announcement> noLeader() {
        return new LeaderHint<>(Term.ZERO, Announcement.none("no leader is known yet"));
    }

    /** A leader may announce itself before this node has read its replica, or met the others. */
    private boolean followsForeignLeader() {
        Announcement known = hint.word();
        return known.leader().isPresent()
                && isForeign(known.leader().get(), hint.epoch(), known.serving());
    }

    private boolean isForeign(ActorRef<?> leader, Term epoch, ServingState serving) {
        return serving instanceof ServingState.Serving
                && shared.identity().isForeign(leader.path().address(), epoch);
    }

    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    private Behavior<RouterMessage> onAnnouncement(ServingChanged m) {
        Announcement announcement = new Announcement(Optional.of(m.leader()), m.serving());
        LeaderHint<Announcement> next = hint.told(m.epoch(), announcement);
        if (next.word() == announcement) return follow(next);
        // A candidate's reason for not serving is only shown, and does not affect routing.
        boolean idle = hint.word().leader().isEmpty();
        if (idle && m.serving() instanceof ServingState.NotServing) publish(m.serving());
        return this;
    }

    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    private Behavior<RouterMessage> onLeaderLearnt(LeaderLearnt m) {
        if (pendingRequests.hasEnded(m.leader()) || ignoredLeaders.contains(m.leader())) {
            return this;
        }
        ServingState begins = new ServingState.NotServing("epoch " + m.epoch() + " begins");
        LeaderHint<Announcement> next =
                hint.learnt(m.epoch(), new Announcement(Optional.of(m.leader()), begins));
        return next == hint ? this : follow(next);
    }

    private Behavior<RouterMessage> follow(LeaderHint<Announcement> next) {
        boolean moved = !next.word().leader().equals(hint.word().leader());
        hint = next;
        if (moved) {
            next.word().leader().ifPresent(leaders::watch);
            pendingRequests.takeBack("another leader was announced");
            next.word().leader().ifPresent(this::expireOtherLeaders);
        }
        boolean serves = next.word().serving() instanceof ServingState.Serving;
        if (serves) timers.startSingleTimer(new AnnouncementTimeout(), ANNOUNCEMENT_TIMEOUT);
        else timers.cancel(new AnnouncementTimeout());
        publish(
                serves && timers.isTimerActive(new BacklogRead())
                        ? CUT_OFF
                        : next.word().serving());
        return dispatch();
    }

    /**
     * A replaced leader may be paused or partitioned, and its node stays a member for a long time.
     * A leader that hands over responds to every request that it accepted, so it gets more time.
     */
    private void expireOtherLeaders(ActorRef<LeaderMessage> leader) {
        for (ActorRef<LeaderMessage> holder : pendingRequests.receivers()) {
            if (holder.equals(leader)) continue;
            boolean handsOver = drainingLeader.filter(holder::equals).isPresent();
            schedule(handsOver ? ANNOUNCEMENT_TIMEOUT : LAST_RESPONSES_WAIT, new Replaced(holder));
        }
    }

    private Behavior<RouterMessage> onReplaced(Replaced m) {
        if (hint.word().leader().filter(m.leader()::equals).isPresent()) return this;
        pendingRequests.gone(m.leader(), "the leader that had the request was replaced");
        return dispatch();
    }

    /**
     * This node may be partitioned, or was paused while the others moved on. Only a fresh
     * announcement disproves that, and after a pause the stale ones are read first.
     */
    private Behavior<RouterMessage> onAnnouncementTimeout() {
        timers.startSingleTimer(new BacklogRead(), BACKLOG);
        publish(CUT_OFF);
        return this;
    }

    private void publish(ServingState serving) {
        ServingState before = shared.published().serving();
        boolean poisoned = before instanceof ServingState.Poisoned;
        if (poisoned || before.equals(serving)) return;
        shared.published().serving(serving);
        subscribers.forEach(subscriber -> subscriber.tell(serving));
    }

    private Behavior<RouterMessage> onSubscribe(SubscribeServing m) {
        if (subscribers.add(m.subscriber())) {
            getContext().watch(m.subscriber());
            m.subscriber().tell(shared.published().serving());
        }
        return this;
    }

    private Behavior<RouterMessage> onAwaitOutcomes(AwaitOutcomes m) {
        if (pendingRequests.size() == 0) m.done().complete(Done.getInstance());
        if (!m.done().isDone()) schedule(POLL_INTERVAL, m);
        return this;
    }

    private Behavior<RouterMessage> onAwaitServing(AwaitServing m) {
        if (hint.word().serving() instanceof ServingState.Serving) {
            m.done().complete(Done.getInstance());
        }
        if (!m.done().isDone()) schedule(POLL_INTERVAL, m);
        return this;
    }

    private Behavior<RouterMessage> onPoison(Poison m) {
        publish(new ServingState.Poisoned(m.cause()));
        return this;
    }

    private Behavior<RouterMessage> onSubscriberEnded(Terminated m) {
        subscribers.removeIf(subscriber -> subscriber.equals(m.getRef()));
        return this;
    }

    private Behavior<RouterMessage> onLeaderEnded(ActorRef<?> leader) {
        pendingRequests.ended(leader);
        schedule(PendingRequests.LATE_MESSAGE_WINDOW, new Forget(leader));
        boolean ours = hint.word().leader().filter(leader::equals).isPresent();
        if (ours) follow(hint.told(hint.epoch(), Announcement.none("the leader is gone")));
        // A leader that hands over responds to every accepted request before it stops.
        if (drainingLeader.filter(leader::equals).isEmpty()) return onLeaderGone(leader);
        schedule(LAST_RESPONSES_WAIT, new LeaderGone(leader));
        return this;
    }

    private Behavior<RouterMessage> onForget(Forget m) {
        pendingRequests.forget(m.leader());
        return this;
    }

    /** Comes long before the node's removal. A leader that is still alive is followed again. */
    private Behavior<RouterMessage> onProcessEnded(ProcessEnded m) {
        Set<ActorRef<LeaderMessage>> known = leadersAt(m.address());
        leadersAtExit.put(m.address(), known);
        schedule(RESTART_WAIT, new StillEnded(m.address()));
        return markLost(known);
    }

    private Behavior<RouterMessage> onProcessReturned(ProcessReturned m) {
        leadersAtExit.remove(m.address());
        return this;
    }

    private Behavior<RouterMessage> onStillEnded(StillEnded m) {
        Set<ActorRef<LeaderMessage>> known = leadersAtExit.remove(m.address());
        if (known == null) return this;
        Set<ActorRef<LeaderMessage>> discoveredSince = leadersAt(m.address());
        discoveredSince.removeAll(known);
        return markLost(discoveredSince);
    }

    /** The current leader and the leaders that hold requests, if they are at that address. */
    private Set<ActorRef<LeaderMessage>> leadersAt(String address) {
        Set<ActorRef<LeaderMessage>> leaders = pendingRequests.receivers();
        hint.word().leader().ifPresent(leaders::add);
        leaders.removeIf(leader -> !leader.path().address().toString().equals(address));
        return leaders;
    }

    private Behavior<RouterMessage> markLost(Set<ActorRef<LeaderMessage>> leaders) {
        ignoredLeaders.addAll(leaders);
        leaders.forEach(leader -> schedule(LATE_MESSAGES_WAIT, new LeaderGone(leader)));
        boolean ours = hint.word().leader().filter(leaders::contains).isPresent();
        if (!ours) return this;
        return follow(
                hint.told(hint.epoch(), Announcement.none("the process of the leader has ended")));
    }

    private void schedule(Duration after, RouterMessage message) {
        getContext().scheduleOnce(after, getContext().getSelf(), message);
    }

    private Behavior<RouterMessage> onLeaderGone(ActorRef<?> leader) {
        ignoredLeaders.remove(leader);
        pendingRequests.gone(leader, "the leader that had the request is gone");
        return dispatch();
    }

    private Behavior<RouterMessage> onWake() {
        pendingRequests.expire(shared.clock().nowMillis());
        // A replica that has given way sends nothing more, so services have to try another node.
        shared.identity().verdict().whyStopped().ifPresent(pendingRequests::giveUpUnsent);
        if (pendingRequests.size() == 0) timers.cancel(new Wake());
        return dispatch();
    }

    private Behavior<RouterMessage> abandonAll(String reason) {
        pendingRequests.giveUp(reason);
        return this;
    }
}
