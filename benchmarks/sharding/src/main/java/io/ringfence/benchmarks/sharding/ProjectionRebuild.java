package io.ringfence.benchmarks.sharding;

import static io.ringfence.benchmarks.load.ReadModel.ENTITIES;
import static io.ringfence.benchmarks.load.ReadModel.EVENTS_PER_DECISION;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import akka.persistence.jdbc.query.javadsl.JdbcReadJournal;
import akka.persistence.jdbc.testkit.javadsl.SchemaUtils;
import akka.persistence.query.Offset;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.eventsourced.EventEnvelope;
import akka.projection.eventsourced.javadsl.EventSourcedProvider;
import akka.projection.javadsl.SourceProvider;
import akka.projection.jdbc.JdbcSession;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.benchmarks.load.Directories;
import io.ringfence.benchmarks.load.RandomValues;
import io.ringfence.benchmarks.load.ReadModel;
import io.ringfence.benchmarks.sharding.ValueEntity.Value;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

/**
 * Rebuilds the {@link ReadModel} with Akka Projections, exactly once, for {@code benchmarks/run
 * consumers}. Its tuning is in {@code application.conf}.
 */
public final class ProjectionRebuild {
    private static final String TAG = "values";
    private static final String PREFIX = ValueEntity.TYPE.name() + "|";
    private static final String INSERT =
            """
            INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp,
                adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
            VALUES (?, ?, '', 0, '', ?, ?, ?)
            """;

    private record Session(Connection sql) implements JdbcSession {
        @Override
        public <T> T withConnection(Function<Connection, T> work) throws Exception {
            return work.apply(sql);
        }

        @Override
        public void commit() throws SQLException {
            sql.commit();
        }

        @Override
        public void rollback() throws SQLException {
            sql.rollback();
        }

        @Override
        public void close() throws SQLException {
            sql.close();
        }
    }

    private final ReadModel readModel = new ReadModel();
    private final ActorSystem<Void> system;
    private final HikariDataSource pool;
    private final int events;

    private ProjectionRebuild(ActorSystem<Void> system, HikariDataSource pool, int events) {
        this.system = system;
        this.pool = pool;
        this.events = events;
    }

    /**
     * Takes the number of events, and prints the URL of its database. For each line of its input it
     * then rebuilds the read model, and prints the seconds that this took.
     */
    public static void main(String[] arguments)
            throws IOException, InterruptedException, SQLException {
        Path path = Files.createTempDirectory("ringfence-projection");
        try (DataDirectory files = DataDirectory.open(path, "projection", ReplicaId.of("all"))) {
            EmbeddedPostgres server = EmbeddedPostgres.start(files);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(server, path)));
            serve(server.database(), Integer.parseInt(arguments[0]));
        }
    }

    private static void remove(EmbeddedPostgres server, Path path) {
        server.stop();
        try {
            Directories.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(Database database, int events)
            throws IOException, InterruptedException, SQLException {
        String url =
                "%s?user=%s&password=%s&reWriteBatchedInserts=true"
                        .formatted(
                                database.jdbcUrl(),
                                database.user(),
                                URLEncoder.encode(database.password(), StandardCharsets.UTF_8));
        Map<String, String> own =
                Map.of("akka.actor.provider", "local", ShardingPeer.DATABASE + "url", url);
        ActorSystem<Void> system =
                ActorSystem.create(
                        Behaviors.empty(),
                        "projection",
                        ConfigFactory.parseMap(own).withFallback(ConfigFactory.load()));
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(4);
            pool.setAutoCommit(false);
            ProjectionRebuild projection = new ProjectionRebuild(system, pool, events);
            projection.fill();
            System.out.println(url);
            BufferedReader input =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (int turn = 0; input.readLine() != null; turn++) {
                System.out.println(projection.rebuild("turn" + turn));
            }
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** Inserts the events by SQL, which is faster than entities. All have one tag. */
    private void fill() throws SQLException {
        SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
        JdbcProjection.createTablesIfNotExists(this::session, system).toCompletableFuture().join();
        Serializer serializer = SerializationExtension.get(system).findSerializerFor(new Value(""));
        RandomValues random = new RandomValues(ReadModel.VALUE_BYTES);
        try (Connection sql = pool.getConnection();
                PreparedStatement insert = sql.prepareStatement(INSERT);
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(true);
            statement.execute("SET statement_timeout = 0");
            for (int decision = 0; decision < events / EVENTS_PER_DECISION; decision++) {
                long earlier = (long) (decision / ENTITIES) * EVENTS_PER_DECISION;
                for (int next = 1; next <= EVENTS_PER_DECISION; next++) {
                    Value event = new Value(new String(random.next(), StandardCharsets.ISO_8859_1));
                    insert.setString(1, PREFIX + "k" + decision % ENTITIES);
                    insert.setLong(2, earlier + next);
                    insert.setInt(3, serializer.identifier());
                    insert.setString(4, Serializers.manifestFor(serializer, event));
                    insert.setBytes(5, serializer.toBinary(event));
                    insert.addBatch();
                }
                insert.executeBatch();
            }
            statement.execute(
                    "INSERT INTO event_tag SELECT ordering, '" + TAG + "' FROM event_journal");
            statement.execute("VACUUM ANALYZE");
        }
    }

    /** A projection with a new name has no offset, and so starts at the oldest event. */
    private double rebuild(String name) throws InterruptedException {
        long startNanos = System.nanoTime();
        SourceProvider<Offset, EventEnvelope<Value>> source =
                EventSourcedProvider.eventsByTag(system, JdbcReadJournal.Identifier(), TAG);
        ActorRef<ProjectionBehavior.Command> projection =
                system.systemActorOf(
                        ProjectionBehavior.create(
                                JdbcProjection.groupedWithin(
                                        ProjectionId.of(name, TAG),
                                        source,
                                        this::session,
                                        Handler::new,
                                        system)),
                        name,
                        Props.empty());
        readModel.await(events);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        projection.tell(ProjectionBehavior.stopMessage());
        return seconds;
    }

    private Session session() {
        try {
            return new Session(pool.getConnection());
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class Handler extends JdbcHandler<List<EventEnvelope<Value>>, Session> {
        @Override
        public void process(Session session, List<EventEnvelope<Value>> group) throws SQLException {
            readModel.write(session.sql(), group.stream().map(ProjectionRebuild::row).toList());
        }
    }

    private static ReadModel.Row row(EventEnvelope<Value> next) {
        String key = next.persistenceId().substring(PREFIX.length());
        return new ReadModel.Row(key, next.sequenceNr(), next.event().text());
    }
}
