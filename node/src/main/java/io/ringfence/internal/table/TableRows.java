package io.ringfence.internal.table;

import io.ringfence.entity.internal.EntityRange;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.table.HistoryRows.State;
import io.ringfence.outbox.internal.HandlerTransaction;
import java.sql.Connection;
import java.sql.ResultSet;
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
              unreadable text, revision integer)
            """;

    /** PostgreSQL keeps the default for the existing rows, without writing them. */
    private static final String ADD_REVISION =
            """
            ALTER TABLE %1$s ADD IF NOT EXISTS revision integer DEFAULT %2$s;
            ALTER TABLE %1$s ALTER revision DROP DEFAULT
            """;

    private static final String CHANGED_MILLIS =
            "coalesce(extract(epoch FROM changed_at) * 1000, 0)::bigint";

    private static final String PUT =
            """
            INSERT INTO %s (key, state, revision, unreadable, changed_at)
            SELECT key, state::jsonb, revision::integer, unreadable, at::timestamptz
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[])
              AS n (key, state, revision, unreadable, at)
            ON CONFLICT (key) DO UPDATE
            SET state = excluded.state, unreadable = excluded.unreadable,
              revision = excluded.revision, changed_at = excluded.changed_at
            """;

    /**
     * The subqueries see the rows as they were before the statement. As jsonb, 12.5 would equal
     * 12.50.
     */
    private static final String FILL =
            """
            INSERT INTO %1$s AS t (key, state, revision, unreadable)
            SELECT key, state::jsonb, revision::integer, unreadable
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[])
              AS n (key, state, revision, unreadable)
            WHERE (SELECT o.state::text = n.state::jsonb::text AND o.revision = n.revision::integer
                     AND o.unreadable IS NOT DISTINCT FROM n.unreadable
                   FROM %1$s o WHERE o.key = n.key) IS NOT TRUE
            ON CONFLICT (key) DO UPDATE
            SET state = excluded.state, unreadable = excluded.unreadable,
              revision = excluded.revision, changed_at = %2$s
            RETURNING t.key, %3$s
            """;

    /**
     * A state as the table has it.
     *
     * @param changedMillis as {@link Refill#doubts} takes it
     */
    private record Known(State state, long changedMillis) {
        static final Known ABSENT = new Known(State.NONE, -1);
    }

    /** A new state, or a deletion. */
    private record Change<S>(Optional<RowFormat.Row<S>> row, long stampMillis) {
        State state() {
            return row.map(r -> new State(r.json(), String.valueOf(r.revision())))
                    .orElse(State.NONE);
        }

        String unreadable() {
            return row.flatMap(RowFormat.Row::unreadable).orElse(null);
        }
    }

    private final TableDefinition<S> table;
    private final HistoryRows history;

    TableRows(TableDefinition<S> table, Kind<S, ?, ?, ?> kind) {
        this.table = table;
        this.history = new HistoryRows(table, kind);
    }

    HistoryRows history() {
        return history;
    }

    boolean exist(Connection sql) throws SQLException {
        return Sql.exists(sql, table.states()) && (!hasHistory() || history.exists(sql));
    }

    /** Returns false if the table exists. */
    boolean createStates(Connection sql) throws SQLException {
        if (Sql.exists(sql, table.states())) return false;
        Sql.update(sql, CREATE.formatted(table.states()));
        return true;
    }

    /** Returns false if the table exists, or is not wanted. */
    boolean createHistory(Connection sql) throws SQLException {
        if (!hasHistory() || history.exists(sql)) return false;
        history.create(sql);
        return true;
    }

    /**
     * Adds the columns that the tables of an earlier build lack. Returns false if the table of
     * states had its column.
     *
     * @param revision of the existing rows
     */
    boolean addRevisions(Connection sql, Optional<Integer> revision) throws SQLException {
        boolean lacks = !Sql.hasColumn(sql, table.states(), "revision");
        if (lacks) {
            String existing = revision.map(String::valueOf).orElse("NULL");
            Sql.update(sql, ADD_REVISION.formatted(table.states(), existing));
        }
        if (hasHistory()) history.addRevisions(sql);
        return lacks;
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

    void write(Connection sql, Batch batch, RowFormat<S> format) throws SQLException {
        List<String[]> decisions = new ArrayList<>();
        Map<String, Change<S>> changes =
                hasHistory()
                        ? explain(sql, batch, format, decisions)
                        : lastChanges(batch.decisions(), format);
        put(sql, changes);
        Refill refill = batch.from().refill();
        boolean marks = hasHistory() && refill != null && refill.findsChanges();
        delete(sql, batch.swept(), marks)
                .forEach(
                        (key, before) -> {
                            changes.put(key, deletion(0));
                            if (marks) {
                                decisions.add(history.gap(batch.to(), key, before, State.NONE));
                            }
                        });
        if (!batch.filled().isEmpty()) {
            Map<String, Change<S>> page = new LinkedHashMap<>();
            for (EntityRange.Item each : batch.filled()) {
                page.put(each.key(), change(format, each.key(), each.state(), 0));
            }
            Map<String, State> differing = fill(sql, page, refill.findsChanges(), marks);
            page.forEach(
                    (key, change) -> {
                        boolean differs = differing.containsKey(key);
                        if (differs || refill.rewrites()) changes.put(key, change);
                        if (differs && marks) {
                            State before = differing.get(key);
                            decisions.add(history.gap(batch.to(), key, before, change.state()));
                        }
                    });
        }
        history.insert(sql, decisions);
        handle(sql, changes);
    }

    /** Decodes only the last state of each entity. */
    private Map<String, Change<S>> lastChanges(
            List<LoggedDecision> decisions, RowFormat<S> format) {
        Map<String, LoggedDecision> last = new LinkedHashMap<>();
        for (LoggedDecision each : decisions) {
            if (each.state().isPresent()) last.put(each.key(), each);
        }
        Map<String, Change<S>> changes = new LinkedHashMap<>();
        last.forEach((key, each) -> changes.put(key, change(format, each)));
        return changes;
    }

    /** Adds a row of the history for each decision. The log has only the states after them. */
    private Map<String, Change<S>> explain(
            Connection sql, Batch batch, RowFormat<S> format, List<String[]> rows)
            throws SQLException {
        Map<String, Change<S>> changes = new LinkedHashMap<>();
        List<String> keys = batch.decisions().stream().map(LoggedDecision::key).distinct().toList();
        Map<String, Known> known = read(sql, keys);
        Refill refill = batch.from().refill();
        for (LoggedDecision each : batch.decisions()) {
            Known before = known.getOrDefault(each.key(), Known.ABSENT);
            boolean gap = refill != null && refill.doubts(each.key(), before.changedMillis());
            State after = before.state();
            if (each.state().isPresent()) {
                Change<S> change = change(format, each);
                changes.put(each.key(), change);
                after = change.state();
                known.put(each.key(), new Known(after, Long.MAX_VALUE));
            }
            rows.add(history.decision(each, before.state(), after, gap));
        }
        return changes;
    }

    private Change<S> change(RowFormat<S> format, LoggedDecision decision) {
        return change(
                format, decision.key(), decision.state().orElseThrow(), decision.stampMillis());
    }

    private Change<S> change(RowFormat<S> format, String key, byte[] stored, long stampMillis) {
        if (stored.length == 0) return deletion(stampMillis);
        return new Change<>(Optional.of(format.row(key, stored)), stampMillis);
    }

    private Change<S> deletion(long stampMillis) {
        return new Change<>(Optional.empty(), stampMillis);
    }

    /** As {@link Refill#doubts} takes it. It also reads the table of an earlier build. */
    static long changedMillis(Connection sql, TableDefinition<?> table, String key)
            throws SQLException {
        String query = "SELECT %s FROM %s WHERE key = ?".formatted(CHANGED_MILLIS, table.states());
        return Sql.query(sql, row -> row.getLong(1), query, SqlText.key(key)).stream()
                .findAny()
                .orElse(Known.ABSENT.changedMillis());
    }

    private Map<String, Known> read(Connection sql, List<String> keys) throws SQLException {
        Map<String, Known> known = new HashMap<>();
        if (keys.isEmpty()) return known;
        String query =
                "SELECT key, state, revision, "
                        + CHANGED_MILLIS
                        + " FROM %s WHERE key = ANY (?::text[])";
        Sql.Row<Map.Entry<String, Known>> reader =
                row ->
                        Map.entry(
                                SqlText.keyOf(row.getString(1)),
                                new Known(state(row), row.getLong(4)));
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
                    if (change.row().isEmpty()) {
                        deleted.add(key);
                        return;
                    }
                    String at = Instant.ofEpochMilli(change.stampMillis()).toString();
                    State state = change.state();
                    rows.add(
                            new String[] {
                                SqlText.key(key),
                                state.json(),
                                state.revision(),
                                change.unreadable(),
                                at
                            });
                });
        if (!rows.isEmpty()) Sql.update(sql, PUT.formatted(table.states()), Sql.columns(rows));
        delete(sql, deleted, false);
    }

    /** Returns the keys of the deleted rows, with their states if those are wanted. */
    private Map<String, State> delete(Connection sql, List<String> keys, boolean withStates)
            throws SQLException {
        if (keys.isEmpty()) return Map.of();
        String command = "DELETE FROM %s WHERE key = ANY (?::text[]) RETURNING key, %s";
        return returned(
                sql,
                command.formatted(table.states(), withStates ? "state, revision" : "NULL, NULL"),
                column(keys));
    }

    /**
     * Returns the keys of the rows that differed, with their former states if those are wanted.
     *
     * @param missed whether the entities may have changed at an unknown time
     */
    private Map<String, State> fill(
            Connection sql, Map<String, Change<S>> page, boolean missed, boolean withStates)
            throws SQLException {
        List<String[]> rows = new ArrayList<>();
        page.forEach(
                (key, change) -> {
                    State state = change.state();
                    rows.add(
                            new String[] {
                                SqlText.key(key),
                                state.json(),
                                state.revision(),
                                change.unreadable()
                            });
                });
        String row = " FROM " + table.states() + " o WHERE o.key = t.key)";
        String former = "(SELECT state" + row + ", (SELECT revision" + row;
        String command =
                FILL.formatted(
                        table.states(),
                        missed ? "NULL" : "t.changed_at",
                        withStates ? former : "NULL, NULL");
        return returned(sql, command, Sql.columns(rows));
    }

    private static Map<String, State> returned(Connection sql, String command, Object... columns)
            throws SQLException {
        Map<String, State> states = new LinkedHashMap<>();
        Sql.Row<Map.Entry<String, State>> reader = row -> Map.entry(row.getString(1), state(row));
        for (var each : Sql.query(sql, reader, command, columns)) {
            states.put(SqlText.keyOf(each.getKey()), each.getValue());
        }
        return states;
    }

    /** From the two columns after the key. */
    private static State state(ResultSet row) throws SQLException {
        return new State(row.getString(2), row.getString(3));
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
                        if (each.getValue().unreadable() != null) continue;
                        Optional<S> state = each.getValue().row().flatMap(RowFormat.Row::value);
                        table.handler().get().handle(lent, each.getKey(), state);
                    }
                });
    }
}
