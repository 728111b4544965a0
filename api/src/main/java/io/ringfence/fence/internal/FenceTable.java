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
public record FenceTable(DataSource database, String table, String columns, String first) {
    /** "termfenc" as a number. Only one process at a time creates a table. */
    private static final long LOCK = 0x7465726d66656e63L;

    private static final int NAME_MAX = 255;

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
        String insert =
                "INSERT INTO " + table + " VALUES (?, " + first + ") ON CONFLICT DO NOTHING";
        try (PreparedStatement row = connection.prepareStatement(insert)) {
            row.setString(1, name);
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

    /** Runs a transaction with a synchronous commit, whatever the connection's settings are. */
    public <T> T durably(Work<T> work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(false);
            T result = inTransaction(connection, work);
            connection.setAutoCommit(before);
            return result;
        }
    }

    private static <T> T inTransaction(Connection connection, Work<T> work) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            statement.execute("SET LOCAL synchronous_commit = on");
            T result = work.on(connection);
            connection.commit();
            return result;
        } catch (SQLException | RuntimeException | Error e) {
            rollBack(connection, e);
            throw e;
        }
    }

    private static void rollBack(Connection connection, Throwable cause) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
    }
}
