package io.ringfence.app.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.Group;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.Database;
import io.ringfence.protocol.ReplicaId;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The settings of a node.
 *
 * @param voters the initial voters, the same on every node; may be empty for a replica that joins
 * @param cluster the Artery address at which other nodes reach this node
 * @param bind the address that Artery binds to, if it differs from {@code cluster}
 * @param seeds the Artery addresses of the seed nodes, possibly with this node's; empty with
 *     contact points
 * @param contactPoints the HTTP addresses of the nodes; empty with seeds
 * @param database empty for the embedded database in the data directory
 * @param profile empty for the profile in {@code file}, or else the default profile
 * @param file the operator's settings, which the other components override
 */
public record NodeSettings(
        ReplicaId replica,
        List<String> voters,
        HostPort cluster,
        Optional<HostPort> bind,
        List<HostPort> seeds,
        List<HostPort> contactPoints,
        HttpAddress http,
        Protection protection,
        Path dataDirectory,
        Optional<Database> database,
        Optional<String> profile,
        Config file) {
    /** The name of the group that the application hosts. It has the leases and timestamps too. */
    public static final String GROUP = "registry";

    /** The name of the actor system; part of every node's address. */
    public static final String SYSTEM = "ringfence";

    private static final List<String> PROFILES = List.of("default", "fast");

    /** Where HTTP listens. Port 0 means any free port. */
    public record HttpAddress(String host, int port) {
        public HttpAddress {
            if (port < 0 || port > 65_535) {
                throw new IllegalArgumentException("a port is from 0 to 65535, but was " + port);
            }
        }
    }

    public NodeSettings {
        voters = List.copyOf(voters);
        contactPoints = List.copyOf(contactPoints);
        if (!Rosters.mayJoin(file) && !voters.contains(replica.name())) {
            throw new IllegalArgumentException(
                    "replica "
                            + replica
                            + " is not one of the voters "
                            + String.join(",", voters)
                            + "; one that joins their group needs --join");
        }
        profile.ifPresent(NodeSettings::checkProfile);
        int quorum = bootstrapQuorum(voters, contactPoints);
        checkHost(cluster.host());
        seeds.forEach(seed -> checkHost(seed.host()));
        if (seeds.isEmpty() == contactPoints.isEmpty()) {
            throw new IllegalArgumentException(
                    "a node finds the cluster by --seeds or by --contact-points: give one of them");
        }
        if (!contactPoints.isEmpty()) {
            HostPort own = Bootstrap.ownContactPoint(http, cluster);
            if (Rosters.isReader(file)) Bootstrap.checkReader(contactPoints, own);
            else Bootstrap.check(contactPoints, own, quorum);
        }
        boolean readerWithSeeds = Rosters.isReader(file) && contactPoints.isEmpty();
        seeds =
                readerWithSeeds
                        ? NodePlace.othersThan(cluster.toString(), seeds)
                        : List.copyOf(seeds);
    }

    /** How many contact points must respond before their nodes bootstrap a cluster. */
    int bootstrapQuorum() {
        return bootstrapQuorum(voters, contactPoints);
    }

    private static int bootstrapQuorum(List<String> voters, List<HostPort> contactPoints) {
        return voters.isEmpty()
                ? contactPoints.size() / 2 + 1
                : Rosters.ofVoters(group(voters)).quorum();
    }

    /** Akka addresses are URIs, whose host cannot contain an underscore. */
    private static void checkHost(String host) {
        if (isValidUriHost(host)) return;
        throw new IllegalArgumentException(
                "'"
                        + host
                        + "' cannot be the host of a node: its name has letters, digits, dots and"
                        + " hyphens, and the last part begins with a letter");
    }

    private static boolean isValidUriHost(String host) {
        try {
            return new URI("akka", null, host, 1, null, null, null).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static void checkProfile(String name) {
        if (PROFILES.contains(name)) return;
        throw new IllegalArgumentException(
                "the profile is one of "
                        + String.join(", ", PROFILES)
                        + ", but was '"
                        + name
                        + "'");
    }

    Group<Suite.State, SuiteCommand, SuiteReply> group() {
        return group(voters);
    }

    Group<Suite.State, SuiteCommand, SuiteReply> group(
            StateMachine<Suite.State, SuiteCommand, SuiteReply> machine) {
        return Group.of(GROUP, machine).withVoters(voters);
    }

    private static Group<Suite.State, SuiteCommand, SuiteReply> group(List<String> voters) {
        return Group.of(GROUP, Suite.machine()).withVoters(voters);
    }

    private static boolean isFirstSeed(List<HostPort> orderedSeeds, String own) {
        return orderedSeeds.isEmpty() || orderedSeeds.get(0).toString().equals(own);
    }

    /**
     * The join retry interval of a node that is not the first seed. The first seed keeps the longer
     * default, after which it bootstraps the cluster.
     */
    private static final Config JOINING =
            ConfigFactory.parseString("akka.cluster.seed-node-timeout = 500 ms");

    private static final Config INSPECTED =
            ConfigFactory.parseMap(Map.of("ringfence.inspector", true));

    /**
     * Settings of the actor system that override the reference configuration.
     *
     * @param orderedSeeds the seeds; only the first may bootstrap the cluster
     * @param own the address of this node, as the seeds have it
     */
    Config overrides(List<HostPort> orderedSeeds, String own) {
        Config ours =
                ConfigFactory.parseMap(
                        Map.of(
                                "ringfence.replica", replica.name(),
                                "ringfence.voters", String.join(",", new TreeSet<>(voters)),
                                "akka.remote.artery.canonical.hostname", cluster.host(),
                                "akka.remote.artery.canonical.port", cluster.port(),
                                // Artery's shutdown hook would close all connections at once.
                                "akka.jvm-shutdown-hooks", "off",
                                "ringfence.actor-system", "alone",
                                "akka.cluster.seed-nodes",
                                        orderedSeeds.stream()
                                                .map(s -> "akka://" + SYSTEM + "@" + s)
                                                .toList()),
                        "the node's options");
        return profile.map(
                        p -> ours.withValue("ringfence.profile", ConfigValueFactory.fromAnyRef(p)))
                .orElse(ours)
                .withFallback(protection.overrides())
                .withFallback(bind.map(NodeSettings::listening).orElse(ConfigFactory.empty()))
                .withFallback(Bootstrap.overrides(this))
                .withFallback(file)
                .withFallback(INSPECTED)
                .withFallback(isFirstSeed(orderedSeeds, own) ? ConfigFactory.empty() : JOINING);
    }

    private static Config listening(HostPort bind) {
        return ConfigFactory.parseMap(
                Map.of(
                        "akka.remote.artery.bind.hostname", bind.host(),
                        "akka.remote.artery.bind.port", bind.port()),
                "--bind");
    }

    HostPort listening() {
        return bind.orElse(cluster);
    }
}
