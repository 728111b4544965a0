package io.ringfence.internal.replica.table;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.fence.internal.Sql;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EventId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the history of a table. A row without a key marks a gap of one partition. Its metadata has
 * {@code partition}, {@code partitions} and {@code since}, which is absent where a history starts.
 */
final class HistoryRows {
    /** The places of two columns in a row. */
    static final int KEY = 0;

    static final int TIME = 2;

    /** How many rows one transaction deletes, unless their stored bytes reach a limit first. */
    private static final int DELETED_MAX = 5_000;

    private static final int DELETED_BYTES_MAX = 32 << 20;

    private static final String CREATE =
            """
            CREATE TABLE %s (
              id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, key text COLLATE "C",
              entry text NOT NULL, time timestamptz NOT NULL, command text, timer text,
              metadata jsonb NOT NULL, events jsonb, rejection text, before jsonb, after jsonb,
              gap boolean NOT NULL, before_revision integer, after_revision integer,
              reply jsonb, sent jsonb)
            """;

    private static final String ADD_COLUMNS =
            """
            ALTER TABLE %s ADD IF NOT EXISTS before_revision integer,
              ADD IF NOT EXISTS after_revision integer, ADD IF NOT EXISTS reply jsonb,
              ADD IF NOT EXISTS sent jsonb
            """;

    /** A decision that wrote the state that the entity had keeps no copy of it either. */
    private static final String INSERT =
            """
            INSERT INTO %s
              (key, entry, time, command, timer, metadata, events, rejection, before, after, gap,
               before_revision, after_revision, reply, sent%s) OVERRIDING SYSTEM VALUE
            SELECT key, entry, time::timestamptz, command, timer, metadata::jsonb, events::jsonb,
              rejection, CASE WHEN same THEN NULL ELSE b END, CASE WHEN same THEN NULL ELSE a END,
              gap::boolean, before_revision::integer, after_revision::integer, reply::jsonb,
              sent::jsonb%s
            FROM unnest(%s) WITH ORDINALITY AS n
                (key, entry, time, command, timer, metadata, events, rejection, before, after, gap,
                 before_revision, after_revision, reply, sent%2$s, i),
              LATERAL (SELECT before::jsonb, after::jsonb OFFSET 0) AS parsed (b, a),
              LATERAL (SELECT CASE WHEN b = a AND before_revision = after_revision
                AND NOT gap::boolean THEN b::text = a::text END) AS compared (same)
            ORDER BY i
            """;

    /** A sequence that was moved back may have given the reserved id to another row. */
    private static final String RESERVED_ID =
            """
            , CASE WHEN EXISTS (SELECT FROM %1$s h WHERE h.id = n.id::bigint)
              THEN nextval(pg_get_serial_sequence(?, 'id')) ELSE n.id::bigint END
            """;

    private static final String RESERVE =
            "SELECT nextval(pg_get_serial_sequence(?, 'id')) FROM generate_series(1, %s) ORDER BY"
                    + " 1";

    private static final String LAST_DECISIONS =
            """
            SELECT entry FROM unnest(?::text[]) AS n (k), LATERAL (
              SELECT entry FROM %s WHERE key = n.k AND (NOT gap OR command IS NOT NULL
                OR timer IS NOT NULL) ORDER BY id DESC LIMIT 1) AS last
            """;

    /** Deletes some of the rows that a query finds. Their sizes are known without reading them. */
    private static final String DELETE =
            """
            DELETE FROM %1$s WHERE id = ANY (ARRAY (
              SELECT id FROM (
                SELECT id, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) - bytes AS earlier FROM (
                  SELECT id, time, coalesce(pg_column_size(before), 0)
                    + coalesce(pg_column_size(after), 0) + coalesce(pg_column_size(events), 0)
                    + coalesce(pg_column_size(sent), 0)
                  FROM %1$s %2$s LIMIT %3$s) AS first (id, time, bytes) %4$s) AS sums
              WHERE earlier < %5$s))
            """;

