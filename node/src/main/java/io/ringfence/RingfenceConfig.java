package io.ringfence;

import static java.util.Map.entry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.LibraryDefaults;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.internal.config.ClusterPort;
import io.ringfence.internal.config.ConfigLists;
import io.ringfence.internal.config.ConfigValidator;
import io.ringfence.internal.config.GuestConfig;
import io.ringfence.internal.config.Rosters;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of an actor system that hosts replicas. These sources are merged, and earlier
 * ones take precedence: system properties, {@code overrides}, {@code application.conf}, the blocks
 * of the chosen profile and of {@code ringfence.actor-system}, {@code ringfence.akka-defaults},
 * every library's {@code reference.conf}. The roles by which nodes find one another's replicas are
 * added to those of the application. {@code ringfence.secrets-dir} turns on TLS between nodes. For
 * a {@code guest}, Akka's settings are the application's.
 */
public final class RingfenceConfig {
    /** The cluster role of a node that hosts a replica, unless that replica is read-only. */
    public static final String ROLE = Rosters.ROLE;

    /** The cluster role of nodes whose replica joins a group that exists. */
    public static final String JOINS = ROLE + "-joins";

    /** Nodes of {@code abdd78a3} use a feature only with the nodes that have its role. */
    private static final List<String> FEATURES =
            List.of(
                    ROLE + "-ends-sessions",
                    ROLE + "-transacts",
                    ROLE + "-moves-leaders",
                    Rosters.IDENTIFIES);

    private static final String REPLICA = ROLE + "-replica-";

    private static final String ROLES = "akka.cluster.roles";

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
        if (GuestConfig.isGuest(all)) return withRoles(all);
        return withRoles(ClusterPort.withDefaultHost(ArteryTls.withSecrets(all)));
    }

    /** The cluster role of the node that hosts a replica. */
    public static String roleOf(ReplicaId replica) {
        return REPLICA + replica;
    }

    /** The replica on a node that has these roles; empty when it hosts none. */
    public static Optional<ReplicaId> replicaOf(Set<String> roles) {
        return roles.stream()
                .filter(role -> role.startsWith(REPLICA))
                .map(role -> ReplicaId.of(role.substring(REPLICA.length())))
                .findFirst();
    }

    /**
     * Rejects settings that would break a guarantee, or leave a group without a leader for long.
     * {@link Ringfence#get} calls it. You can call it earlier, before there is an actor system.
     *
     * @param config of the actor system
     * @throws IllegalArgumentException with the reason and the remedy for each such setting
     */
    public static void check(Config config) {
        List<String> problems = ConfigValidator.in(config);
        if (problems.isEmpty()) return;
        throw new IllegalArgumentException(
                "these settings are invalid: " + String.join("; ", problems));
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

    private static Config withRoles(Config config) {
        String replica = config.getString("ringfence.replica");
        if (replica.isEmpty()) {
            throw new IllegalArgumentException(
                    "ringfence.replica is not set: set it to the id of the replica on this node,"
                            + " for example with the JVM option -Dringfence.replica=r1");
        }
        List<String> roles = new ArrayList<>(config.getStringList(ROLES));
        List<String> ours = new ArrayList<>(FEATURES);
        ours.add(0, roleOf(ReplicaId.of(replica)));
        if (!Rosters.isReader(config)) ours.add(0, ROLE);
        if (Rosters.mayJoin(config)) ours.add(JOINS);
        for (String role : ours) {
            if (!roles.contains(role)) roles.add(role);
        }
        return ConfigLists.with(config, ROLES, roles);
    }
}
