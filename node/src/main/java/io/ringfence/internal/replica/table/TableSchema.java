package io.ringfence.internal.replica.table;

import io.ringfence.fence.internal.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Creates and extends a table of states and its history. */
record TableSchema(TableDefinition<?> table, HistoryRows history) {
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
        if (hasHistory()) history.addColumns(sql);
        return lacks;
    }

    /**
     * False also if only the history has rows, which the log would repeat. Fails for a table of the
     * application that has the same name.
     */
    boolean isEmpty(Connection sql) throws SQLException {
        String query = "SELECT key, state, changed_at, unreadable FROM %s";
        try {
            return !Sql.finds(sql, query.formatted(table.states()))
                    && (!hasHistory() || history.isEmpty(sql));
        } catch (SQLException e) {
            if (!"42703".equals(e.getSQLState())) throw e;
            throw new SQLException(
                    "the table %s exists, but is not a table of states: choose another name"
                            .formatted(table.name()),
                    e);
        }
    }

    private boolean hasHistory() {
        return table.history().isPresent();
    }
}