    /**
     * A state before or after a decision.
     *
     * @param json null while the entity does not exist, or if the decision did not change it
     * @param revision null while the entity does not exist, or if an earlier build has written the
     *     state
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
    static boolean hasAllColumns(Connection sql, TableDefinition<?> table) throws SQLException {
        return Sql.hasColumn(sql, table.decisions(), "after_revision")
                && Sql.hasColumn(sql, table.decisions(), "sent");
    }

    void addColumns(Connection sql) throws SQLException {
        if (!hasAllColumns(sql, table)) Sql.update(sql, ADD_COLUMNS.formatted(table.decisions()));
    }

    /**
     * The entry of the last decision that the history has of those decisions' entities.
     *
     * @param atMost later entries are those of another group
     */
    Optional<EntryId> lastEntry(Connection sql, List<LoggedDecision> decisions, EntryId atMost)
            throws SQLException {
        Object keys =
                decisions.stream().map(d -> SqlText.key(d.key())).distinct().toArray(String[]::new);
        String query = LAST_DECISIONS.formatted(table.decisions());
        return Sql.query(sql, row -> EventId.parse(row.getString(1) + ".0"), query, keys).stream()
                .flatMap(Optional::stream)
                .map(EventId::entry)
                .filter(entry -> entry.compareTo(atMost) <= 0)
                .max(Comparator.naturalOrder());
    }

    /** Takes rows that the methods below have made. */
    void insert(Connection sql, List<String[]> rows) throws SQLException {
        if (rows.isEmpty()) return;
        HistoryOrder.keep(sql, table.decisions());
        Object[] columns = Sql.columns(rows);
        Sql.update(sql, INSERT.formatted(table.decisions(), "", "", arrays(columns)), columns);
    }

    /** The ids for that many rows, which keep their places if they are inserted later. */
    List<String> reserve(Connection sql, int count) throws SQLException {
        if (count == 0) return List.of();
        HistoryOrder.keep(sql, table.decisions());
        return Sql.query(sql, row -> row.getString(1), RESERVE.formatted(count), table.decisions());
    }

    /** Takes rows that were set aside with reserved ids. */
    void insertLate(Connection sql, List<RefusedRows.Taken> late) throws SQLException {
        if (late.isEmpty()) return;
        List<String[]> rows = new ArrayList<>();
        for (RefusedRows.Taken each : late) {
            String[] row = Arrays.copyOf(each.fields(), each.fields().length + 1);
            row[row.length - 1] = String.valueOf(each.id());
            rows.add(row);
        }
        Object[] columns = Sql.columns(rows);
        String id = RESERVED_ID.formatted(table.decisions());
        Sql.update(
                sql,
                INSERT.formatted(table.decisions(), ", id", id, arrays(columns)),
                Stream.concat(Stream.of(table.decisions()), Stream.of(columns)).toArray());
    }

    private static String arrays(Object[] columns) {
        return String.join(", ", Collections.nCopies(columns.length, "?::text[]"));
    }

    static long chars(String[] row) {
        return Stream.of(row).mapToLong(field -> field == null ? 0 : field.length()).sum();
    }

    /**
     * @param gap whether earlier decisions of the entity may be missing, and {@code before} stale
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
            decision.outcome().rejection().map(SqlText::text).orElse(null),
            before.json(),
            after.json(),
            String.valueOf(gap),
            before.revision(),
            after.revision(),
            decision.outcome().replyJson().map(SqlText::json).orElse(null),
            sent(decision.outcome().messages())
        };
    }

    private static String sent(List<Addressed> messages) {
        if (messages.isEmpty()) return null;
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        for (Addressed each : messages) {
            json.addObject()
                    .put("entity", each.id())
                    .putRawValue("command", new RawValue(each.json()));
        }
        return SqlText.json(json.toString());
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

    /** An entity that a refill has found changed, by decisions that the history lacks. */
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
            after.revision(),
            null,
            null
        };
    }

    /** The time before which rows have expired. Without a history, all have. */
    long expiredMillis(long nowMillis) {
        return table.history()
                .map(retention -> Math.max(0, nowMillis - retention.toMillis()))
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Returns whether further rows may have expired. Rows are inserted nearly in the order of their
     * times, so the time needs no index.
     */
    boolean expire(Connection sql, long nowMillis) throws SQLException {
        String oldest = time(expiredMillis(nowMillis));
        Sql.update(sql, delete(table, "ORDER BY id", "WHERE time < ?::timestamptz"), oldest);
        // Rows that expire as fast as they arrive wait for the next check.
        String first = "SELECT time < ?::timestamptz - interval '1 s' FROM %s ORDER BY id LIMIT 1";
        return Sql.query(sql, row -> row.getBoolean(1), first.formatted(table.decisions()), oldest)
                .contains(true);
    }

    /** Deletes some rows of those keys, as a column has them, and returns how many. */
    static int erase(Connection sql, TableDefinition<?> table, String[] keys) throws SQLException {
        return Sql.update(sql, delete(table, "WHERE key = ANY (?::text[])", ""), (Object) keys);
    }

    private static String delete(TableDefinition<?> table, String first, String ofThese) {
        return DELETE.formatted(table.decisions(), first, DELETED_MAX, ofThese, DELETED_BYTES_MAX);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
