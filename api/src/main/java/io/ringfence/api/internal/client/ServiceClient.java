package io.ringfence.api.internal.client;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.stream.javadsl.Source;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** The client of a group that needs no replica on its own node. */
public record ServiceClient<C, R>(
        Requester<C, R> requester, ActorRef<GroupMessage<C, R>> ref, LongSupplier waitingBytesMax)
        implements GroupClient<C, R> {
    /**
     * @param suffix distinguishes the actors of several clients of one group by a dot, which no
     *     group name contains
     */
    public static <C, R> ServiceClient<C, R> start(
            ActorSystem<?> system,
            String group,
            String suffix,
            Codec<C, R> codec,
            int commandBytesMax,
            LongSupplier waitingBytesMax) {
        ClientActor.Target target = new ClientActor.Target(group, waitingBytesMax, () -> false);
        return start(system, target, suffix, codec, commandBytesMax);
    }

    static <C, R> ServiceClient<C, R> start(
            ActorSystem<?> system,
            ClientActor.Target target,
            String suffix,
            Codec<C, R> codec,
            int commandBytesMax) {
        String name = target.group() + suffix;
        Requester<C, R> requester =
                ClientActor.start(
                        system, "ringfence-client-" + name, target, codec, commandBytesMax);
        return of(system, name, requester, target.waitingBytesMax());
    }

    /** See {@link Requester#keyedIf}. */
    ServiceClient<C, R> keyedIf(Predicate<C> hasKey, ActorSystem<?> system, String name) {
        return of(system, name, requester.keyedIf(hasKey), waitingBytesMax);
    }

    private static <C, R> ServiceClient<C, R> of(
            ActorSystem<?> system,
            String name,
            Requester<C, R> requester,
            LongSupplier waitingBytesMax) {
        Behavior<GroupMessage<C, R>> behavior =
                GroupBehavior.create(
                        requester,
                        (context, subscriber) ->
                                context.spawnAnonymous(
                                        ServingWatcher.create(requester, subscriber)));
        return new ServiceClient<>(
                requester,
                system.systemActorOf(behavior, "ringfence-group-" + name, Props.empty()),
                waitingBytesMax);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return requester.submit(command, within);
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return requester.submit(command, metadata, within);
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Duration within) {
        return query(query, Consistency.LINEARIZABLE, within);
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        return requester.query(query, consistency, within);
    }

    @Override
    public SessionRequester<C, R> session() {
        return new SessionRequester<>(requester, waitingBytesMax.getAsLong());
    }

    @Override
    public CompletionStage<Outcome<Changes<R>>> changes(C query, Index from, Duration within) {
        return new Watches<>(requester).changes(query, from, within);
    }

    @Override
    public Source<Change<R>, NotUsed> watch(C query, Index from) {
        return new Watches<>(requester).watch(query, from);
    }

    @Override
    public void subscribeServing(ActorRef<ServingState> subscriber) {
        Actors.tellUninterruptibly(ref, new GroupMessage.SubscribeServing<>(subscriber));
    }
}
