package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** How long Ringfence waits for the application's database. All follow from one duration. */
public record SqlTimeouts(Duration statement) {
    /** Those of the fence tables. */
    public static final SqlTimeouts DEFAULT = new SqlTimeouts(Duration.ofSeconds(30));

    /** A fifth of the range of an int, so that the network timeout fits too. */
    private static final long MILLIS_MAX = Integer.MAX_VALUE / 5;

    long statementMillis() {
        return Math.min(statement.toMillis(), MILLIS_MAX);
    }

    long lockMillis() {
        return Math.max(1, statementMillis() / 6);
    }

    /** The statements that set the timeouts until the transaction ends. */
    String settings() {
        return "SET LOCAL statement_timeout = "
                + statementMillis()
                + "; SET LOCAL lock_timeout = "
                + lockMillis();
    }

    /** The server's timeout comes first, because it leaves the connection usable. */
    public OpenConnections.Use use(Connection connection) throws SQLException {
        return OpenConnections.use(connection, (int) (statementMillis() + lockMillis()));
    }

    /** Runs the work with a network timeout, and restores the connection's own afterwards. */
    public <T> T onNetwork(Connection connection, FenceTable.Work<T> work) throws SQLException {
        try (OpenConnections.Use use = use(connection)) {
            return work.on(use.connection());
        }
    }
}
