package io.ringfence.internal.table;

import io.ringfence.entity.internal.EntityRange;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.WholeState;
import io.ringfence.outbox.internal.HandlerTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes batches to a table of states and to its history, and calls its handler. */
final class TableRows<S> {
    private static final String CREATE =
            """
            CREATE TABLE %s (
              key text COLLATE "C" PRIMARY KEY, state jsonb NOT NULL, changed_at timestamptz,
              unreadable text)
            """;

    private static final String PUT =
            """
            INSERT INTO %s (key, state, unreadable, changed_at)
            SELECT key, state::jsonb, unreadable, at::timestamptz
            FROM unnest(?, ?, ?, ?) AS n (key, state, unreadable, at)
            ON CONFLICT (key) DO UPDATE
            SET state = excluded.state, unreadable = excluded.unreadable,
              changed_at = excluded.changed_at
            """;

    /** The subqueries see the rows as they were before the statement. */
    private static final String FILL =
            """
            INSERT INTO %1$s AS t (key, state, unreadable)
            SELECT key, state::jsonb, unreadable FROM unnest(?, ?, ?) AS n (key, state, unreadable)
            WHERE (SELECT o.state = n.state::jsonb
                     AND o.unreadable IS NOT DISTINCT FROM n.unreadable
                   FROM %1$s o WHERE o.key = n.key) IS NOT TRUE
            ON CONFLICT (key) DO UPDATE
            SET state = excluded.state, unreadable = excluded.unreadable, changed_at = %2$s
            RETURNING t.key, %3$s
            """;

    /**
     * A state as the table has it.
     *
     * @param json null without a row
     * @param changedMillis as {@link Refill#doubts} takes it
     */
    private record Known(String json, long changedMillis) {
        static final Known ABSENT = new Known(null, -1);
    }

    /** A new state, or a deletion. */
    private record Change<S>(Optional<WholeState<S>> state, String json, long stampMillis) {}

    private final TableDefinition<S> table;
    private final Kind<S, ?, ?, ?> kind;
    private final HistoryRows history;

    TableRows(TableDefinition<S> table, Kind<S, ?, ?, ?> kind) {
        this.table = table;
        this.kind = kind;
        this.history = new HistoryRows(table, kind);
    }

    HistoryRows history() {
        return history;
    }

    boolean exist(Connection sql) throws SQLException {
        return Sql.exists(sql, table.name()) && (!hasHistory() || history.exists(sql));
    }

    /** Returns false if the table exists. */
    boolean createStates(Connection sql) throws SQLException {
        if (Sql.exists(sql, table.name())) return false;
        Sql.update(sql, CREATE.formatted(table.states()));
        return true;
    }

    /** Returns false if the table exists, or is not wanted. */
    boolean createHistory(Connection sql) throws SQLException {
        if (!hasHistory() || history.exists(sql)) return false;
        history.create(sql);
        return true;
    }

    private boolean hasHistory() {
        return table.history().isPresent();
    }

