package io.ringfence.persistence.internal.journal;

import akka.actor.AbstractActor;
import akka.actor.ActorContext;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.JournalProtocol.ReplayMessages;
import akka.persistence.JournalProtocol.ReplayedMessage;
import akka.persistence.SnapshotProtocol.LoadSnapshotResult;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the replays of one actor apart. A replay goes on after its actor has restarted, as after a
 * timeout, and Akka would take its events and its end for those of the next recovery. The actor
 * would then recover with events missing or repeated.
 *
 * <p>So each replay gets a number, and its responses carry it. The only field of Akka's request
 * that can take the number to the journal is the last sequence number to replay. Replays are
 * therefore numbered downwards from {@link Long#MAX_VALUE}, which means all events.
 */
public final class Replays {
    private static final AtomicLong LAST = new AtomicLong(Long.MAX_VALUE);

    private record Response(long replay, Object message) {}

    private Replays() {}

    /**
     * Lets an event-sourced behavior get only the responses of the replay that it requested last.
     */
    @SuppressWarnings("unchecked") // such a behavior also takes the responses of its journal
    public static <T> Behavior<T> onlyLatest(Behavior<T> persistent) {
        return Behaviors.intercept(Filter::new, (Behavior<Object>) persistent).narrow();
    }

    /** The request that the journal carries out in place of that one. */
    static ReplayMessages relayed(ReplayMessages request, ActorContext journal) {
        long replay = request.toSequenceNr();
        if (replay == Long.MAX_VALUE || replay < LAST.get()) return request;
        Props relay = Props.create(Relay.class, () -> new Relay(replay, request.persistentActor()));
        return new ReplayMessages(
                request.fromSequenceNr(),
                replay,
                request.max(),
                request.persistenceId(),
                journal.actorOf(relay));
    }

    private static final class Filter extends BehaviorInterceptor<Object, Object> {
        private long latest;

        Filter() {
            super(Object.class);
        }

        @Override
        public Behavior<Object> aroundReceive(
                TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
            if (message instanceof Response m) {
                return m.replay() == latest ? target.apply(context, m.message()) : Behaviors.same();
            }
            if (message instanceof LoadSnapshotResult m && m.toSequenceNr() == Long.MAX_VALUE) {
                latest = LAST.decrementAndGet();
                return target.apply(context, new LoadSnapshotResult(m.snapshot(), latest));
            }
            return target.apply(context, message);
        }
    }

    private static final class Relay extends AbstractActor {
        private final long replay;
        private final ActorRef receiver;

        Relay(long replay, ActorRef receiver) {
            this.replay = replay;
            this.receiver = receiver;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().matchAny(this::relay).build();
        }

        /** Any other response than an event is the last. */
        private void relay(Object message) {
            receiver.forward(new Response(replay, message), getContext());
            if (!(message instanceof ReplayedMessage)) getContext().stop(getSelf());
        }
    }
}
