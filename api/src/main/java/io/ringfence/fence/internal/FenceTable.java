package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A PostgreSQL table with a row for each fence.
 *
 * @param table qualified once {@link #prepare} has found it
 * @param columns the definitions of the columns other than the name
 * @param first the values of these columns for a new fence
 */
public record FenceTable(
        DataSource database, String table, String columns, String first, SqlTimeouts timeouts) {
    /** "termfenc" as a number. Only one process at a time creates a table. */
    private static final long LOCK = 0x7465726d66656e63L;

    private static final int NAME_MAX = 255;

    /** A client that is paused between two statements must not keep its locks. */
    private static final String SETTINGS =
            "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL synchronous_commit = on;"
                    + " SET LOCAL idle_in_transaction_session_timeout = '10s'; ";

    /** Statements in one transaction. */
    public interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    /** Prepares the row of a fence, which names no owner. */
    public FenceTable prepare(String name) throws SQLException {
        return prepare(name, sql -> any -> SearchPath.Owner.UNKNOWN);
    }

    /** Creates the table and the row, if they do not exist. Returns the table that has the row. */
    public FenceTable prepare(String name, Work<SearchPath.Rows> rows) throws SQLException {
        if (name.isEmpty() || name.length() > NAME_MAX) {
            throw new IllegalArgumentException(
                    "a fence's name must be 1 to 255 characters long, but its length was "
                            + name.length());
        }
        return durably(
                sql -> {
                    SearchPath path = SearchPath.of(sql, table);
                    FenceTable found = at(path.locate(sql, name, rows.on(sql)));
                    if (!path.found().contains(found.table)) found.create(sql);
                    found.insert(sql, name);
                    return found;
                });
    }

    /** The same table, by its qualified name. */
    public FenceTable at(String qualified) {
        return new FenceTable(database, qualified, columns, first, timeouts);
    }

    private void create(Connection connection) throws SQLException {
        SearchPath.lockSchema(connection, LOCK);
        Sql.execute(
                connection,
                "CREATE TABLE IF NOT EXISTS %s (name VARCHAR(255) PRIMARY KEY, %s, %s)"
                        .formatted(table, columns, SearchPath.CREATOR));
    }

    private void insert(Connection connection, String name) throws SQLException {
        // ON CONFLICT alone would wait for a transaction that is updating the row.
        String insert =
                ("INSERT INTO %s SELECT ?, %s WHERE NOT EXISTS (SELECT FROM %s WHERE name = ?)"
                                + " ON CONFLICT DO NOTHING")
                        .formatted(table, first, table);
        Sql.update(connection, insert, name, name);
    }

    /** Runs statements that only read, and that set their own query timeout. */
    public <T> T reading(Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return timeouts.onNetwork(connection, work);
        }
    }

    /**
     * Runs a transaction with timeouts and a synchronous commit, whatever the connection's settings
     * are. The connection goes back to its pool with the settings that it had.
     */
    public <T> T durably(Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return timeouts.onNetwork(connection, sql -> inTransaction(sql, work));
        }
    }

    /**
     * Like {@link #durably}, in a transaction that another party has just begun, and will end. That
     * party sets the network timeout.
     */
    public <T> T within(Connection connection, Work<T> work) throws SQLException {
        Sql.execute(connection, SETTINGS + timeouts.settings());
        return work.on(connection);
    }

    private <T> T inTransaction(Connection connection, Work<T> work) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        try {
            T result = within(connection, work);
            connection.commit();
            connection.setAutoCommit(autoCommit);
            return result;
        } catch (Throwable e) {
            rollBack(connection, autoCommit, e);
            throw e;
        }
    }

    private static void rollBack(Connection connection, boolean autoCommit, Throwable cause) {
        try {
            connection.rollback();
            connection.setAutoCommit(autoCommit);
        } catch (SQLException | RuntimeException e) {
            cause.addSuppressed(e);
        }
    }
}
