package io.ringfence.benchmarks.sharding;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.japi.function.Function;
import akka.persistence.jdbc.testkit.javadsl.SchemaUtils;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Peer;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.load.Tethered;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Nodes that share one PostgreSQL, which is not replicated, and a client in their cluster. */
public class ShardingPeer implements Peer {
    static final String DATABASE = "akka-persistence-jdbc.shared-databases.shared.db.";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Database database;
    private Config cluster;

    @Override
    public int portsPerServer() {
        return 1;
    }

    @Override
    public List<String> server(int index, Site site) throws IOException {
        if (cluster == null) {
            database = startDatabase(site);
            cluster = cluster(site, database);
        }
        Path file =
                Files.writeString(
                        site.directory(index).resolve("cluster.conf"), cluster.root().render());
        return command(String.valueOf(site.port(index, 0)), file.toString());
    }

    List<String> command(String... arguments) {
        return Tethered.node(ShardingNode.class, arguments);
    }

    final Database database() {
        return database;
    }

    /** The database is stopped with the servers, because its data is in their site. */
    private static Database startDatabase(Site site) throws IOException {
        try (DataDirectory directory =
                DataDirectory.open(
                        site.directory().resolve("database"),
                        ShardingNode.SYSTEM,
                        ReplicaId.of("all"))) {
            return EmbeddedPostgres.start(directory).database();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the start of the database was interrupted", e);
        }
    }

    private static Config cluster(Site site, Database database) {
        List<String> seeds =
                site.addresses(0).stream()
                        .map(each -> "akka://" + ShardingNode.SYSTEM + "@" + each)
                        .toList();
        return ConfigFactory.parseMap(
                Map.of(
                        "akka.cluster.seed-nodes",
                        seeds,
                        // The servers and the client start together. With a minimum for the
                        // role, a new coordinator would wait for a dead node.
                        "akka.cluster.min-nr-of-members",
                        site.servers() + 1,
                        DATABASE + "url",
                        database.jdbcUrl(),
                        DATABASE + "user",
                        database.user(),
                        DATABASE + "password",
                        database.password()));
    }

    @Override
    public Client connect(Site site) throws Exception {
        ActorSystem<Void> system = ShardingNode.start(site.clientPort(), "client", cluster);
        SchemaUtils.createIfNotExists(system).toCompletableFuture().get();
        Client client = client(system);
        client.get("first").get();
        return client;
    }

    Client client(ActorSystem<Void> system) {
        return new Values(system, ClusterSharding.get(system));
    }

    /**
     * Akka's own future runs callbacks in the common pool, which on two cores starts a thread for
     * each.
     */
    static <C, R> CompletableFuture<?> ask(EntityRef<C> entity, Function<ActorRef<R>, C> command) {
        return entity.ask(command, TIMEOUT)
                .thenApplyAsync(reply -> reply, Runnable::run)
                .toCompletableFuture();
    }

    private record Values(ActorSystem<Void> system, ClusterSharding sharding) implements Client {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            String text = new String(value, StandardCharsets.ISO_8859_1);
            return ShardingPeer.<ValueEntity.Command, Done>ask(
                    entity(key), replyTo -> new ValueEntity.Put(text, replyTo));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return ask(entity(key), ValueEntity.Get::new);
        }

        private EntityRef<ValueEntity.Command> entity(String key) {
            return sharding.entityRefFor(ValueEntity.TYPE, key);
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
