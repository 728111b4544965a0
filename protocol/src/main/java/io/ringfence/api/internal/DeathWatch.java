package io.ringfence.api.internal;

import akka.actor.ActorIdentity;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Tells an actor when others have ended. Akka's own death watch goes by addresses: it also reports
 * living actors, when their node was started again at its address and is not {@code Up} yet, or
 * when the cluster removes the process that was there before. So the actor is asked. Its silence
 * counts as its end only while no member has that address. Even then it may live, on a node whose
 * joining is not known here yet.
 */
public final class DeathWatch {
    private final ActorRef<Object> watcher;

    private record Begin(ActorRef<?> watched) {}

    private record End(ActorRef<?> watched) {}

    private DeathWatch(ActorRef<Object> watcher) {
        this.watcher = watcher;
    }

    /**
     * @param owner what it watches is forgotten when it restarts
     * @param ended what the owner is told
     */
    public static <M> DeathWatch of(ActorContext<M> owner, Function<ActorRef<?>, M> ended) {
        ActorRef<M> self = owner.getSelf();
        return new DeathWatch(
                owner.spawnAnonymous(Watcher.create(watched -> self.tell(ended.apply(watched)))));
    }

    /** It may have ended before. Nothing changes if it is watched. */
    public void watch(ActorRef<?> watched) {
        watcher.tell(new Begin(watched));
    }

    public void unwatch(ActorRef<?> watched) {
        watcher.tell(new End(watched));
    }

    private interface Told {
        void ended(ActorRef<?> watched);
    }

    private static final class Watcher extends AbstractBehavior<Object> {
        /** Akka accepts no watch before the node is {@code Up}. */
        private static final Duration AGAIN = Duration.ofMillis(200);

        private final TimerScheduler<Object> timers;
        private final Told told;
        private final Set<ActorRef<?>> unanswered = new HashSet<>();

        static Behavior<Object> create(Told told) {
            return Behaviors.setup(
                    context -> Behaviors.withTimers(timers -> new Watcher(context, timers, told)));
        }

        private Watcher(ActorContext<Object> context, TimerScheduler<Object> timers, Told told) {
            super(context);
            this.timers = timers;
            this.told = told;
        }

        @Override
        public Receive<Object> createReceive() {
            return newReceiveBuilder()
                    .onMessage(Begin.class, this::onBegin)
                    .onMessage(End.class, this::onEnd)
                    .onMessage(ActorIdentity.class, this::onIdentity)
                    .onSignal(Terminated.class, this::onTerminated)
                    .build();
        }

        private Behavior<Object> onBegin(Begin m) {
            getContext().watch(m.watched());
            return this;
        }

        private Behavior<Object> onEnd(End m) {
            getContext().unwatch(m.watched());
            timers.cancel(m.watched());
            unanswered.remove(m.watched());
            return this;
        }

        private Behavior<Object> onTerminated(Terminated m) {
            ActorRef<?> watched = m.getRef();
            Address address = watched.path().address();
            if (address.hasLocalScope()) return ended(watched);
            if (unanswered.contains(watched) && !isAtMember(address)) return ended(watched);
            unanswered.add(watched);
            akka.actor.ActorRef self = Adapter.toClassic(getContext().getSelf());
            Adapter.toClassic(watched).tell(new Identify(watched), self);
            timers.startSingleTimer(watched, new Begin(watched), AGAIN);
            return this;
        }

        private boolean isAtMember(Address address) {
            Cluster cluster = Cluster.get(getContext().getSystem());
            for (Member member : cluster.state().getMembers()) {
                boolean there = member.address().equals(address);
                if (there && !member.status().equals(MemberStatus.down())) return true;
            }
            return false;
        }

        private Behavior<Object> onIdentity(ActorIdentity m) {
            ActorRef<?> watched = (ActorRef<?>) m.correlationId();
            if (m.getActorRef().isPresent()) {
                unanswered.remove(watched);
                return this;
            }
            // Watched again, or no more: then that tells.
            return timers.isTimerActive(watched) ? ended(watched) : this;
        }

        private Behavior<Object> ended(ActorRef<?> watched) {
            timers.cancel(watched);
            unanswered.remove(watched);
            told.ended(watched);
            return this;
        }
    }
}
