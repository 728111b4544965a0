package io.ringfence.fence;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.RowLock;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.TokenFence;
import io.ringfence.protocol.TokenFence.Adopted;
import io.ringfence.protocol.TokenFence.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A {@link TokenFence} for data in PostgreSQL that a lease protects. Call it in the transaction
 * that writes the data, so that the check and the write are atomic:
 *
 * <pre>{@code
 * connection.setAutoCommit(false);
 * if (fence.admit(connection, token) instanceof TokenFence.Fenced) {
 *     connection.rollback();                // the lease has a newer holder
 * } else {
 *     write(connection);
 *     connection.commit();
 * }
 * }</pre>
 *
 * <p>Any number of threads and processes may share a fence. Several transactions with the same
 * token write at the same time. One with a newer token waits for them, and then fences the older
 * token. After 5 s it ends the sessions of those that are still open, which rolls them back.
 *
 * <p>{@code admit} fails after two such waits, and on a connection that is silent for 35 s. It
 * leaves the timeouts of the connection as they were, so set your own for the write.
 *
 * <p>The table, {@code ringfence_token_fence}, is in the connections' default schema. A fence that
 * an earlier build has kept in a later schema of the search path stays there. Rows are never
 * deleted automatically.
 */
public final class TokenFenceTable {
    private static final String TABLE = "ringfence_token_fence";
    private static final String RAISE =
            "UPDATE %s SET epoch = ?, idx = ?" + " WHERE name = ? AND (epoch, idx) < (?, ?)";

    /** The share lock makes a newer token wait until this transaction has ended. */
    private static final String HIGHEST = "SELECT epoch, idx FROM %s WHERE name = ? FOR SHARE";

    private final FenceTable table;
    private final String name;

    private TokenFenceTable(FenceTable table, String name) {
        this.table = table;
        this.name = name;
    }

    /**
     * Opens the named fence, and creates the table if necessary. A new fence admits any token.
     *
     * @param database where the guarded data is
     * @param name 1 to 255 characters, such as the lease's name
     * @throws SQLException when the database is unavailable, or the user lacks permissions
     */
    public static TokenFenceTable open(DataSource database, String name) throws SQLException {
        String columns = "epoch BIGINT NOT NULL, idx BIGINT NOT NULL";
        FenceTable table = new FenceTable(database, TABLE, columns, "0, 0", SqlTimeouts.DEFAULT);
        return new TokenFenceTable(table.prepare(name), name);
    }

    /**
     * Checks a token. The verdict is valid until the transaction ends.
     *
     * @param connection in the transaction that writes what the lease guards
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws SQLException when the database is unavailable, or the fence's row is gone or stays
     *     locked; also when the transaction is {@code REPEATABLE READ} or stricter, and a newer
     *     token came meanwhile. The token is not admitted then
     */
    public Verdict admit(Connection connection, EntryId token) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "the check and the write must be in one transaction: call setAutoCommit(false)"
                            + " before, and commit() after the write");
        }
        return new RowLock(table, name, name, token.epoch().value(), token.index().value())
                .acquireAsGuest(connection, sql -> classify(sql, token));
    }

    private Verdict classify(Connection connection, EntryId token) throws SQLException {
        if (raise(connection, token)) return new Adopted(token);
        return new TokenFence(highest(connection)).classify(token);
    }

    private boolean raise(Connection connection, EntryId token) throws SQLException {
        long epoch = token.epoch().value();
        long index = token.index().value();
        return Sql.update(
                        connection,
                        RAISE.formatted(table.table()),
                        epoch,
                        index,
                        name,
                        epoch,
                        index)
                > 0;
    }

    private EntryId highest(Connection connection) throws SQLException {
        Sql.Row<EntryId> reader = row -> EntryId.of(row.getLong(1), row.getLong(2));
        String missing = "the token fence " + name + " is missing, so its token is unknown";
        return Sql.first(connection, reader, HIGHEST.formatted(table.table()), name)
                .orElseThrow(() -> new SQLException(missing));
    }
}
