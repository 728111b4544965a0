package io.ringfence.fence.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.UUID;

/**
 * Locks a row, and gets past a predecessor that does not release it. No timeout of PostgreSQL
 * before version 17 ends a client that stalls within a batch, so the successor ends that session.
 *
 * <p>Each transaction publishes its rank as four shared advisory locks, which block nothing and
 * which all users see in {@code pg_locks}. A session is ended if it has a lower rank, or if it
 * holds the row and has stalled within a statement, as an earlier build without a rank may.
 *
 * @param row the value of the column {@code name}
 * @param contenders names the transactions whose ranks are comparable
 * @param major the rank, which is higher for a successor; not negative
 * @param minor orders transactions with the same {@code major}; not negative
 */
public record RowLock(FenceTable table, String row, String contenders, long major, long minor) {
    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The first wait is for the predecessor, and the second for its rollback. */
    private static final int ATTEMPTS = 2;

    private static final String PUBLISH =
            """
            SELECT pg_try_advisory_xact_lock_shared((%s + n - 1)::int, part::bit(32)::int)
            FROM unnest(%s) WITH ORDINALITY AS parts(part, n)
            """;

    private static final String END_PREDECESSORS =
            """
            SELECT pg_terminate_backend(pid) FROM (
              SELECT pid FROM pg_locks
              WHERE locktype = 'advisory' AND objsubid = 2 AND classid::bigint - %s BETWEEN 0 AND 3
                AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
              GROUP BY pid HAVING count(*) = 4 AND array_agg(objid::bigint ORDER BY classid) < %s
              UNION
              SELECT pid FROM pg_stat_activity
              WHERE backend_xid = (SELECT xmax FROM %s WHERE name = ?)
                AND state = 'active' AND wait_event_type = 'Client'
                AND state_change < clock_timestamp() - interval '%s milliseconds'
            ) AS predecessors WHERE pid <> pg_backend_pid()
            """;

    /**
     * Runs the statements that lock the row, in a transaction that has the table's timeouts.
     *
     * @throws SQLException also if another session keeps the row locked
     */
    public <T> T acquire(Connection connection, FenceTable.Work<T> locking) throws SQLException {
        Sql.execute(connection, PUBLISH.formatted(key(), rank()));
        for (int attempt = 1; ; attempt++) {
            Savepoint before = connection.setSavepoint();
            try {
                T result = locking.on(connection);
                connection.releaseSavepoint(before);
                return result;
            } catch (SQLException e) {
                if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) throw e;
                if (attempt == ATTEMPTS) throw locked("look for it in pg_stat_activity", e);
                connection.rollback(before);
                connection.releaseSavepoint(before);
                endPredecessors(connection);
            }
        }
    }

    /** Like {@link #acquire}, in the application's transaction, which keeps its own timeouts. */
    public <T> T acquireAsGuest(Connection connection, FenceTable.Work<T> locking)
            throws SQLException {
        return table.timeouts().onNetwork(connection, sql -> withTimeouts(sql, locking));
    }

    private <T> T withTimeouts(Connection connection, FenceTable.Work<T> locking)
            throws SQLException {
        String own =
                "SELECT format('SET LOCAL statement_timeout = %L; SET LOCAL lock_timeout = %L',"
                        + " current_setting('statement_timeout'), current_setting('lock_timeout'))";
        String restore = Sql.one(connection, found -> found.getString(1), own);
        Sql.execute(connection, table.timeouts().settings());
        // After an exception the transaction has failed, and its rollback restores them.
        T result = acquire(connection, locking);
        Sql.execute(connection, restore);
        return result;
    }

    private void endPredecessors(Connection connection) throws SQLException {
        long stalledMillis = table.timeouts().lockMillis() / 2;
        String query = END_PREDECESSORS.formatted(key(), rank(), table.table(), stalledMillis);
        try {
            Sql.execute(connection, "SELECT pg_stat_clear_snapshot()");
            Sql.query(connection, ended -> true, query, row);
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) throw e;
            throw locked(
                    "this user may not end it. Use one database user on all nodes, or grant"
                            + " pg_signal_backend",
                    e);
        }
    }

    private SQLException locked(String remedy, SQLException cause) {
        return new SQLException(
                "another session keeps the row '%s' of %s locked: %s"
                        .formatted(row, table.table(), remedy),
                LOCK_NOT_AVAILABLE,
                cause);
    }

    /** The first of four consecutive keys. Tables of the same name in two schemas differ. */
    private String key() {
        int hash = UUID.nameUUIDFromBytes(contenders.getBytes(UTF_8)).hashCode() >>> 3;
        String name = table.table().replace("\\", "\\\\").replace("'", "''");
        return "((" + hash + " + E'" + name + "'::regclass::oid::bigint) % 536870912 * 4)";
    }

    private String rank() {
        long low = 0xFFFFFFFFL;
        return "ARRAY[%s, %s, %s, %s]::bigint[]"
                .formatted(major >>> 32, major & low, minor >>> 32, minor & low);
    }
}
