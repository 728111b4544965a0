package io.ringfence;

import io.ringfence.outbox.Published;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A PostgreSQL with a table of events. The table has no constraint that would hide a duplicate. */
public final class ReadModel implements AutoCloseable {
    private final DataDirectory directory;
    private final EmbeddedPostgres postgres;
    private final PGSimpleDataSource source = new PGSimpleDataSource();

    public ReadModel(Path data) throws InterruptedException {
        directory = DataDirectory.open(data, "model", ReplicaId.of("model"));
        postgres = EmbeddedPostgres.start(directory);
        source.setUrl(postgres.database().jdbcUrl());
        source.setUser(postgres.database().user());
        source.setPassword(postgres.database().password());
        execute("CREATE TABLE events (n BIGSERIAL, event TEXT)");
    }

    public DataSource source() {
        return source;
    }

    /** Connects with those parameters of a URL, such as {@code currentSchema=east}. */
    public PGSimpleDataSource source(String parameters) {
        PGSimpleDataSource other = new PGSimpleDataSource();
        other.setUrl(postgres.database().jdbcUrl() + "?" + parameters);
        other.setUser(source.getUser());
        other.setPassword(source.getPassword());
        return other;
    }

    public int port() {
        return source.getPortNumbers()[0];
    }

    /** Connects to that port of this machine, without negotiating encryption. */
    public PGSimpleDataSource source(int port) {
        PGSimpleDataSource other = new PGSimpleDataSource();
        other.setUrl(postgres.database().jdbcUrl());
        other.setPortNumbers(new int[] {port});
        other.setUser(source.getUser());
        other.setPassword(source.getPassword());
        other.setSslMode("disable");
        return other;
    }

    /** Copies the events and the positions, and returns what restores them. */
    public Runnable backUp() {
        execute(
                """
                DROP TABLE IF EXISTS saved_events, saved_positions;
                CREATE TABLE saved_events AS TABLE events;
                CREATE TABLE saved_positions AS TABLE ringfence_outbox_position
                """);
        return () ->
                execute(
                        """
                        TRUNCATE ringfence_outbox_position, events;
                        INSERT INTO events TABLE saved_events;
                        INSERT INTO ringfence_outbox_position TABLE saved_positions
                        """);
    }

    public static void insert(Connection sql, List<Published<String>> events) throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO events (event) VALUES (?)")) {
            for (Published<String> each : events) {
                insert.setString(1, each.event());
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    public void execute(String command) {
        try (Connection sql = source.getConnection();
                Statement statement = sql.createStatement()) {
            statement.execute(command);
        } catch (SQLException e) {
            throw new AssertionError(command, e);
        }
    }

    public List<String> events() {
        return strings("SELECT event FROM events ORDER BY n");
    }

    public List<String> strings(String query) {
        try (Connection sql = source.getConnection();
                Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> events = new ArrayList<>();
            while (rows.next()) events.add(rows.getString(1));
            return events;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        postgres.stop();
        directory.close();
    }
}
