package io.ringfence.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.api.internal.tls.Secrets;
import io.ringfence.http.HttpListening;
import io.ringfence.http.Token;
import io.ringfence.http.internal.tls.PeerIdentity;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.node.partition.RestoreMark;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.util.FileSystemUtils;

/**
 * Where this node runs and keeps its data, by the settings. Closing it deletes a temporary
 * directory.
 */
final class StarterNode implements AutoCloseable {
    private static final String SEEDS = "akka.cluster.seed-nodes";
    private static final String ADDRESS = "akka.remote.artery.canonical.";

    private static final int TEMPORARY_PARTITIONS = 3;

    /** What a temporary node does not take from the application. */
    private static final List<String> OF_THE_DEPLOYMENT =
            List.of(
                    "ringfence.node",
                    "ringfence.replica",
                    "ringfence.voters",
                    "ringfence.join",
                    "ringfence.reader",
                    Secrets.SETTING,
                    "akka.remote.artery.bind",
                    ADDRESS + "hostname",
                    ADDRESS + "port",
                    SEEDS);

    private final Config given;
    private final Config node;
    private final boolean hasSecrets;
    private final Optional<Path> temporary;
    private final String replica;
    private final List<String> voters;

    /**
     * @param fromSpring takes precedence over {@code application.conf}
     */
    StarterNode(Config fromSpring) throws IOException {
        Config all = fromSpring.withFallback(ConfigFactory.defaultApplication());
        boolean isTemporary =
                all.withFallback(SpringSettings.STARTER).getBoolean("ringfence.node.temporary");
        this.temporary =
                isTemporary
                        ? Optional.of(Files.createTempDirectory("ringfence"))
                        : Optional.empty();
        this.given = isTemporary ? temporary(all, temporary.get()) : all;
        Config own =
                given.withFallback(SpringSettings.STARTER)
                        .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        this.node = own.getConfig("ringfence.node");
        this.hasSecrets = Secrets.of(own).isPresent();
        List<String> named = own.getStringList("ringfence.voters");
        String id = own.getString("ringfence.replica");
        this.replica = id.isEmpty() ? "r1" : id;
        this.voters = named.isEmpty() ? List.of(replica) : named;
        check(
                named,
                id,
                given.hasPath(SEEDS) ? own.getStringList(SEEDS) : node.getStringList("seeds"));
    }

