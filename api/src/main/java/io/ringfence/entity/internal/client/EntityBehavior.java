package io.ringfence.entity.internal.client;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.entity.EntityMessage;

/** The actor behind {@code ref()}. Each message is one request. */
final class EntityBehavior {
    private EntityBehavior() {}

    /** All senders share the actor, so an invalid message is logged, and does not stop it. */
    static <S, C, R> Behavior<EntityMessage<S, C, R>> create(KindClient<S, C, R> client) {
        Behavior<EntityMessage<S, C, R>> requests =
                Behaviors.receiveMessage(message -> onMessage(client, message));
        return Behaviors.supervise(requests).onFailure(SupervisorStrategy.resume());
    }

    private static <S, C, R> Behavior<EntityMessage<S, C, R>> onMessage(
            KindClient<S, C, R> client, EntityMessage<S, C, R> message) {
        if (message instanceof EntityMessage.Submit<S, C, R> m) {
            client.submit(m.command(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.Query<S, C, R> m) {
            client.query(m.query(), m.consistency(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.QueryIfExists<S, C, R> m) {
            client.queryIfExists(m.query(), m.consistency(), m.within())
                    .thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.Find<S, C, R> m) {
            client.find(m.key(), m.consistency(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.GetState<S, C, R> m) {
            client.state(m.key(), m.consistency(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.SubmitAndAwait<S, C, R> m) {
            client.submitAndAwait(m.command(), m.within(), m.condition())
                    .thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.Await<S, C, R> m) {
            client.await(m.key(), m.within(), m.condition()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof EntityMessage.Watch<S, C, R> m) {
            client.changes(m.key(), m.from(), m.within()).thenAccept(m.replyTo()::tell);
        }
        return Behaviors.same();
    }
}
