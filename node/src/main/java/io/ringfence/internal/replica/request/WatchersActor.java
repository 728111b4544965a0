package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.api.internal.client.Watches;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.core.Machine;
import io.ringfence.internal.replica.core.PendingWatch;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.WatchersMessage;
import io.ringfence.internal.replica.message.WatchersMessage.Applied;
import io.ringfence.internal.replica.message.WatchersMessage.Delivered;
import io.ringfence.internal.replica.message.WatchersMessage.Leave;
import io.ringfence.internal.replica.message.WatchersMessage.ServingSeen;
import io.ringfence.internal.replica.message.WatchersMessage.Take;
import io.ringfence.internal.replica.message.WatchersMessage.Wake;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Serves watches as long polls: each request gets one response, and is then forgotten. */
public final class WatchersActor extends AbstractBehavior<WatchersMessage> {
    private record Watcher(
            ClientRequest request,
            PendingWatch pendingWatch,
            long deadlineMillis,
            Executor afterOutcomes) {}

    private static final String LEAVING = "this node leaves the cluster";
    private static final String LEADERLESS = "this node reaches no leader, and may miss changes";
    private static final String UNCOMPARED = "this node is not known to be of the cluster's group";

    /** Each watcher gets its own copy of a change, so many watchers are served in portions. */
    private static final long UNDELIVERED_BYTES_MAX = 4 << 20;

    private final GroupContext shared;
    private final TimerScheduler<WatchersMessage> timers;
    private final Machine<?, ?, ?> machine;
    private final ServingHistory serving;
    private final PeerChanges peerChanges;

    /** Set while an {@link Applied} message is queued, so that notifications are coalesced. */
    private final AtomicBoolean applied = new AtomicBoolean();

    private List<Watcher> watchers = new ArrayList<>();
    private OptionalLong leaderlessSinceMillis = OptionalLong.empty();
    private boolean leaving;
    private long waitingBytes;
    private long undeliveredBytes;
    private long wakesAtMillis = Long.MAX_VALUE;

    public static Behavior<WatchersMessage> create(
            GroupContext shared, Machine<?, ?, ?> machine, ActorRef<RouterMessage> router) {
        return Behaviors.supervise(
                        Behaviors.<WatchersMessage>setup(
                                context -> started(context, shared, machine, router)))
                .onFailure(SupervisorStrategy.restart());
    }

    private static Behavior<WatchersMessage> started(
            ActorContext<WatchersMessage> context,
            GroupContext shared,
            Machine<?, ?, ?> machine,
            ActorRef<RouterMessage> router) {
        ActorRef<ServingState> adapter =
                context.messageAdapter(ServingState.class, ServingSeen::new);
        router.tell(new RouterMessage.SubscribeServing(adapter));
        return Behaviors.withTimers(timers -> new WatchersActor(context, timers, shared, machine));
    }

    private WatchersActor(
            ActorContext<WatchersMessage> context,
            TimerScheduler<WatchersMessage> timers,
            GroupContext shared,
            Machine<?, ?, ?> machine) {
        super(context);
        context.setLoggerName(WatchersActor.class);
        this.shared = shared;
        this.timers = timers;
        this.machine = machine;
        this.serving = new ServingHistory(shared.clock().tick().chance());
        this.peerChanges = new PeerChanges(context.getSystem(), shared);
        ActorRef<WatchersMessage> self = context.getSelf();
        shared.published().onHalt(() -> self.tell(new Applied()));
        machine.changes()
                .reader(
                        () -> {
                            if (applied.compareAndSet(false, true)) self.tell(new Applied());
                        });
    }

