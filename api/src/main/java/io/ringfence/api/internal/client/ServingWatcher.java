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
import io.ringfence.api.internal.wire.WatchFormat.OfServing;
import io.ringfence.api.internal.wire.WatchFormat.ServingStates;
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

    private record Heard(Outcome<Payload> outcome) implements Command {}

    private record AskAgain() implements Command {}

    /** How long a node waits for a change. The first state comes at once. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final TimerScheduler<Command> timers;
    private final Requester<?, ?> requester;
    private final ActorRef<ServingState> subscriber;
    private OfServing asked = new OfServing(0, 0);
    private ServingState told;
    private Term epoch = Term.ZERO;

    public static Behavior<Command> create(
            Requester<?, ?> requester, ActorRef<ServingState> subscriber) {
        return Behaviors.setup(
                context ->
                        Behaviors.withTimers(
                                timers ->
                                        new ServingWatcher(
                                                context, timers, requester, subscriber)));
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
        ask();
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Heard.class, this::onHeard)
                .onMessage(AskAgain.class, m -> ask())
                .onSignal(Terminated.class, m -> Behaviors.stopped())
                .build();
    }

    private Behavior<Command> ask() {
        ActorRef<Command> self = getContext().getSelf();
        Duration within = told == null ? Watches.GRACE : WAIT.plus(Watches.GRACE);
        requester
                .watch(WatchFormat.encode(asked), within)
                .thenAccept(outcome -> self.tell(new Heard(outcome)));
        return this;
    }

    private Behavior<Command> onHeard(Heard m) {
        Outcome<ServingStates> outcome =
                Requester.mapped(m.outcome(), done -> WatchFormat.servingStates(done.result()));
        if (outcome instanceof Outcome.Done<ServingStates> done) {
            asked = new OfServing(done.result().teller(), done.result().last());
            done.result().states().forEach(this::tell);
            return ask();
        }
        if (outcome instanceof Outcome.Rejected<ServingStates> o
                && o.rejection() instanceof Rejection.NotServing r) {
            tell(new ServingState.NotServing(r.reason()));
        }
        timers.startSingleTimer(new AskAgain(), PAUSE);
        return this;
    }

    private void tell(ServingState state) {
        if (state.equals(told)) return;
        if (state instanceof ServingState.Serving serving) {
            if (serving.epoch().isBefore(epoch)) return;
            epoch = serving.epoch();
        }
        told = state;
        subscriber.tell(state);
    }
}
