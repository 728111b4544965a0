package io.ringfence.internal.table;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.Frames;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the history of a table. A row without a key marks a gap of one partition. Its metadata has
 * {@code partition}, {@code partitions} and {@code since}, which is absent where a history starts.
 */
final class HistoryRows {
    /** How many expired rows one transaction deletes. */
    static final int EXPIRED_MAX = 5_000;

    private static final String CREATE =
            """
            CREATE TABLE %s (
              id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, key text COLLATE "C",
              entry text NOT NULL, time timestamptz NOT NULL, command text, timer text,
              metadata jsonb NOT NULL, events jsonb, rejection text, before jsonb, after jsonb,
              gap boolean NOT NULL, before_revision integer, after_revision integer)
            """;

    private static final String ADD_REVISIONS =
            """
            ALTER TABLE %s ADD IF NOT EXISTS before_revision integer,
              ADD IF NOT EXISTS after_revision integer
            """;

    private static final String INSERT =
            """
            INSERT INTO %s
              (key, entry, time, command, timer, metadata, events, rejection, before, after, gap,
               before_revision, after_revision)
            SELECT key, entry, time::timestamptz, command, timer, metadata::jsonb, events::jsonb,
              rejection, before::jsonb, after::jsonb, gap::boolean,
              before_revision::integer, after_revision::integer
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[], ?::text[], ?::text[],
              ?::text[], ?::text[], ?::text[], ?::text[], ?::text[], ?::text[]) WITH ORDINALITY AS n
              (key, entry, time, command, timer, metadata, events, rejection, before, after, gap,
               before_revision, after_revision, i)
            ORDER BY i
            """;

    /** Rows are inserted nearly in the order of their times, so the time needs no index. */
    private static final String EXPIRE =
            """
            DELETE FROM %1$s WHERE id = ANY (ARRAY (SELECT id FROM %1$s ORDER BY id LIMIT %2$s))
              AND time < ?::timestamptz
            """;

    /**
     * A state before or after a decision.
     *
     * @param json null while the entity does not exist
     * @param revision null then, or if an earlier build has written the state
     */
    record State(String json, String revision) {
        static final State NONE = new State(null, null);
    }

    private final TableDefinition<?> table;
    private final Kind<?, ?, ?, ?> kind;

    HistoryRows(TableDefinition<?> table, Kind<?, ?, ?, ?> kind) {
        this.table = table;
        this.kind = kind;
    }

    boolean exists(Connection sql) throws SQLException {
        return Sql.exists(sql, table.decisions());
    }

    boolean isEmpty(Connection sql) throws SQLException {
        String query = "SELECT FROM " + table.decisions() + " LIMIT 1";
        return Sql.query(sql, row -> true, query).isEmpty();
    }

    void create(Connection sql) throws SQLException {
        Sql.update(sql, CREATE.formatted(table.decisions()));
        Sql.update(sql, "CREATE INDEX ON " + table.decisions() + " (key, id)");
    }

    /** False for a history that an earlier build has created, until a leader adds the columns. */
    static boolean hasRevisions(Connection sql, TableDefinition<?> table) throws SQLException {
        return Sql.hasColumn(sql, table.decisions(), "after_revision");
    }

    void addRevisions(Connection sql) throws SQLException {
        if (!hasRevisions(sql, table)) Sql.update(sql, ADD_REVISIONS.formatted(table.decisions()));
    }

    /** Takes rows that the methods below have made. */
    void insert(Connection sql, List<String[]> rows) throws SQLException {
        if (rows.isEmpty()) return;
        HistoryOrder.keep(sql, table.decisions());
        Sql.update(sql, INSERT.formatted(table.decisions()), Sql.columns(rows));
    }

    /**
     * @param gap whether earlier decisions of the entity may be missing, and {@code before} stale.
     *     So is {@code after} then, if the decision changed nothing
     */
    String[] decision(LoggedDecision decision, State before, State after, boolean gap) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        decision.metadata().forEach(metadata::put);
        return new String[] {
            SqlText.key(decision.key()),
            decision.entry().toString(),
            time(decision.stampMillis()),
            decision.command().orElse(null),
            decision.timer().map(SqlText::text).orElse(null),
            SqlText.json(metadata.toString()),
            decision.events().map(this::events).orElse(null),
            decision.rejection().map(SqlText::text).orElse(null),
            before.json(),
            after.json(),
            String.valueOf(gap),
            before.revision(),
            after.revision()
        };
    }

    private String events(List<byte[]> stored) {
        return stored.stream().map(this::event).collect(Collectors.joining(",", "[", "]"));
    }

    private String event(byte[] stored) {
        try {
            return SqlText.json(Frames.text(kind.eventWithAllFields(stored)));
        } catch (RuntimeException e) {
            // Another release wrote the event, so its own JSON says the most.
            return SqlText.json(Frames.text(stored));
        }
    }

    /** An entity that a refill has found changed, by decisions that the log no longer had. */
    String[] gap(TablePosition at, String key, State before, State after) {
        return gap(at, SqlText.key(key), "{}", before, after);
    }

    /**
     * A time in which any entity of the partition may have had decisions.
     *
     * @param sinceMillis 0 if the history starts at that position
     */
    String[] gap(TablePosition at, int partition, long sinceMillis) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        metadata.put("partition", partition).put("partitions", at.partitions());
        if (sinceMillis > 0) metadata.put("since", time(sinceMillis));
        return gap(at, null, metadata.toString(), State.NONE, State.NONE);
    }

    private static String[] gap(
            TablePosition at, String column, String metadata, State before, State after) {
        String entry = at.entry().toString();
        String time = time(at.progress().stampMillis());
        return new String[] {
            column,
            entry,
            time,
            null,
            null,
            metadata,
            null,
            null,
            before.json(),
            after.json(),
            "true",
            before.revision(),
            after.revision()
        };
    }

    /** Returns the number of deleted rows. */
    int expire(Connection sql, long nowMillis) throws SQLException {
        long oldestMillis = Math.max(0, nowMillis - table.history().orElseThrow().toMillis());
        return Sql.update(
                sql, EXPIRE.formatted(table.decisions(), EXPIRED_MAX), time(oldestMillis));
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
