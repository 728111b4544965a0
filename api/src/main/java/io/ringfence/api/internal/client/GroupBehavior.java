package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.api.GroupMessage;
import io.ringfence.protocol.ServingState;
import java.util.function.BiConsumer;

/** The actor behind {@code ref()}, on a node or in a service. Each message is one request. */
public final class GroupBehavior {
    private GroupBehavior() {}

    /**
     * @param serving subscribes an actor to the serving state. Called in the actor
     */
    public static <C, R> Behavior<GroupMessage<C, R>> create(
            Requester<C, R> requester,
            BiConsumer<ActorContext<?>, ActorRef<ServingState>> serving) {
        Watches<C, R> watches = new Watches<>(requester);
        return Behaviors.receive(
                (context, m) -> {
                    if (m instanceof GroupMessage.Submit<C, R> s) {
                        requester.submit(s.command(), s.within()).thenAccept(s.replyTo()::tell);
                    } else if (m instanceof GroupMessage.Query<C, R> q) {
                        requester
                                .query(q.query(), q.consistency(), q.within())
                                .thenAccept(q.replyTo()::tell);
                    } else if (m instanceof GroupMessage.Watch<C, R> w) {
                        watches.changes(w.query(), w.from(), w.within())
                                .thenAccept(w.replyTo()::tell);
                    } else if (m instanceof GroupMessage.SubscribeServing<C, R> s) {
                        serving.accept(context, s.replyTo());
                    }
                    return Behaviors.same();
                });
    }
}