    private static Config temporary(Config all, Path directory) throws IOException {
        Config rest = all;
        for (String path : OF_THE_DEPLOYMENT) rest = rest.withoutPath(path);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return ConfigFactory.parseMap(
                            Map.of(
                                    "ringfence.node.port",
                                    free.getLocalPort(),
                                    "ringfence.node.http-port",
                                    0,
                                    "ringfence.node.data-dir",
                                    directory.resolve("data").toString(),
                                    "ringfence.join",
                                    false,
                                    "ringfence.reader",
                                    false))
                    .withFallback(rest);
        }
    }

    /**
     * With the defaults of a group of one, each node of a larger group would accept writes of its
     * own.
     */
    private void check(List<String> named, String id, List<String> seeds) {
        if (named.isEmpty()
                && seeds.stream()
                        .anyMatch(
                                seed ->
                                        !seed.equals(address())
                                                && !seed.endsWith("@" + address()))) {
            throw new StartupException(
                    "the seeds name other nodes, so set ringfence.voters to the ids of all"
                            + " replicas, such as [r1, r2, r3]");
        }
        if (named.size() < 2) return;
        if (id.isEmpty()) {
            throw new StartupException(
                    "set ringfence.replica to the id of the replica on this node, one of " + named);
        }
        if (seeds.isEmpty() && !given.hasPath(SEEDS)) {
            throw new StartupException(
                    "set ringfence.node.seeds to the addresses of the nodes, each as HOST:PORT");
        }
    }

    private String host() {
        return given.hasPath(ADDRESS + "hostname")
                ? given.getString(ADDRESS + "hostname")
                : node.getString("host");
    }

    private String address() {
        int port =
                given.hasPath(ADDRESS + "port")
                        ? given.getInt(ADDRESS + "port")
                        : node.getInt("port");
        return new HostPort(host(), port).toString();
    }

    /** There is no default for a deployment, because the number can never change. */
    int partitions(String group) {
        int count = node.getInt("partitions");
        if (count != 0) return count;
        if (temporary.isPresent()) return TEMPORARY_PARTITIONS;
        Optional<RestoreMark> restored = RestoreMark.read(directory(), group);
        if (restored.isPresent()) {
            throw new StartupException(
                    "set ringfence.node.partitions to %d, with which the group %s was restored"
                            .formatted(restored.get().partitions(), group));
        }
        throw new StartupException(
                "set ringfence.node.partitions to the number of partitions: at least the most"
                        + " nodes that you expect. It can never change");
    }

    /** Entities can change their number, while a {@code Partitioned} bean keeps its own. */
    int entityPartitions() {
        for (String setting : List.of("entity-partitions", "partitions")) {
            if (node.getInt(setting) != 0) return node.getInt(setting);
        }
        return temporary.isEmpty() ? 1 : TEMPORARY_PARTITIONS;
    }

    private Path directory() {
        return path("data-dir").orElse(Path.of("ringfence-data", replica));
    }

    List<String> voters() {
        return voters;
    }

    /** Spring closes the host after the requests in flight, so the setup has no shutdown hook. */
    <C, R> ReplicaSetup<C, R> setup(Group<?, C, R> first) {
        Config overrides =
                tlsBetweenNodes()
                        .withFallback(given)
                        .withoutPath("ringfence.node")
                        .withoutPath("ringfence.voters")
                        .withFallback(page());
        ReplicaSetup<C, R> setup =
                ReplicaSetup.of(first, directory())
                        .withOverrides(overrides)
                        .withNode(replica, address())
                        .withoutShutdownHook();
        if (!given.hasPath(SEEDS)) {
            List<String> seeds = node.getStringList("seeds");
            setup =
                    setup.withSeeds(
                            (seeds.isEmpty() ? List.of(address()) : seeds).toArray(String[]::new));
        }
        String url = node.getString("jdbc-url");
        return url.isEmpty()
                ? setup
                : setup.withDatabase(
                        new Database(
                                url, node.getString("jdbc-user"), node.getString("jdbc-password")));
    }

    private Config tlsBetweenNodes() {
        Optional<Path> authority = path("tls-ca");
        if (authority.isEmpty()) return ConfigFactory.empty();
        PemFiles own = own().orElseThrow(StarterNode::incompleteTls);
        PeerIdentity.check(own, authority.get());
        return ArteryTls.settings(
                own.certificate().toFile(), own.key().toFile(), authority.get().toFile());
    }

    private Optional<PemFiles> own() {
        if (path("tls-cert").isPresent() != path("tls-key").isPresent()) throw incompleteTls();
        return path("tls-cert").map(file -> new PemFiles(file, path("tls-key").orElseThrow()));
    }

    private static StartupException incompleteTls() {
        return new StartupException(
                "TLS needs both ringfence.node.tls-cert and ringfence.node.tls-key");
    }

    /** The pages of the other nodes link to this one. */
    private Config page() {
        if (node.getInt("http-port") < 1) return ConfigFactory.empty();
        String url =
                (hasSecrets || own().isPresent() ? "https://" : "http://")
                        + new HostPort(host(), node.getInt("http-port"))
                        + "/";
        return ConfigFactory.parseMap(Map.of("ringfence.status.page", url));
    }

    /** Empty if there is no server for operators. */
    Optional<HttpListening> listening(Duration tlsReload) {
        if (node.getInt("http-port") < 0) return Optional.empty();
        if (path("http-client-ca").isPresent() && own().isEmpty()) throw incompleteTls();
        Optional<ServerTls> tls =
                own().map(files -> ServerTls.read(files, path("http-client-ca"), tlsReload));
        return Optional.of(
                new HttpListening(
                        node.getString("http-host"),
                        node.getInt("http-port"),
                        path("http-token-file").map(Token::read),
                        tls));
    }

    private Optional<Path> path(String name) {
        return Optional.of(node.getString(name)).filter(text -> !text.isEmpty()).map(Path::of);
    }

    @Override
    public void close() throws IOException {
        if (temporary.isPresent()) FileSystemUtils.deleteRecursively(temporary.get());
    }
}
