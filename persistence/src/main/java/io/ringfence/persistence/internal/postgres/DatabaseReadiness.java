package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.jdbc.Deadline;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until a starting node's database accepts writes. */
public final class DatabaseReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseReadiness.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);
    private static final int SERVER_VERSION_MIN = 120000;
    private static final String STATUS_QUERY =
            "SELECT current_setting('fsync'), current_setting('transaction_read_only'),"
                + " current_setting('server_version_num')::int, current_setting('server_version')";

    private DatabaseReadiness() {}

    /**
     * Returns when the database is reachable, writable and durable. Retries with backoff, and logs
     * one line per attempt. Call it before the actor system opens its journal, on a thread that may
     * block. Interruptible.
     *
     * @throws StartupException after the timeout, or immediately on a permanent error: a wrong
     *     password, a missing database, or a server that may lose acknowledged writes
     */
    public static void await(Database database, Duration limit) throws InterruptedException {
        Deadline deadline = Deadline.after(limit);
        Duration pause = PAUSE_MIN;
        while (true) {
            Optional<String> reason = notReadyReason(database);
            if (reason.isEmpty()) return;
            String waited = deadline.elapsed().toSeconds() + " s";
            if (deadline.passed()) {
                throw new StartupException(reason.get() + ", and has not been ready for " + waited);
            }
            LOG.warn("{}; waiting for the database for {}", reason.get(), waited);
            Thread.sleep(min(pause, deadline.left()).toMillis());
            pause = min(pause.multipliedBy(2), PAUSE_MAX);
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Why the database is not ready; empty if it is. */
    private static Optional<String> notReadyReason(Database database) throws InterruptedException {
        try (Connection connection = database.connect(QUERY_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(STATUS_QUERY)) {
            row.next();
            return notReadyReason(row, database);
        } catch (SQLException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("while connecting to " + database);
            }
            return Optional.of(notReadyReason(e, database));
        }
    }

    private static Optional<String> notReadyReason(ResultSet row, Database database)
            throws SQLException {
        if (row.getInt(3) < SERVER_VERSION_MIN) {
            throw new StartupException(
                    "PostgreSQL 12 or newer is needed, and "
                            + database
                            + " is "
                            + row.getString(4));
        }
        if (row.getString(1).equals("off")) {
            throw new StartupException(
                    "the database "
                            + database
                            + " may lose acknowledged writes: fsync is off, and must be on");
        }
        boolean readOnly = row.getString(2).equals("on");
        return readOnly
                ? Optional.of("the database " + database + " is read-only; it may be a standby")
                : Optional.empty();
    }

    private static String notReadyReason(SQLException e, Database database) {
        String what = "the database " + database + " cannot be used: " + firstLine(e);
        if (isTransient(Optional.ofNullable(e.getSQLState()).orElse(""))) return what;
        throw new StartupException(what, e);
    }

    /** SQLSTATE 08: connection error; 53: insufficient resources; 57P: shutdown or crash. */
    private static boolean isTransient(String sqlState) {
        return sqlState.isEmpty()
                || sqlState.startsWith("08")
                || sqlState.startsWith("53")
                || sqlState.startsWith("57P");
    }

    private static String firstLine(SQLException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
