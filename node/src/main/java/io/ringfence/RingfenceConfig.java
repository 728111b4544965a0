package io.ringfence;

import static java.util.Map.entry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.LibraryDefaults;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.internal.node.validation.ClusterPort;
import io.ringfence.internal.node.validation.ConfigValidator;
import io.ringfence.internal.replica.config.GuestConfig;
import io.ringfence.internal.replica.config.Roles;
import java.util.Map;

/**
 * The configuration of an actor system that hosts replicas. These sources are merged, and earlier
 * ones take precedence: system properties, {@code overrides}, {@code application.conf}, the blocks
 * of the chosen profile and of {@code ringfence.actor-system}, {@code ringfence.akka-defaults},
 * every library's {@code reference.conf}. The roles by which nodes find one another's replicas are
 * added to those of the application. {@code ringfence.secrets-dir} turns on TLS between nodes. For
 * a {@code guest}, Akka's settings are the application's.
 */
public final class RingfenceConfig {
    /** The required libraries, each with a setting that only its {@code reference.conf} has. */
    private static final Map<String, String> LIBRARIES =
            Map.ofEntries(
                    entry("akka-actor", "akka.version"),
                    entry("akka-actor-typed", "akka.reliable-delivery.consumer-controller"),
                    entry("akka-cluster", "akka.cluster.seed-nodes"),
                    entry("akka-cluster-tools", "akka.cluster.singleton"),
                    entry("akka-cluster-typed", "akka.cluster.typed"),
                    entry("akka-persistence", "akka.persistence.journal"),
                    entry("akka-persistence-jdbc", "jdbc-journal"),
                    entry("akka-persistence-typed", "akka.persistence.typed"),
                    entry("akka-remote", "akka.remote.artery"),
                    entry("akka-stream", "akka.stream.materializer"),
                    entry("ringfence-node", "ringfence.leader"),
                    entry("ringfence-persistence", "ringfence.journal"),
                    entry("ringfence-api", "ringfence.client"));

    private RingfenceConfig() {}

    /**
     * Loads the configuration with which to create the actor system.
     *
     * @param overrides the application's settings; {@code ringfence.replica} at least, unless
     *     {@code application.conf} has it
     * @throws com.typesafe.config.ConfigException when a setting is missing or wrong; the message
     *     says which
     * @throws IllegalArgumentException when {@code ringfence.replica} is empty or invalid
     */
    public static Config load(Config overrides) {
        Config user =
                ConfigFactory.defaultOverrides()
                        .withFallback(overrides)
                        .withFallback(ConfigFactory.defaultApplication());
        Config reference = LibraryDefaults.all(LIBRARIES);
        Config all = profiled(user, reference).resolve();
        if (GuestConfig.isGuest(all)) return Roles.addedTo(all);
        return Roles.addedTo(ClusterPort.withDefaultHost(ArteryTls.withSecrets(all)));
    }

    /**
     * Rejects settings that would break a guarantee, or leave a group without a leader for long.
     * {@link Ringfence#get} calls it. You can call it earlier, before there is an actor system.
     *
     * @param config of the actor system
     * @throws IllegalArgumentException with the reason and the remedy for each such setting
     */
    public static void check(Config config) {
        ConfigValidator.check(config);
    }

    private static Config profiled(Config user, Config reference) {
        Config all = user.withFallback(reference).resolve();
        String profile = all.getString("ringfence.profile");
        String system = all.getString("ringfence.actor-system");
        Config ofProfile = reference.getConfig("ringfence.profiles." + profile);
        Config ofSystem = reference.getConfig("ringfence.actor-systems." + system);
        if (GuestConfig.isGuest(all)) {
            return user.withFallback(GuestConfig.sizes(all))
                    .withFallback(ofProfile.withOnlyPath("ringfence"))
                    .withFallback(ofSystem)
                    .withFallback(reference);
        }
        return user.withFallback(ofProfile)
                .withFallback(ofSystem)
                .withFallback(reference.getConfig("ringfence.akka-defaults"))
                .withFallback(reference);
    }
}
