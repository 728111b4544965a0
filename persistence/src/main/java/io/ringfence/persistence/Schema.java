package io.ringfence.persistence;

import io.ringfence.persistence.internal.jdbc.ForeignTables;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, upgrades and validates the journal's tables. */
public final class Schema {
    private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
    private static final int VERSION = 3;
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);

    /** How long another node may take to create the tables. */
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    /** Autovacuum gives way after a second. An administrator's {@code VACUUM} does not. */
    private static final Duration TUNING_WAIT = Duration.ofMillis(1_500);

    /** The advisory lock for schema changes: the first eight bytes of "ringfence". */
    private static final long LOCK = 0x72696e6766656e63L;

    /** The columns that the plugin and Ringfence use. Additional columns are allowed. */
    private static final Map<String, List<String>> COLUMNS =
            new TreeMap<>(
                    Map.of(
                            "event_journal",
                                    List.of(
                                            "ordering",
                                            "persistence_id",
                                            "sequence_number",
                                            "deleted",
                                            "writer",
                                            "write_timestamp",
                                            "adapter_manifest",
                                            "event_ser_id",
                                            "event_ser_manifest",
                                            "event_payload",
                                            "meta_ser_id",
                                            "meta_ser_manifest",
                                            "meta_payload"),
                            "event_tag", List.of("event_id", "tag"),
                            "ringfence_chunk",
                                    List.of(
                                            "persistence_id",
                                            "epoch",
                                            "log_index",
                                            "content_key",
                                            "number",
                                            "crc32c",
                                            "payload",
                                            "file",
                                            "file_bytes"),
                            "ringfence_chunk_claim", List.of("persistence_id", "claim"),
                            "snapshot",
                                    List.of(
                                            "persistence_id",
                                            "sequence_number",
                                            "created",
                                            "snapshot_ser_id",
                                            "snapshot_ser_manifest",
                                            "snapshot_payload",
                                            "meta_ser_id",
                                            "meta_ser_manifest",
                                            "meta_payload"),
                            "durable_state",
                                    List.of(
                                            "global_offset",
                                            "persistence_id",
                                            "revision",
                                            "state_payload",
                                            "state_serial_id",
                                            "state_serial_manifest",
                                            "tag",
                                            "state_timestamp")));

    private Schema() {}

    /**
     * Creates the tables of this version, or upgrades older ones with their content. One
     * transaction does everything, so a crash changes all or nothing, and nodes that start on one
     * server at once wait for each other. Called after {@link DatabaseReadiness#await} and before
     * the actor system opens its journal, on a thread that may block.
     *
     * @throws StartupException when the tables are another application's, are of a newer version,
     *     lack a column, or cannot be created
     */
    public static void prepare(Database database) {
        try (Connection connection = database.connect(QUERY_TIMEOUT)) {
            connection.setAutoCommit(false);
            prepare(connection, database);
            connection.commit();
        } catch (SQLException e) {
            throw new StartupException(
                    "the tables in "
                            + database
                            + " cannot be created or checked: "
                            + e.getMessage(),
                    e);
        }
    }

    private static void prepare(Connection connection, Database database) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET LOCAL lock_timeout = " + LOCK_TIMEOUT.toMillis());
            statement.execute("SELECT pg_advisory_xact_lock(" + LOCK + ")");
            int version = version(statement);
            if (version > VERSION) {
                throw new StartupException(
                        "the tables in "
                                + database
                                + " are of version "
                                + version
                                + ", and this Ringfence works with version "
                                + VERSION
                                + ": start the release of Ringfence that created them");
            }
            if (version == 0) ForeignTables.requireNone(statement, database.toString());
            for (int step = version + 1; step <= VERSION; step++) {
                for (String command : script(step)) statement.execute(command);
            }
            checkColumns(statement, database);
            checkLogged(statement, database);
            tuneJournal(statement);
        }
    }

    /**
     * Makes cleaning up cheap and even (ADR 0009). It needs no new version, which earlier releases
     * would reject. A table with options, with another owner, or with an application's rows is its
     * administrator's. Tuning is optional, so no failure of it stops the start.
     */
    private static void tuneJournal(Statement statement) throws SQLException {
        try (ResultSet untuned =
                statement.executeQuery(
                        "SELECT 1 FROM pg_class WHERE oid = 'event_journal'::regclass AND"
                                + " reloptions IS NULL AND pg_has_role(relowner, 'USAGE')")) {
            if (!untuned.next()) return;
        }
        try (ResultSet foreign =
                statement.executeQuery(
                        "SELECT 1 FROM event_journal WHERE persistence_id NOT LIKE 'ringfence|%'"
                                + " LIMIT 1")) {
            if (foreign.next()) return;
        }
        statement.execute("SAVEPOINT tuning; SET LOCAL lock_timeout = " + TUNING_WAIT.toMillis());
        try {
            statement.execute(
                    "ALTER TABLE event_journal SET (toast_tuple_target = 8160,"
                            + " autovacuum_vacuum_scale_factor = 0.02,"
                            + " autovacuum_analyze_scale_factor = 5)");
        } catch (SQLException e) {
            statement.execute("ROLLBACK TO SAVEPOINT tuning");
            LOG.info("the journal's table is tuned at a later start: {}", e.getMessage());
        }
    }

    /** PostgreSQL empties an unlogged table after a crash. */
    private static void checkLogged(Statement statement, Database database) throws SQLException {
        try (ResultSet row =
                statement.executeQuery(
                        "SELECT relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
                                + " WHERE nspname = current_schema() AND relpersistence = 'u'")) {
            while (row.next()) {
                String table = row.getString(1);
                if (!COLUMNS.containsKey(table)) continue;
                throw new StartupException(
                        ("the table %s in %s is unlogged and would be lost in a crash:"
                                        + " run ALTER TABLE %s SET LOGGED")
                                .formatted(table, database, table));
            }
        }
    }

    /** The schema version; 0 if the tables do not exist. */
    public static int version(Statement statement) throws SQLException {
        if (columns(statement).get("ringfence_schema") == null) return 0;
        try (ResultSet row = statement.executeQuery("SELECT max(version) FROM ringfence_schema")) {
            row.next();
            return row.getInt(1);
        }
    }

    private static void checkColumns(Statement statement, Database database) throws SQLException {
        Map<String, List<String>> found = columns(statement);
        List<String> missing = new ArrayList<>();
        for (String table : COLUMNS.keySet()) {
            List<String> present = found.getOrDefault(table, List.of());
            for (String column : COLUMNS.get(table)) {
                if (!present.contains(column)) missing.add(table + "." + column);
            }
        }
        if (missing.isEmpty()) return;
        throw new StartupException(
                "the tables in "
                        + database
                        + " lack "
                        + String.join(", ", missing)
                        + ": they do not match akka-persistence-jdbc 5; give Ringfence a database,"
                        + " or a schema, of its own");
    }

    private static Map<String, List<String>> columns(Statement statement) throws SQLException {
        Map<String, List<String>> columns = new TreeMap<>();
        try (ResultSet row =
                statement.executeQuery(
                        "SELECT table_name, column_name FROM information_schema.columns WHERE"
                                + " table_schema = current_schema()")) {
            while (row.next()) {
                columns.computeIfAbsent(row.getString(1), table -> new ArrayList<>())
                        .add(row.getString(2));
            }
        }
        return columns;
    }

    /** The statements that upgrade the tables to a version from the one before. */
    public static List<String> script(int version) {
        String name = "schema-" + version + ".sql";
        try (InputStream script = Schema.class.getResourceAsStream(name)) {
            String commands =
                    new String(script.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("--"))
                            .collect(Collectors.joining("\n"));
            return Arrays.stream(commands.split(";"))
                    .filter(command -> !command.isBlank())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
