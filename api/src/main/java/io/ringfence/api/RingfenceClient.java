package io.ringfence.api;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.typesafe.config.Config;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.LibraryDefaults;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.ServiceClient;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.entity.internal.client.KindClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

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

    /** Each codec has its own actors, so a new codec for each request would leak actors. */
    private static final int CODECS_MAX = 16;

    private final ActorSystem<?> system;

    /** Artery silently drops a message that exceeds the frame size, so no response would come. */
    private final int commandBytesMax;

    private final Map<String, Map<Codec<?, ?>, GroupClient<?, ?>>> clients = new HashMap<>();
    private final Map<String, Map<Codec<?, ?>, PartitionedClient<?, ?>>> partitioned =
            new HashMap<>();

    private final Map<KindInGroup, EntityClient<?, ?, ?>> entities = new HashMap<>();

    private record KindInGroup(String group, Class<?> type, String name) {}

    private RingfenceClient(ActorSystem<?> system) {
        this.system = system;
        LibraryDefaults.check(system.settings().config(), Map.of("ringfence-api", SETTINGS));
        Config settings = system.settings().config().getConfig(SETTINGS);
        long frame = SizeLimits.messageBytes(system.settings().config());
        this.commandBytesMax = (int) Math.min(settings.getBytes("command-size"), frame);
    }

    /**
     * The configuration for the actor system of a service without a replica. If {@code
     * ringfence.secrets-dir} is set, the result adds mutual TLS with those certificates, as the
     * nodes use it. A configuration with TLS of its own is unchanged.
     *
     * @param config such as the result of {@code ConfigFactory.load()}
     */
    public static Config withSecrets(Config config) {
        return ArteryTls.withSecrets(config);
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
        requireRoom(name, known);
        String suffix = known.isEmpty() ? "" : "." + known.size();
        GroupClient<C, R> started =
                ServiceClient.start(
                        system, name, suffix, codec, commandBytesMax, WaitingBytes::ofGroup);
        known.put(codec, started);
        return started;
    }

    /**
     * Returns the client of a {@link Partitioned} state machine; the same instance for an equal
     * codec. Does not wait for a node. Thread-safe.
     *
     * @param key the state machine's key function. A partition rejects a command or a query whose
     *     key is not its own
     * @throws IllegalArgumentException if the name was already requested with too many other codecs
     */
    @SuppressWarnings("unchecked") // the codec is the same, and with it the types
    public synchronized <C, R> PartitionedClient<C, R> partitioned(
            String name, Codec<C, R> codec, Function<? super C, String> key) {
        Map<Codec<?, ?>, PartitionedClient<?, ?>> known =
                partitioned.computeIfAbsent(name, n -> new HashMap<>());
        if (!known.containsKey(codec)) {
            requireRoom(name, known);
            known.put(codec, new PartitionRouter<>(system, name, codec, key, commandBytesMax));
        }
        return (PartitionedClient<C, R>) known.get(codec);
    }

    /**
     * Returns the client of one kind of entity in the named group; the same instance for a kind of
     * the same class and name. Does not wait for a node. Thread-safe.
     *
     * @param kind supplies the types, the keys and the empty state. It decides nothing here
     * @throws IllegalArgumentException if the kind's name is invalid, or one of its types is
     *     missing
     */
    @SuppressWarnings("unchecked") // the class is the same, and with it the types
    public synchronized <S, C, R> EntityClient<S, C, R> entities(
            String group, Entity<S, C, ?, R> kind) {
        KindInGroup key = new KindInGroup(group, kind.getClass(), kind.name());
        return (EntityClient<S, C, R>) entities.computeIfAbsent(key, any -> start(group, kind));
    }

    private <S, C, R> EntityClient<S, C, R> start(String group, Entity<S, C, ?, R> kind) {
        Kinds kinds = Kinds.of(List.of(kind));
        return new KindClient<>(
                group,
                Kind.of(kind),
                new PartitionRouter<>(system, group, kinds.codec(), kinds::key, commandBytesMax),
                () -> system,
                system.getWhenTerminated().toCompletableFuture()::isDone);
    }

    private static void requireRoom(String name, Map<Codec<?, ?>, ?> known) {
        if (known.size() < CODECS_MAX) return;
        throw new IllegalArgumentException(
                "the group "
                        + name
                        + " was asked for with "
                        + CODECS_MAX
                        + " other codecs: reuse one codec instance");
    }
}