    @Override
    public Receive<WatchersMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, this::onTake)
                .onMessage(Delivered.class, m -> onDelivered())
                .onMessage(Applied.class, m -> onApplied())
                .onMessage(ServingSeen.class, this::onServingSeen)
                .onMessage(Leave.class, m -> onLeave())
                .onMessage(Wake.class, m -> onWake())
                .onSignal(PreRestart.class, m -> rejectAll("this node's watches failed"))
                .onSignal(PostStop.class, m -> rejectAll("this node stops"))
                .build();
    }

    private Behavior<WatchersMessage> onTake(Take m) {
        if (leaving) return reject(m.request(), notServing(LEAVING));
        if (!shared.identity().isVisible()) return reject(m.request(), notServing(UNCOMPARED));
        if (watchers.size() >= shared.settings().requestsMax()
                || waitingBytes >= shared.budget().bytes(Buffer.WATCHERS)) {
            long retryAfter = shared.settings().tick().toMillis();
            m.request()
                    .outcome()
                    .accept(
                            WaitingBytes.overloaded(
                                    "watches", watchers.size(), waitingBytes, retryAfter));
            return this;
        }
        PendingWatch pendingWatch;
        try {
            pendingWatch = createWatch(m.request().operation().payload());
        } catch (Throwable e) {
            return reject(m.request(), machine.rejection("starting a watch", e));
        }
        Watcher watcher =
                new Watcher(
                        m.request(), pendingWatch, deadlineMillis(m.request()), m.afterOutcomes());
        waitingBytes += WaitingBytes.of(m.request().operation().payload());
        if (tryComplete(watcher)) return this;
        watchers.add(watcher);
        if (watcher.deadlineMillis() < wakesAtMillis) wakeAt(watcher.deadlineMillis());
        return this;
    }

    /** Earlier than the request's timeout, so that the response arrives in time. */
    private long deadlineMillis(ClientRequest request) {
        long waitMillis = request.within().minus(Watches.GRACE).toMillis();
        return shared.clock().nowMillis() + Math.min(waitMillis, Watches.WAIT_MAX.toMillis());
    }

    private PendingWatch createWatch(Payload payload) {
        WatchFormat.Watch watch = WatchFormat.watch(payload);
        if (watch instanceof WatchFormat.ChangesWatch w) return machine.startWatch(w);
        if (watch instanceof WatchFormat.ServingWatch w) return serving.since(w);
        throw new AssertionError("unknown watch " + watch);
    }

    private Behavior<WatchersMessage> reject(ClientRequest request, Rejection rejection) {
        request.outcome().accept(new Outcome.Rejected<>(rejection));
        return this;
    }

    private boolean tryComplete(Watcher watcher) {
        if (awaitsDelivery()) return false;
        Optional<Outcome<Payload>> outcome = poll(watcher.pendingWatch());
        // A peer node only wants to know which changes this node retains.
        if (outcome.isEmpty() && watcher.pendingWatch().elsewhere().isPresent()) {
            outcome = stalled().map(why -> new Outcome.Rejected<>(new Rejection.NotServing(why)));
        }
        if (outcome.isEmpty() && shared.clock().nowMillis() >= watcher.deadlineMillis()) {
            outcome = Optional.of(onTimeout(watcher.pendingWatch()));
        }
        if (outcome.isEmpty()) return false;
        waitingBytes -= WaitingBytes.of(watcher.request().operation().payload());
        respond(watcher, outcome.get());
        if (outcome.get() instanceof Outcome.Done<Payload> done) sent(done.result(), watcher);
        return true;
    }

    /** A node that is cut off cannot say that nothing has changed, and another node may know. */
    private Outcome<Payload> onTimeout(PendingWatch watch) {
        long failoverMillis = shared.settings().leader().checkQuorumMillis();
        boolean cutOff =
                leaderlessSinceMillis.isPresent()
                        && shared.clock().nowMillis() - leaderlessSinceMillis.getAsLong()
                                > failoverMillis;
        return cutOff && watch.elsewhere().isPresent()
                ? new Outcome.Rejected<>(notServing(LEADERLESS))
                : watch.onTimeout();
    }

    private boolean awaitsDelivery() {
        return undeliveredBytes > UNDELIVERED_BYTES_MAX;
    }

    private void sent(Payload changes, Watcher watcher) {
        undeliveredBytes += changes.size();
        if (!awaitsDelivery()) return;
        ActorRef<WatchersMessage> self = getContext().getSelf();
        watcher.afterOutcomes().execute(() -> self.tell(new Delivered()));
    }

    private Behavior<WatchersMessage> onDelivered() {
        undeliveredBytes = 0;
        return onWake();
    }

    /** Why this replica gets no more changes, although the group may have some. */
    private Optional<String> stalled() {
        return shared.published().stopped().or(this::quarantine);
    }

    private Optional<String> quarantine() {
        return shared.published()
                .replica()
                .flatMap(view -> view.state().recovery().quarantine())
                .map(why -> "the replica on this node is quarantined: " + why);
    }

    /** A node that stops because its replica has failed names that cause. */
    private Rejection notServing(String reason) {
        return new Rejection.NotServing(shared.published().stopped().orElse(reason));
    }

    /** Reports changes as gone only if no other node has them either. */
    private void respond(Watcher watcher, Outcome<Payload> outcome) {
        Optional<WatchFormat.ChangesWatch> others = watcher.pendingWatch().elsewhere();
        if (others.isPresent()
                && outcome instanceof Outcome.Rejected<Payload> o
                && o.rejection() instanceof Rejection.ChangesGone gone) {
            peerChanges.changes(others.get(), gone).thenAccept(watcher.request().outcome());
        } else {
            watcher.request().outcome().accept(outcome);
        }
    }

    /** An exception of the state machine ends only the watch that caused it. */
    private Optional<Outcome<Payload>> poll(PendingWatch pendingWatch) {
        try {
            return pendingWatch.poll();
        } catch (Throwable e) {
            return Optional.of(new Outcome.Rejected<>(machine.rejection("filtering a change", e)));
        }
    }

    private Behavior<WatchersMessage> onApplied() {
        applied.set(false);
        return completeReady();
    }

    private Behavior<WatchersMessage> onServingSeen(ServingSeen m) {
        serving.add(m.serving());
        if (m.serving() instanceof ServingState.Serving) {
            leaderlessSinceMillis = OptionalLong.empty();
        } else if (leaderlessSinceMillis.isEmpty()) {
            leaderlessSinceMillis = OptionalLong.of(shared.clock().nowMillis());
        }
        return completeReady();
    }

    private Behavior<WatchersMessage> completeReady() {
        watchers.removeIf(this::tryComplete);
        return this;
    }

    private Behavior<WatchersMessage> onWake() {
        completeReady();
        wakesAtMillis = Long.MAX_VALUE;
        if (awaitsDelivery()) return this;
        watchers.stream().mapToLong(Watcher::deadlineMillis).min().ifPresent(this::wakeAt);
        return this;
    }

    private void wakeAt(long millis) {
        wakesAtMillis = millis;
        long waitMillis = Math.max(0, millis - shared.clock().nowMillis());
        timers.startSingleTimer(new Wake(), Duration.ofMillis(waitMillis));
    }

    private Behavior<WatchersMessage> onLeave() {
        leaving = true;
        return rejectAll(LEAVING);
    }

    private Behavior<WatchersMessage> rejectAll(String reason) {
        watchers.forEach(w -> reject(w.request(), notServing(reason)));
        watchers = new ArrayList<>();
        waitingBytes = 0;
        return this;
    }
}
