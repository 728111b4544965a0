package io.ringfence.api.internal.client;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.util.function.BiFunction;

/** Creates the behaviors of actors. */
public final class Actors {
    private Actors() {}

    /** The factory is called at each start and restart of the actor. */
    public static <T> Behavior<T> withTimers(
            BiFunction<ActorContext<T>, TimerScheduler<T>, Behavior<T>> factory) {
        return Behaviors.setup(context -> Behaviors.withTimers(own -> factory.apply(context, own)));
    }
}
