package io.ringfence.persistence.internal.journal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import slick.jdbc.JdbcDataSource;

/**
 * Caches a pooled connection and its prepared statements for one thread, because borrowing and
 * preparing cost as much as a small write. A connection that was idle is returned and borrowed
 * again, so that the pool checks its health and age.
 */
public final class KeptConnection implements AutoCloseable {
    /** HikariCP also skips validation for this long. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final JdbcDataSource pool;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private Connection connection;
    private long usedAt;

    public KeptConnection(JdbcDataSource pool) {
        this.pool = pool;
    }

    /** The statement may have been used before. All its parameters are set again. */
    PreparedStatement prepared(String sql) throws SQLException {
        long now = System.nanoTime();
        if (connection != null && now - usedAt > IDLE_NANOS) release();
        if (connection == null) connection = pool.createConnection();
        usedAt = now;
        PreparedStatement known = statements.get(sql);
        if (known != null) return known;
        PreparedStatement made = connection.prepareStatement(sql);
        statements.put(sql, made);
        return made;
    }

    /** Also call it after an error: the pool replaces a broken connection. */
    public void release() throws SQLException {
        if (connection == null) return;
        Connection borrowed = connection;
        connection = null;
        statements.clear();
        borrowed.close();
    }

    /** Also closes the pool. */
    @Override
    public void close() throws SQLException {
        try (pool) {
            release();
        }
    }
}
