package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Outcome;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Schema;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes many values of 100 bytes to 10,000 keys in a group of one replica, and prints the size of
 * its database meanwhile.
 */
@Tag("release")
class LongHistoryTest {
    private static final long WRITES = Long.getLong("history.writes", 5_000_000);
    private static final int KEYS = 10_000;
    private static final int OUTSTANDING = Integer.getInteger("history.outstanding", 200);
    private static final int LOOKS = 20;
    private static final byte[] VALUE = new byte[100];
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final String SIZES =
            "SELECT pg_database_size(current_database()),"
                    + " (SELECT coalesce(sum(size), 0) FROM pg_ls_waldir())";

    @TempDir Path temporary;

    /** In bytes: the tables with their indexes, and the server's write-ahead log. */
    private record Sizes(long tables, long log) {}

    @Test
    @DisplayName("N10 the database stays as large as after the first snapshots")
    void theDatabaseStaysAsLargeAsAfterTheFirstSnapshots() throws Exception {
        try (DataDirectory directory = DataDirectory.open(temporary, "registry", R1)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(directory);
            try {
                List<Sizes> sizes = write(server.database());
                assertThat(largest(sizes.subList(LOOKS / 2, LOOKS)))
                        .as("the largest of the second half, against that of the first")
                        .isLessThan(3 * largest(sizes.subList(0, LOOKS / 2)) / 2);
            } finally {
                server.stop();
            }
        }
    }

    private static long largest(List<Sizes> sizes) {
        return sizes.stream().mapToLong(Sizes::tables).max().orElseThrow();
    }

    private List<Sizes> write(Database database) throws Exception {
        Schema.prepare(database);
        ActorSystem<Void> system = start(database);
        try {
            GroupHandle<RegistryCommand, RegistryReply> registry =
                    Ringfence.get(system)
                            .init(Group.of("registry", Registry.machine()).withVoters("r1"));
            List<Sizes> sizes = new ArrayList<>();
            for (int i = 0; i < LOOKS; i++) {
                long began = System.nanoTime();
                put(registry, i * WRITES / LOOKS, (i + 1) * WRITES / LOOKS);
                double seconds = (System.nanoTime() - began) / 1e9;
                sizes.add(measure(database));
                print((i + 1) * WRITES / LOOKS, WRITES / ((double) LOOKS) / seconds, sizes.get(i));
            }
            return sizes;
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static ActorSystem<Void> start(Database database) {
        Config settings =
                RingfenceConfig.load(
                        ConfigFactory.parseString(
                                """
                                ringfence.replica = r1
                                akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                                """));
        Config config = Journal.configure(settings, database, "registry", R1);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "history", config);
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        return system;
    }

    /** Keeps a fixed number of writes in flight. Once there is a leader, each must succeed. */
    private static void put(
            GroupHandle<RegistryCommand, RegistryReply> registry, long from, long to) {
        Deque<CompletableFuture<Outcome<RegistryReply>>> underWay = new ArrayDeque<>();
        for (long i = from; i < to || !underWay.isEmpty(); i++) {
            if (i < to) {
                RegistryCommand put = new RegistryCommand.Put("key/" + i % KEYS, VALUE);
                underWay.add(registry.submit(put, LIMIT).toCompletableFuture());
            }
            if (i >= to || underWay.size() == OUTSTANDING) {
                assertThat(underWay.remove().join()).isInstanceOf(Outcome.Done.class);
            }
        }
    }

    private static Sizes measure(Database database) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(
                                database.jdbcUrl(), database.user(), database.password());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(SIZES)) {
            row.next();
            return new Sizes(row.getLong(1), row.getLong(2));
        }
    }

    private static void print(long writes, double perSecond, Sizes sizes) {
        System.out.printf(
                "%,d writes, %,.0f writes/s; tables %d MB, log of writes %d MB%n",
                writes, perSecond, sizes.tables() >> 20, sizes.log() >> 20);
    }
}
