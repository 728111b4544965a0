package io.ringfence.internal.replica.table;

import io.ringfence.fence.internal.Sql;
import io.ringfence.outbox.internal.HandlerTransaction;
import io.ringfence.outbox.internal.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes a table of states, and calls its handler. */
record StateWriter<S>(TableDefinition<S> table) {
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

    /** Statements in the current transaction. */
    interface Statements {
        void run() throws SQLException;
    }

    /**
     * Deletes first, because another key may have taken over a unique value.
     *
     * @param decisions writes the history, which the handler may read
     */
    void write(Connection sql, List<RowChange<S>> changes, Statements decisions)
            throws SQLException {
        delete(sql, changes.stream().filter(RowChange::deletes).toList());
        List<RowChange<S>> states =
                changes.stream().filter(each -> each.differs() && !each.deletes()).toList();
        if (!states.isEmpty()) Sql.update(sql, PUT.formatted(table.states()), columns(states));
        decisions.run();
        handle(sql, changes);
    }

    /** A foreign key needs the handler's rows gone first. It gets the deletions again later. */
    private void delete(Connection sql, List<RowChange<S>> deletions) throws SQLException {
        if (deletions.isEmpty()) return;
        String references = "SELECT FROM pg_constraint WHERE confrelid = ?::regclass";
        if (table.handler().isPresent() && Sql.finds(sql, references, table.states())) {
            handle(sql, deletions);
            table.transactions().ifPresent(Transactions::flush);
        }
        Object keys = deletions.stream().map(c -> SqlText.key(c.key())).toArray(String[]::new);
        Sql.update(sql, "DELETE FROM " + table.states() + " WHERE key = ANY (?::text[])", keys);
    }

    /** The parameters of a statement that takes the states as five arrays. */
    static <S> Object[] columns(List<RowChange<S>> changes) {
        List<String[]> rows = new ArrayList<>();
        for (RowChange<S> each : changes) {
            long millis = each.changedMillis();
            rows.add(
                    new String[] {
                        SqlText.key(each.key()),
                        each.state().json(),
                        each.state().revision(),
                        each.unreadable(),
                        millis == 0 ? null : Instant.ofEpochMilli(millis).toString()
                    });
        }
        return Sql.columns(rows);
    }

    /** An unreadable state waits for its repair, or for a release that changes its row. */
    private void handle(Connection sql, List<RowChange<S>> changes) throws SQLException {
        if (table.handler().isEmpty() || changes.isEmpty()) return;
        HandlerTransaction.run(
                sql,
                lent -> {
                    for (RowChange<S> each : changes) {
                        if (each.unreadable() != null) continue;
                        Optional<S> state = each.row().flatMap(RowFormat.Row::value);
                        table.handler().get().handle(lent, SqlText.key(each.key()), state);
                    }
                });
    }
}
