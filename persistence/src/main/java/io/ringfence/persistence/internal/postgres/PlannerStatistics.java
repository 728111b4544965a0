package io.ringfence.persistence.internal.postgres;

import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes the samples of deleted rows out of {@code pg_stats}, with the privileges of a table's owner
 * (ADR 0083). All methods block.
 */
public final class PlannerStatistics {
    /** A table, and its column that has users' data. */
    record Payloads(String table, String column) {}

    static final List<Payloads> JOURNAL =
            List.of(
                    new Payloads("event_journal", "event_payload"),
                    new Payloads("snapshot", "snapshot_payload"),
                    new Payloads("ringfence_chunk", "payload"));

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * The columns with samples that {@code ANALYZE} has left: it skips a table or a partial index
     * without rows, a column without a statistics target, and another role's table. Setting a
     * column's own type drops its statistics, but also resets its storage and its compression.
     */
    private static final String SKIPPED =
            """
            SELECT relname, pg_has_role(relowner, 'USAGE'), relkind = 'r' AND reltuples <= 0,
              format(
                'ALTER %1$I TYPE %2$s %3$s, ALTER %1$I SET STORAGE %4$s', a.attname,
                format_type(atttypid, atttypmod),
                (SELECT format('COLLATE %s.%I', collnamespace::regnamespace, collname)
                 FROM pg_collation WHERE oid = attcollation),
                CASE attstorage WHEN 'p' THEN 'PLAIN' WHEN 'e' THEN 'EXTERNAL'
                  WHEN 'm' THEN 'MAIN' ELSE 'EXTENDED' END)
              || CASE to_jsonb(a) ->> 'attcompression'
                WHEN 'p' THEN format(', ALTER %I SET COMPRESSION pglz', a.attname)
                WHEN 'l' THEN format(', ALTER %I SET COMPRESSION lz4', a.attname) ELSE '' END
            FROM (SELECT ?::regclass::oid, ?::text) AS given (relation, only_column)
              JOIN pg_class c ON c.oid = relation
                OR c.oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = relation)
              JOIN pg_namespace n ON n.oid = relnamespace
              JOIN pg_attribute a ON attrelid = c.oid
              JOIN pg_stats s ON (schemaname, tablename, s.attname) = (nspname, relname, a.attname)
            WHERE (reltuples <= 0 OR attstattarget = 0 OR NOT pg_has_role(relowner, 'USAGE'))
              AND only_column IN ('', a.attname) AND (relkind <> 'r' OR attlen = -1)
            """;

    /** SQLSTATE of an {@code ALTER} of a column that a view, a trigger or a policy uses. */
    private static final String IN_USE = "0A000";

    private record Skipped(String relation, boolean owned, boolean inEmptyTable, String reset) {}

    private PlannerStatistics() {}

    /**
     * Resamples the payloads of the journal's tables. Returns a sentence for each that keeps some.
     *
     * @throws IllegalStateException if a statement fails
     */
    public static List<String> resampleJournal(Database database) {
        List<String> kept = new ArrayList<>();
        try (Connection sql = database.connect(TIMEOUT)) {
            sql.setAutoCommit(false);
            for (Payloads each : JOURNAL) {
                resample(sql, each.table(), each.column()).ifPresent(kept::add);
                sql.commit();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("the statistics stay: " + e.getMessage(), e);
        }
        return kept;
    }

    /**
     * Runs in a transaction that the caller ends at once. Only the readers of an empty table wait,
     * for less than a second.
     *
     * @param table quoted for a statement
     * @param column empty for all
     * @return a sentence if samples stay
     * @throws SQLException also if the table is busy
     */
    public static Optional<String> resample(Connection sql, String table, String column)
            throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute("ANALYZE " + table + (column.isEmpty() ? "" : " (" + column + ")"));
            reset(statement, table, skipped(sql, table, column));
        }
        return skipped(sql, table, column).stream().findFirst().map(PlannerStatistics::remedy);
    }

    private static String remedy(Skipped left) {
        return "pg_stats keeps samples of "
                + left.relation()
                + (left.owned()
                        ? ", which ANALYZE skips. Run the script under \"Erasure\" in the manual"
                        : ", which only its owner may replace. Make the nodes' role the owner");
    }

    private static List<Skipped> skipped(Connection sql, String table, String column)
            throws SQLException {
        Sql.Row<Skipped> reader =
                row ->
                        new Skipped(
                                row.getString(1),
                                row.getBoolean(2),
                                row.getBoolean(3),
                                row.getString(4));
        return Sql.query(sql, reader, SKIPPED, table, column);
    }

    /** Rewrites nothing, and creates the indexes on expressions of those columns again. */
    private static void reset(Statement statement, String table, List<Skipped> skipped)
            throws SQLException {
        List<String> resets =
                skipped.stream()
                        .filter(each -> each.owned() && each.inEmptyTable())
                        .map(Skipped::reset)
                        .toList();
        if (resets.isEmpty()) return;
        Savepoint before = statement.getConnection().setSavepoint();
        statement.execute("SET LOCAL statement_timeout = 800");
        try {
            statement.execute("ALTER TABLE " + table + " " + String.join(", ", resets));
        } catch (SQLException e) {
            if (!IN_USE.equals(e.getSQLState())) throw e;
            statement.getConnection().rollback(before);
        }
    }
}
