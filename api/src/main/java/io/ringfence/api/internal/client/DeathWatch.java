package io.ringfence.api.internal.client;

import akka.actor.ActorIdentity;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Notifies an actor when other actors have stopped. Akka's own death watch relies on addresses, and
 * is wrong in two ways.
 *
 * <p>It silently drops a watch unless the watched actor's node is known to be {@code Up} or {@code
 * WeaklyUp}. Until then the watch is repeated, and the actor is polled.
 *
 * <p>It also reports living actors, when their node was restarted at its address and is not {@code
 * Up} yet, or when the cluster removes the process that was there before. So the actor is polled
 * then too. A missing response counts as its stop only while no member has that address. Even then
 * the actor may be alive, on a node whose joining is not known here yet.
 */
public final class DeathWatch {
    /** The response timeout, and the interval at which a watch is retried until Akka accepts it. */
    static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private final ActorRef<Object> watcher;

    private record StartWatch(ActorRef<?> watched) {}

    private record StopWatch(ActorRef<?> watched) {}

    private record Repeat(ActorRef<?> watched) {}

    private DeathWatch(ActorRef<Object> watcher) {
        this.watcher = watcher;
    }

    /**
     * @param owner the watching actor, whose watches are dropped when it restarts
     * @param toMessage creates the message for the owner
     */
    public static <M> DeathWatch of(ActorContext<M> owner, Function<ActorRef<?>, M> toMessage) {
        return of(owner, toMessage, CHECK_INTERVAL);
    }

    static <M> DeathWatch of(
            ActorContext<M> owner, Function<ActorRef<?>, M> toMessage, Duration checkInterval) {
        ActorRef<M> self = owner.getSelf();
        Consumer<ActorRef<?>> listener = watched -> self.tell(toMessage.apply(watched));
        return new DeathWatch(owner.spawnAnonymous(Watcher.create(listener, checkInterval)));
    }

    /** The actor may already have stopped. Watching it twice has no further effect. */
    public void watch(ActorRef<?> watched) {
        watcher.tell(new StartWatch(watched));
    }

    public void unwatch(ActorRef<?> watched) {
        watcher.tell(new StopWatch(watched));
    }

    private static final class Watcher extends AbstractBehavior<Object> {
        private static final Set<MemberStatus> UP =
                Set.of(MemberStatus.up(), MemberStatus.weaklyUp());

        private final TimerScheduler<Object> timers;
        private final Consumer<ActorRef<?>> listener;
        private final Duration checkInterval;
        private final Set<ActorRef<?>> all = new HashSet<>();

        /** Watches that Akka may have dropped. They wait for the cluster's state. */
        private final Set<ActorRef<?>> unconfirmed = new HashSet<>();

        /** Actors that Akka reported as terminated, and that have not responded since. */
        private final Set<ActorRef<?>> suspected = new HashSet<>();

        static Behavior<Object> create(Consumer<ActorRef<?>> listener, Duration checkInterval) {
            return Actors.withTimers(
                    (context, timers) -> new Watcher(context, timers, listener, checkInterval));
        }

        private Watcher(
                ActorContext<Object> context,
                TimerScheduler<Object> timers,
                Consumer<ActorRef<?>> listener,
                Duration checkInterval) {
            super(context);
            this.timers = timers;
            this.listener = listener;
            this.checkInterval = checkInterval;
        }

        @Override
        public Receive<Object> createReceive() {
            return newReceiveBuilder()
                    .onMessage(StartWatch.class, this::onStartWatch)
                    .onMessage(StopWatch.class, this::onStopWatch)
                    .onMessage(Repeat.class, m -> start(m.watched()))
                    .onMessage(CurrentClusterState.class, this::onState)
                    .onMessage(ActorIdentity.class, this::onIdentity)
                    .onSignal(Terminated.class, this::onTerminated)
                    .build();
        }

        private Behavior<Object> onStartWatch(StartWatch m) {
            return all.add(m.watched()) ? start(m.watched()) : this;
        }

        /**
         * The actor that publishes cluster events also sends the state. So Akka's remote watcher
         * has received all events of that state before any watch that follows it. {@code
         * Cluster.state} gives no such guarantee.
         */
        private Behavior<Object> start(ActorRef<?> watched) {
            getContext().watch(watched);
            if (watched.path().address().hasLocalScope()) return this;
            if (unconfirmed.isEmpty()) cluster().sendCurrentClusterState(self());
            unconfirmed.add(watched);
            return this;
        }

        private Behavior<Object> onState(CurrentClusterState state) {
            for (ActorRef<?> watched : unconfirmed) {
                getContext().unwatch(watched);
                getContext().watch(watched);
                if (!isUp(state, watched.path().address())) poll(watched);
            }
            unconfirmed.clear();
            return this;
        }

        private static boolean isUp(CurrentClusterState state, Address address) {
            for (Member member : state.getMembers()) {
                if (member.address().equals(address) && UP.contains(member.status())) return true;
            }
            return false;
        }

        private Behavior<Object> onStopWatch(StopWatch m) {
            forget(m.watched());
            return this;
        }

        private Behavior<Object> onTerminated(Terminated m) {
            ActorRef<?> watched = m.getRef();
            Address address = watched.path().address();
            if (address.hasLocalScope()) return reportTerminated(watched);
            if (suspected.contains(watched) && !isAtMember(address)) {
                return reportTerminated(watched);
            }
            unconfirmed.remove(watched);
            suspected.add(watched);
            poll(watched);
            return this;
        }

        private void poll(ActorRef<?> watched) {
            Adapter.toClassic(watched).tell(new Identify(watched), self());
            timers.startSingleTimer(watched, new Repeat(watched), checkInterval);
        }

        private akka.actor.ActorRef self() {
            return Adapter.toClassic(getContext().getSelf());
        }

        private Cluster cluster() {
            return Cluster.get(getContext().getSystem());
        }

        private boolean isAtMember(Address address) {
            for (Member member : cluster().state().getMembers()) {
                boolean there = member.address().equals(address);
                if (there && !member.status().equals(MemberStatus.down())) return true;
            }
            return false;
        }

        private Behavior<Object> onIdentity(ActorIdentity m) {
            ActorRef<?> watched = (ActorRef<?>) m.correlationId();
            if (m.getActorRef().isPresent()) {
                suspected.remove(watched);
                return this;
            }
            return all.contains(watched) ? reportTerminated(watched) : this;
        }

        private Behavior<Object> reportTerminated(ActorRef<?> watched) {
            forget(watched);
            listener.accept(watched);
            return this;
        }

        private void forget(ActorRef<?> watched) {
            getContext().unwatch(watched);
            timers.cancel(watched);
            all.remove(watched);
            unconfirmed.remove(watched);
            suspected.remove(watched);
        }
    }
}
