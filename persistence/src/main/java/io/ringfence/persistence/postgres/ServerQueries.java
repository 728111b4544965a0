package io.ringfence.persistence.postgres;

import io.ringfence.persistence.StartupException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Administrative queries to an embedded PostgreSQL server. */
final class ServerQueries {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(30);
    private static final String MAINTENANCE = "postgres";
    private static final String IDENTITY =
            "SELECT current_setting('data_directory'), current_setting(?, true)";
    private static final String END_SESSIONS =
            "SELECT count(*) FILTER (WHERE NOT pg_terminate_backend(pid, 1000)) FROM"
                    + " pg_stat_activity WHERE backend_type = 'client backend' AND pid <>"
                    + " pg_backend_pid()";
    private static final String EXISTS =
            "SELECT 1 FROM pg_database WHERE datname = '" + PostgresDataDirectory.DATABASE + "'";
    static final String CREATE = "CREATE DATABASE " + PostgresDataDirectory.DATABASE;

    private ServerQueries() {}

    /**
     * Checks that a running server is the right one, and terminates an earlier process's sessions.
     *
     * @return false if the server has other settings, or a session cannot be terminated
     * @throws SQLException if the server does not respond, or another server has the port
     */
    static boolean claim(PostgresDataDirectory dataDirectory, int port, String fingerprint)
            throws SQLException {
        try (Connection connection =
                dataDirectory.database(port, MAINTENANCE).connect(QUERY_TIMEOUT)) {
            return runs(connection, dataDirectory.directory(), fingerprint)
                    && terminateSessions(connection);
        }
    }

    private static boolean runs(Connection connection, Path directory, String fingerprint)
            throws SQLException {
        try (PreparedStatement identity = connection.prepareStatement(IDENTITY)) {
            identity.setString(1, ServerSettings.FINGERPRINT);
            try (ResultSet row = identity.executeQuery()) {
                row.next();
                if (!row.getString(1).equals(directory.toString())) {
                    throw new SQLException("that is the server of " + row.getString(1));
                }
                return fingerprint.equals(row.getString(2));
            }
        }
    }

    private static boolean terminateSessions(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(END_SESSIONS)) {
            row.next();
            return row.getInt(1) == 0;
        }
    }

    /**
     * Creates the database if it is missing, as in a new cluster or after a crashed first start.
     */
    static void createDatabase(PostgresDataDirectory dataDirectory, int port) {
        try (Connection connection =
                        dataDirectory.database(port, MAINTENANCE).connect(CREATE_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(EXISTS)) {
            if (!found.next()) statement.execute(CREATE);
        } catch (SQLException e) {
            throw new StartupException(
                    "the database in "
                            + dataDirectory.directory()
                            + " cannot be made: "
                            + e.getMessage(),
                    e);
        }
    }
}
