package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Administrative queries to an embedded PostgreSQL server. */
final class ServerQueries {
    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(30);
    private static final String MAINTENANCE = "postgres";
    private static final String EXISTS =
            "SELECT 1 FROM pg_database WHERE datname = '" + PostgresDataDirectory.DATABASE + "'";
    static final String CREATE = "CREATE DATABASE " + PostgresDataDirectory.DATABASE;

    private ServerQueries() {}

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
