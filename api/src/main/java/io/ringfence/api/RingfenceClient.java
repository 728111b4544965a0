package io.ringfence.api;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.Props;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.LibraryDefaults;
import io.ringfence.api.internal.client.ClientActor;
import io.ringfence.api.internal.client.GroupBehavior;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.ServingWatcher;
import io.ringfence.api.internal.client.SessionRequester;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.api.internal.client.Watches;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Gives a service in the cluster access to the groups, whether or not the service hosts replicas.
 *
 * <pre>{@code
 * var registry = RingfenceClient.get(system).group("registry", Registry.codec());
 * registry.submit(new Put("k", bytes), Duration.ofSeconds(3));
 * }</pre>
 */
public final class RingfenceClient implements Extension {
    private static final FactoryId<RingfenceClient> ID = new FactoryId<>(RingfenceClient::new);
    private static final String SETTINGS = "ringfence.client";
    private static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    /** The overhead of a message around its payload. */
    private static final int ENVELOPE_BYTES = 64 * 1024;

    /** Each codec has its own actors, so a new codec for each request would leak actors. */
    private static final int CODECS_MAX = 16;

    private final ActorSystem<?> system;

    /** Artery silently drops a message that exceeds the frame size, so no response would come. */
    private final int commandBytesMax;

    private final Map<String, Map<Codec<?, ?>, GroupClient<?, ?>>> clients = new HashMap<>();

    private RingfenceClient(ActorSystem<?> system) {
        this.system = system;
        LibraryDefaults.check(system.settings().config(), Map.of("ringfence-api", SETTINGS));
        Config settings = system.settings().config().getConfig(SETTINGS);
        long frame = system.settings().config().getBytes(FRAME) - ENVELOPE_BYTES;
        this.commandBytesMax = (int) Math.min(settings.getBytes("command-size"), frame);
    }

    /**
     * The client of that actor system, whose provider must be {@code cluster}. It rejects commands
     * that its network frames cannot hold.
     */
    public static RingfenceClient get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Returns the client of the named group; the same instance for an equal codec. Does not wait
     * until a node that hosts the group is known: requests wait for one. Thread-safe.
     *
     * @param codec the codec of the group's state machine. A {@link io.ringfence.machines.Suite}
     *     also accepts the codecs of its parts, which can be used side by side
     * @throws IllegalArgumentException if the group was already requested with too many other
     *     codecs
     */
    @SuppressWarnings("unchecked") // the codec is the same, and with it the types
    public synchronized <C, R> GroupClient<C, R> group(String name, Codec<C, R> codec) {
        Map<Codec<?, ?>, GroupClient<?, ?>> known =
                clients.computeIfAbsent(name, n -> new HashMap<>());
        GroupClient<?, ?> client = known.get(codec);
        if (client != null) return (GroupClient<C, R>) client;
        if (known.size() >= CODECS_MAX) {
            throw new IllegalArgumentException(
                    "the group "
                            + name
                            + " was asked for with "
                            + CODECS_MAX
                            + " other codecs: reuse one codec instance");
        }
        GroupClient<C, R> started = start(name, codec, known.isEmpty() ? "" : "." + known.size());
        known.put(codec, started);
        return started;
    }

    /**
     * @param suffix distinguishes the actors of several codecs by a dot, which no group name
     *     contains
     */
    private <C, R> GroupClient<C, R> start(String name, Codec<C, R> codec, String suffix) {
        String actor = "ringfence-client-" + name + suffix;
        Requester<C, R> requester = ClientActor.start(system, actor, name, codec, commandBytesMax);
        ActorRef<GroupMessage<C, R>> ref =
                system.systemActorOf(
                        groupBehavior(requester),
                        "ringfence-group-" + name + suffix,
                        Props.empty());
        return new Client<>(requester, ref);
    }

    private static <C, R> Behavior<GroupMessage<C, R>> groupBehavior(Requester<C, R> requester) {
        return GroupBehavior.create(
                requester,
                (context, subscriber) ->
                        context.spawnAnonymous(ServingWatcher.create(requester, subscriber)));
    }

    private record Client<C, R>(Requester<C, R> requester, ActorRef<GroupMessage<C, R>> ref)
            implements GroupClient<C, R> {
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
        public CompletionStage<Outcome<R>> query(
                C query, Consistency consistency, Duration within) {
            return requester.query(query, consistency, within);
        }

        @Override
        public GroupSession<C, R> session() {
            return new SessionRequester<>(requester, WaitingBytes.SERVICE_BYTES_MAX);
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
            ref.tell(new GroupMessage.SubscribeServing<>(subscriber));
        }
    }
}
