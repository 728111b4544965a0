package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * An actor's request to another actor. {@code ActorContext.ask} delivers the response through the
 * JVM's common pool, which an application may block: on JDK 25 with two CPUs it has one thread.
 */
public final class Asks {
    private Asks() {}

    /**
     * @param toMessage gets the response or the failure, the other being null. Called outside the
     *     actor, so it must not use the actor's state
     */
    public static <T, Q, A> void ask(
            ActorContext<T> context,
            ActorRef<Q> target,
            Duration timeout,
            Function<ActorRef<A>, Q> request,
            BiFunction<A, Throwable, T> toMessage) {
        ActorRef<T> self = context.getSelf();
        AskPattern.<Q, A>ask(target, request::apply, timeout, context.getSystem().scheduler())
                .whenCompleteAsync(
                        (response, failure) -> self.tell(toMessage.apply(response, failure)),
                        Runnable::run);
    }
}
