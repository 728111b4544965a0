package io.ringfence.api.coordination;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The fencing tokens of the {@link RingfenceLease}s that Akka holds for the actors of this actor
 * system. Thread-safe.
 *
 * <pre>{@code
 * var token = FencingTokens.get(context.getSystem()).ofSingleton("billing");
 * token.ifPresent(t -> disk.append(t, line));   // the disk checks it
 * }</pre>
 */
public final class FencingTokens implements Extension {
    private static final FactoryId<FencingTokens> ID = new FactoryId<>(FencingTokens::new);

    private final String system;
    private final List<RingfenceLease> leases = new CopyOnWriteArrayList<>();

    private FencingTokens(ActorSystem<?> system) {
        this.system = system.name();
    }

    public static FencingTokens get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    void add(RingfenceLease lease) {
        leases.add(lease);
    }

    /**
     * The token of the lease with that name; empty unless this node certainly holds it now.
     *
     * <p>Akka names the lease of a shard {@code SYSTEM-shard-TYPE-SHARD}, with the names of the
     * actor system and of the entity's type, and the shard's id. By default that id is {@code
     * Math.abs(entityId.hashCode() % numberOfShards)}.
     */
    public Optional<EntryId> of(String lease) {
        return leases.stream()
                .filter(known -> known.getSettings().leaseName().equals(lease))
                .flatMap(known -> known.token().stream())
                .findFirst();
    }

    /**
     * The token of the lease that Akka took for the cluster singleton with that name; empty unless
     * this node certainly holds it now.
     *
     * @param singleton the name that was passed to {@code SingletonActor.of}
     */
    public Optional<EntryId> ofSingleton(String singleton) {
        return of(leaseOf(system, singleton));
    }

    /** The name that Akka's singleton manager gives to its lease. */
    static String leaseOf(String system, String singleton) {
        return "%1$s-singleton-akka://%1$s/system/singletonManager%2$s"
                .formatted(system, singleton);
    }
}
