package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/**
 * A PostgreSQL table with a row for each fence, in the connections' default schema.
 *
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

    /** Creates the table and the fence's row, if they do not exist. */
    public void prepare(String name) throws SQLException {
        if (name.isEmpty() || name.length() > NAME_MAX) {
            throw new IllegalArgumentException(
                    "a fence's name must be 1 to 255 characters long, but its length was "
                            + name.length());
        }
        durably(connection -> prepare(connection, name));
    }

    private boolean prepare(Connection connection, String name) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!exists(statement)) {
                statement.execute("SELECT pg_advisory_xact_lock(" + LOCK + ")");
                statement.execute(
                        "CREATE TABLE IF NOT EXISTS "
                                + table
                                + " (name VARCHAR(255) PRIMARY KEY, "
                                + columns
                                + ")");
            }
        }
        // ON CONFLICT alone would wait for a transaction that is updating the row.
        String insert =
                ("INSERT INTO %s SELECT ?, %s WHERE NOT EXISTS (SELECT FROM %s WHERE name = ?)"
                                + " ON CONFLICT DO NOTHING")
                        .formatted(table, first, table);
        try (PreparedStatement row = connection.prepareStatement(insert)) {
            row.setString(1, name);
            row.setString(2, name);
            return row.executeUpdate() > 0;
        }
    }

    private boolean exists(Statement statement) throws SQLException {
        String query = "SELECT to_regclass('" + table + "') IS NOT NULL";
        try (ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getBoolean(1);
        }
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
        try (Statement statement = connection.createStatement()) {
            statement.execute(SETTINGS + timeouts.settings());
        }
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
