package io.ringfence.internal.replica.table;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ringfence.entity.internal.Kind;
import io.ringfence.fence.internal.Sql;
import io.ringfence.internal.replica.table.HistoryRows.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads a table of states, in portions that fit one transaction. */
final class TableRows<S> {
    private static final String CHANGED_MILLIS =
            "coalesce(extract(epoch FROM changed_at) * 1000, 0)::bigint";

    /** As jsonb, 12.5 would equal 12.50. */
    private static final String DIFFERING =
            """
            SELECT key FROM unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[])
              AS n (key, state, revision, unreadable, at)
            WHERE (SELECT o.state::text = n.state::jsonb::text AND o.revision = n.revision::integer
                     AND o.unreadable IS NOT DISTINCT FROM n.unreadable
                   FROM %s o WHERE o.key = n.key) IS NOT TRUE
            """;

    /** Reads one key after the other, so that the database stops where the limit is reached. */
    private static final String READ =
            """
            WITH RECURSIVE given (keys) AS (SELECT ?::jsonb),
              known (i, bytes, state, revision, changed, aside) AS (
                SELECT 0, 0, NULL::text COLLATE "C", 0, 0::bigint, false
                UNION ALL
                SELECT i + 1, bytes + coalesce(octet_length(o.state), 0), o.*
                FROM known, LATERAL (SELECT (TABLE given) -> i ->> 0, (TABLE given) -> i ->> 1)
                    AS n (k, whole)
                  LEFT JOIN LATERAL (%s ORDER BY 4 DESC LIMIT 1) AS o ON true
                WHERE i < %s AND bytes < %s)
            SELECT state, revision, coalesce(changed, -1), aside FROM known WHERE i > 0 ORDER BY i
            """;

    /** Without states there is no limit to reach. The subquery keeps the lookups in the index. */
    private static final String READ_WITHOUT_STATES =
            """
            SELECT o.*, k FROM (SELECT unnest(?::text[]), false) AS n (k, whole),
              LATERAL (%s ORDER BY 4 DESC LIMIT 1) AS o
            """;

    private static final String READ_ROW =
            """
            SELECT CASE WHEN n.whole::boolean THEN t.state::text END AS state, t.revision, %s, false
            FROM %s t WHERE t.key = n.k
            """;

    private static final String READ_SET_ASIDE =
            """
            UNION ALL
            SELECT CASE WHEN n.whole::boolean THEN fields[2] END,
              fields[3]::integer, r.changed, true
            FROM %s r WHERE table_name = '%s' AND key = n.k AND id = 0
            """;

    /** For the rows of one transaction, and again for those that it reads. */
    private static final int CHARS = 4 << 20;

    private static final int CHARS_MIN = 256 << 10;

    /**
     * The last state that the table has got for a key.
     *
     * @param state without its JSON, unless that was requested
     * @param changedMillis as {@link Refill#doubts} takes it
     * @param setAside whether it is among the {@link RefusedRows}
     */
    record Known(State state, long changedMillis, boolean setAside) {
        static final Known ABSENT = new Known(State.NONE, -1, false);

        boolean exists() {
            return changedMillis >= 0;
        }
    }

    private final TableDefinition<S> table;
    private final HistoryRows history;
    private final int charsMax;

    TableRows(TableDefinition<S> table, Kind<S, ?, ?, ?> kind, int partitions) {
        this.table = table;
        this.history = new HistoryRows(table, kind);
        this.charsMax = Math.max(CHARS_MIN, CHARS / partitions);
    }

    TableDefinition<S> table() {
        return table;
    }

    /** The size of one partition's transaction. */
    int charsMax() {
        return charsMax;
    }

    HistoryRows history() {
        return history;
    }

    boolean hasHistory() {
        return table.history().isPresent();
    }

    /** The next keys of all partitions, as the column has them. */
    List<String> keysAfter(Connection sql, String after) throws SQLException {
        String query = "SELECT key FROM %s WHERE key > ? ORDER BY key LIMIT %s";
        return Sql.query(
                sql,
                row -> row.getString(1),
                query.formatted(table.states(), PartitionReader.PAGE_KEYS),
                after);
    }

    /** As {@link Refill#doubts} takes it. It also reads the table of an earlier build. */
    static long changedMillis(Connection sql, TableDefinition<?> table, String key)
            throws SQLException {
        String query = "SELECT %s FROM %s WHERE key = ?".formatted(CHANGED_MILLIS, table.states());
        return Sql.first(sql, row -> row.getLong(1), query, SqlText.key(key)).orElse(-1L);
    }

    /**
     * Reads the first of those keys, as many as fit the limit, and at least one.
     *
     * @param keys each with whether its JSON is needed
     * @param refusing whether some may be set aside
     */
    Map<String, Known> read(Connection sql, Map<String, Boolean> keys, boolean refusing)
            throws SQLException {
        if (keys.isEmpty()) return Map.of();
        String source = READ_ROW.formatted(CHANGED_MILLIS, table.states());
        if (refusing) source += READ_SET_ASIDE.formatted(RefusedRows.nameOf(table), table.name());
        Sql.Row<Known> reader =
                row ->
                        new Known(
                                new State(row.getString(1), row.getString(2)),
                                row.getLong(3),
                                row.getBoolean(4));
        Map<String, Known> known = new HashMap<>();
        if (!keys.containsValue(true)) {
            keys.keySet().forEach(key -> known.put(key, Known.ABSENT));
            Object columns = keys.keySet().stream().map(SqlText::key).toArray(String[]::new);
            Sql.Row<Map.Entry<String, Known>> keyed =
                    row -> Map.entry(SqlText.keyOf(row.getString(5)), reader.read(row));
            for (var each : Sql.query(sql, keyed, READ_WITHOUT_STATES.formatted(source), columns)) {
                known.put(each.getKey(), each.getValue());
            }
            return known;
        }
        ArrayNode given = JsonNodeFactory.instance.arrayNode();
        keys.forEach((key, whole) -> given.addArray().add(SqlText.key(key)).add(whole));
        String query = READ.formatted(source, keys.size(), charsMax);
        Iterator<String> order = keys.keySet().iterator();
        for (Known each : Sql.query(sql, reader, query, given.toString())) {
            known.put(order.next(), each);
        }
        return known;
    }

    /** The keys of those states that the table does not have as they are. */
    Set<String> differing(Connection sql, List<RowChange<S>> page) throws SQLException {
        if (page.isEmpty()) return Set.of();
        Sql.Row<String> reader = row -> SqlText.keyOf(row.getString(1));
        String query = DIFFERING.formatted(table.states());
        return new HashSet<>(Sql.query(sql, reader, query, StateWriter.columns(page)));
    }
}
