package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.Database;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Removes deleted rows from the files of an embedded server, while it runs (ADR 0083). */
public final class ServerScrub {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** A session that waited within a statement would count as an older transaction. */
    private static final String TAKE_TURN =
            "SELECT pg_try_advisory_lock(hashtext('ringfence'), hashtext('scrub'))";

    private static final String DROP_SAMPLES =
            "DELETE FROM pg_statistic USING pg_attribute WHERE (starelid, staattnum) = (attrelid,"
                    + " attnum) AND attrelid = '%s'::regclass AND attname = '%s'";

    private static final String PAUSE = "SELECT pg_sleep(0.05)";

    private static final List<String> TABLES =
            List.of("event_journal", "snapshot", "ringfence_chunk", "pg_statistic");

    private static final String OLDER_TRANSACTIONS =
            "SELECT count(*) FROM pg_stat_activity WHERE pid <> pg_backend_pid()"
                    + " AND greatest(age(backend_xmin), age(backend_xid)) >= age('%s'::xid)";

    private static final String NEW_TRANSACTION = "SELECT pg_current_xact_id()::xid";
    private static final String LAST_SEGMENT =
            "SELECT max(name) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'";

    private static final int POLLS_MAX = 600;
    private static final int BRIEF_ATTEMPTS = 3;

    /** SQLSTATE {@code query_canceled}. */
    private static final String TIMED_OUT = "57014";

    private final Statement statement;

    private ServerScrub(Statement statement) {
        this.statement = statement;
    }

    /**
     * Blocks. Writes wait while their table is rewritten.
     *
     * @throws IllegalStateException if a statement fails
     */
    public static void run(Database database) {
        try (Connection connection = database.connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            new ServerScrub(statement).run();
        } catch (SQLException e) {
            throw new IllegalStateException("the database was not rewritten: " + e.getMessage(), e);
        }
    }

    private void run() throws SQLException {
        // Two scrubs would time out on each other's locks.
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!text(TAKE_TURN).equals("t")) {
            if (System.nanoTime() - endNanos > 0) {
                throw new SQLException("another purge is still rewriting it");
            }
            statement.execute(PAUSE);
        }
        for (PlannerStatistics.Payloads each : PlannerStatistics.JOURNAL) dropSamples(each);
        awaitOlderTransactions();
        for (String table : TABLES) rewrite(table);
        overwriteWal();
    }

    /** The analysis waits for one that is running, but keeps the samples of an empty table. */
    private void dropSamples(PlannerStatistics.Payloads of) throws SQLException {
        statement.execute("ANALYZE " + of.table() + " (" + of.column() + ")");
        statement.execute(DROP_SAMPLES.formatted(of.table(), of.column()));
    }

    /** A rewrite copies the deleted rows that any transaction can still see. */
    private void awaitOlderTransactions() throws SQLException {
        String older = OLDER_TRANSACTIONS.formatted(text(NEW_TRANSACTION));
        for (int polls = 0; !text(older).equals("0"); polls++) {
            if (polls == POLLS_MAX) {
                throw new SQLException("a transaction has been open for 30 s: end it");
            }
            statement.execute(PAUSE);
        }
    }

    /** A rewrite that takes longer than writes may wait makes the node's replicas restart. */
    private void rewrite(String table) throws SQLException {
        statement.execute(ServerSpace.BRIEFLY);
        boolean done = false;
        for (int i = 0; i < BRIEF_ATTEMPTS && !done; i++) done = rewritesInTime(table);
        statement.execute("RESET statement_timeout");
        if (!done) statement.execute("VACUUM FULL " + table);
    }

    private boolean rewritesInTime(String table) throws SQLException {
        try {
            statement.execute("VACUUM FULL " + table);
            return true;
        } catch (SQLException e) {
            if (TIMED_OUT.equals(e.getSQLState())) return false;
            throw e;
        }
    }

    /**
     * A checkpoint renames old segments for reuse, with their contents. Ending a segment fills the
     * rest of it with zeros, so this ends each one that exists.
     */
    private void overwriteWal() throws SQLException {
        endSegment();
        statement.execute("CHECKPOINT");
        String last = text(LAST_SEGMENT);
        String ended = "";
        while (ended.compareTo(last) < 0) ended = endSegment();
        statement.execute("CHECKPOINT");
    }

    /** Returns its name. An empty segment cannot be ended, so this commits a transaction first. */
    private String endSegment() throws SQLException {
        statement.execute(NEW_TRANSACTION);
        return text("SELECT pg_walfile_name(pg_switch_wal())");
    }

    private String text(String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
