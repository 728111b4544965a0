package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.api.internal.wire.WatchFormat.ServingStates;
import io.ringfence.api.internal.wire.WatchFormat.ServingWatch;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.time.Duration;

/**
 * Notifies one subscriber in a service whether the group is serving, until the subscriber stops. It
 * sends the current state and then each change, once and in order, as the polled node sees them.
 * The next node polled may lag behind, so older epochs are skipped.
 */
public final class ServingWatcher extends AbstractBehavior<ServingWatcher.Command> {
    public sealed interface Command {}

    private record PollResult(Outcome<Payload> outcome) implements Command {}

    private record PollAgain() implements Command {}

    /** How long a node waits for a change. The first state comes at once. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final TimerScheduler<Command> timers;
    private final Requester<?, ?> requester;
    private final ActorRef<ServingState> subscriber;
    private ServingWatch cursor = new ServingWatch(0, 0);
    private ServingState lastPublished;
    private Term epoch = Term.ZERO;

    public static Behavior<Command> create(
            Requester<?, ?> requester, ActorRef<ServingState> subscriber) {
        return Actors.withTimers(
                (context, timers) -> new ServingWatcher(context, timers, requester, subscriber));
    }

    private ServingWatcher(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Requester<?, ?> requester,
            ActorRef<ServingState> subscriber) {
        super(context);
        this.timers = timers;
        this.requester = requester;
        this.subscriber = subscriber;
        context.watch(subscriber);
        poll();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(PollResult.class, this::onPollResult)
                .onMessage(PollAgain.class, m -> poll())
                .onSignal(Terminated.class, m -> Behaviors.stopped())
                .build();
    }

    private Behavior<Command> poll() {
        ActorRef<Command> self = getContext().getSelf();
        Duration within = lastPublished == null ? Watches.GRACE : WAIT.plus(Watches.GRACE);
        requester
                .watch(WatchFormat.encode(cursor), within)
                .thenAccept(outcome -> self.tell(new PollResult(outcome)));
        return this;
    }

    private Behavior<Command> onPollResult(PollResult m) {
        Outcome<ServingStates> outcome =
                Requester.mapped(m.outcome(), done -> WatchFormat.servingStates(done.result()));
        if (outcome instanceof Outcome.Done<ServingStates> done) {
            cursor = new ServingWatch(done.result().sourceId(), done.result().last());
            done.result().states().forEach(this::publish);
            return poll();
        }
        if (outcome instanceof Outcome.Rejected<ServingStates> o
                && o.rejection() instanceof Rejection.NotServing r) {
            publish(new ServingState.NotServing(r.reason()));
        }
        timers.startSingleTimer(new PollAgain(), PAUSE);
        return this;
    }

    private void publish(ServingState state) {
        if (state.equals(lastPublished)) return;
        if (state instanceof ServingState.Serving serving) {
            if (serving.epoch().isBefore(epoch)) return;
            epoch = serving.epoch();
        }
        lastPublished = state;
        subscriber.tell(state);
    }
}