    /**
     * False also if only the history has rows, which the log would repeat. Fails for a table of the
     * application that has the same name.
     */
    boolean isEmpty(Connection sql) throws SQLException {
        String query = "SELECT key, state, changed_at, unreadable FROM %s LIMIT 1";
        try {
            return Sql.query(sql, row -> true, query.formatted(table.states())).isEmpty()
                    && (!hasHistory() || history.isEmpty(sql));
        } catch (SQLException e) {
            if (!"42703".equals(e.getSQLState())) throw e;
            throw new SQLException(
                    "the table %s exists, but is not a table of states: choose another name"
                            .formatted(table.name()),
                    e);
        }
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

    void write(Connection sql, Batch batch) throws SQLException {
        List<String[]> decisions = new ArrayList<>();
        Map<String, Change<S>> changes =
                hasHistory() ? explain(sql, batch, decisions) : lastChanges(batch.decisions());
        put(sql, changes);
        Refill refill = batch.from().refill();
        boolean marks = hasHistory() && refill != null && refill.findsChanges();
        delete(sql, batch.swept(), marks)
                .forEach(
                        (key, before) -> {
                            changes.put(key, deletion(0));
                            if (marks) decisions.add(history.gap(batch.to(), key, before, null));
                        });
        if (!batch.filled().isEmpty()) {
            Map<String, Change<S>> page = new LinkedHashMap<>();
            for (EntityRange.Item each : batch.filled()) {
                page.put(each.key(), change(each.key(), each.state(), 0));
            }
            Map<String, String> differing = fill(sql, page, refill.findsChanges(), marks);
            page.forEach(
                    (key, change) -> {
                        boolean differs = differing.containsKey(key);
                        if (differs || refill.rewrites()) changes.put(key, change);
                        if (differs && marks) {
                            String before = differing.get(key);
                            decisions.add(history.gap(batch.to(), key, before, change.json()));
                        }
                    });
        }
        history.insert(sql, decisions);
        handle(sql, changes);
    }

    /** Decodes only the last state of each entity. */
    private Map<String, Change<S>> lastChanges(List<LoggedDecision> decisions) {
        Map<String, LoggedDecision> last = new LinkedHashMap<>();
        for (LoggedDecision each : decisions) {
            if (each.state().isPresent()) last.put(each.key(), each);
        }
        Map<String, Change<S>> changes = new LinkedHashMap<>();
        last.forEach((key, each) -> changes.put(key, change(each)));
        return changes;
    }

    /** Adds a row of the history for each decision. The log has only the states after them. */
    private Map<String, Change<S>> explain(Connection sql, Batch batch, List<String[]> rows)
            throws SQLException {
        Map<String, Change<S>> changes = new LinkedHashMap<>();
        List<String> keys = batch.decisions().stream().map(LoggedDecision::key).distinct().toList();
        Map<String, Known> known = read(sql, table, keys);
        Refill refill = batch.from().refill();
        for (LoggedDecision each : batch.decisions()) {
            Known before = known.getOrDefault(each.key(), Known.ABSENT);
            boolean gap = refill != null && refill.doubts(each.key(), before.changedMillis());
            String after = before.json();
            if (each.state().isPresent()) {
                Change<S> change = change(each);
                changes.put(each.key(), change);
                after = change.json();
                known.put(each.key(), new Known(after, Long.MAX_VALUE));
            }
            rows.add(history.decision(each, before.json(), after, gap));
        }
        return changes;
    }

    private Change<S> change(LoggedDecision decision) {
        return change(decision.key(), decision.state().orElseThrow(), decision.stampMillis());
    }

    private Change<S> change(String key, byte[] stored, long stampMillis) {
        if (stored.length == 0) return deletion(stampMillis);
        WholeState<S> state = WholeState.of(kind, kind.name() + '/' + key, stored);
        return new Change<>(Optional.of(state), SqlText.json(state.json()), stampMillis);
    }

    private Change<S> deletion(long stampMillis) {
        return new Change<>(Optional.empty(), null, stampMillis);
    }

    /** As {@link Refill#doubts} takes it. */
    static long changedMillis(Connection sql, TableDefinition<?> table, String key)
            throws SQLException {
        return read(sql, table, List.of(key)).getOrDefault(key, Known.ABSENT).changedMillis();
    }

    private static Map<String, Known> read(
            Connection sql, TableDefinition<?> table, List<String> keys) throws SQLException {
        Map<String, Known> known = new HashMap<>();
        if (keys.isEmpty()) return known;
        String query =
                "SELECT key, state, coalesce(extract(epoch FROM changed_at) * 1000, 0)::bigint"
                        + " FROM %s WHERE key = ANY (?)";
        Sql.Row<Map.Entry<String, Known>> reader =
                row ->
                        Map.entry(
                                SqlText.keyOf(row.getString(1)),
                                new Known(row.getString(2), row.getLong(3)));
        for (var each : Sql.query(sql, reader, query.formatted(table.states()), column(keys))) {
            known.put(each.getKey(), each.getValue());
        }
        return known;
    }

    private void put(Connection sql, Map<String, Change<S>> changes) throws SQLException {
        List<String[]> rows = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        changes.forEach(
                (key, change) -> {
                    if (change.state().isEmpty()) {
                        deleted.add(key);
                        return;
                    }
                    String at = Instant.ofEpochMilli(change.stampMillis()).toString();
                    rows.add(new String[] {SqlText.key(key), change.json(), why(change), at});
                });
        if (!rows.isEmpty()) Sql.update(sql, PUT.formatted(table.states()), Sql.columns(rows));
        delete(sql, deleted, false);
    }

    private String why(Change<S> change) {
        return change.state().flatMap(WholeState::unreadable).map(SqlText::text).orElse(null);
    }

    /** Returns the keys of the deleted rows, with their states if those are wanted. */
    private Map<String, String> delete(Connection sql, List<String> keys, boolean withStates)
            throws SQLException {
        if (keys.isEmpty()) return Map.of();
        String command = "DELETE FROM %s WHERE key = ANY (?) RETURNING key, %s";
        return returned(
                sql,
                command.formatted(table.states(), withStates ? "state" : "NULL"),
                column(keys));
    }

    /**
     * Returns the keys of the rows that differed, with their former states if those are wanted.
     *
     * @param missed whether the entities may have changed at an unknown time
     */
    private Map<String, String> fill(
            Connection sql, Map<String, Change<S>> page, boolean missed, boolean withStates)
            throws SQLException {
        List<String[]> rows = new ArrayList<>();
        page.forEach(
                (key, change) ->
                        rows.add(new String[] {SqlText.key(key), change.json(), why(change)}));
        String former = "(SELECT state FROM " + table.states() + " o WHERE o.key = t.key)";
        String command =
                FILL.formatted(
                        table.states(),
                        missed ? "NULL" : "t.changed_at",
                        withStates ? former : "NULL");
        return returned(sql, command, Sql.columns(rows));
    }

    private static Map<String, String> returned(Connection sql, String command, Object... columns)
            throws SQLException {
        Map<String, String> states = new LinkedHashMap<>();
        Sql.Row<String[]> reader = row -> new String[] {row.getString(1), row.getString(2)};
        for (String[] row : Sql.query(sql, reader, command, columns)) {
            states.put(SqlText.keyOf(row[0]), row[1]);
        }
        return states;
    }

    private static Object column(Collection<String> keys) {
        return keys.stream().map(SqlText::key).toArray(String[]::new);
    }

    /** An unreadable state waits for its repair, or for a release that changes its row. */
    private void handle(Connection sql, Map<String, Change<S>> changes) throws SQLException {
        if (table.handler().isEmpty() || changes.isEmpty()) return;
        HandlerTransaction.run(
                sql,
                lent -> {
                    for (var each : changes.entrySet()) {
                        if (why(each.getValue()) != null) continue;
                        Optional<S> state = each.getValue().state().flatMap(WholeState::value);
                        table.handler().get().handle(lent, each.getKey(), state);
                    }
                });
    }
}
