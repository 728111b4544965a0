package io.ringfence.fence;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.RowLock;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.TermFence.Adopted;
import io.ringfence.protocol.TermFence.Verdict;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * A {@link TermFence} that stores its term in a PostgreSQL row. A newer term is committed durably
 * before {@code admit} returns. Any number of threads and processes may share a fence, and its term
 * never decreases. For leases, use {@link TokenFenceTable}.
 *
 * <p>A statement fails after 30 s, and a silent connection after 35 s. A caller with a newer term
 * waits 5 s for one with an older term, and then ends its session. In a task of {@code
 * whileLeading}, the connection is aborted when the epoch ends.
 *
 * <p>The table, {@code ringfence_term_fence}, is in the connections' default schema. A fence that
 * an earlier build has kept in a later schema of the search path stays there. Rows are never
 * deleted automatically.
 */
public final class TermFenceTable {
    private static final String TABLE = "ringfence_term_fence";
    private static final String CURRENT = "SELECT term FROM %s WHERE name = ?";
    private static final String RAISE = "UPDATE %s SET term = ? WHERE name = ? AND term = ?";

    private final FenceTable table;
    private final String name;

    private TermFenceTable(FenceTable table, String name) {
        this.table = table;
        this.name = name;
    }

    /**
     * The fence with that name, at term 0 when it is new. Creates the table if necessary.
     *
     * @param database each call borrows one connection at a time
     * @param name 1 to 255 characters
     * @throws SQLException when the database is unavailable, or the user lacks permissions
     */
    public static TermFenceTable open(DataSource database, String name) throws SQLException {
        String column = "term BIGINT NOT NULL CHECK (term >= 0)";
        FenceTable table = new FenceTable(database, TABLE, column, "0", SqlTimeouts.DEFAULT);
        return new TermFenceTable(table.prepare(name), name);
    }

    /**
     * Checks a term. An {@code Adopted} term is durable when this returns. Waits for the database:
     * one statement for a term that is not newer, and one more transaction for a newer one.
     *
     * @throws SQLException when the database is unavailable, or the fence's row is gone. The term
     *     is not admitted then, though the row may already have it
     */
    public Verdict admit(Boundary boundary, Term term) throws SQLException {
        while (true) {
            TermFence fence = new TermFence(current());
            Verdict verdict = fence.classify(boundary, term);
            if (!(verdict instanceof Adopted adopted)) return verdict;
            if (raise(fence.current(), fence.adopt(adopted.newer()).current())) return verdict;
            // Another caller raised the term meanwhile. The loop ends, because terms only grow.
        }
    }

    /** The highest term admitted so far by any process. */
    public Term current() throws SQLException {
        return table.reading(this::current);
    }

    private Term current(Connection connection) throws SQLException {
        try (PreparedStatement current =
                connection.prepareStatement(CURRENT.formatted(table.table()))) {
            current.setQueryTimeout((int) table.timeouts().statement().toSeconds());
            current.setString(1, name);
            try (ResultSet row = current.executeQuery()) {
                if (row.next()) return Term.of(row.getLong(1));
            }
        }
        throw new SQLException("the term fence " + name + " is missing, so its term is unknown");
    }

    private boolean raise(Term from, Term to) throws SQLException {
        RowLock lock = new RowLock(table, name, name, to.value(), 0);
        return table.durably(connection -> lock.acquire(connection, sql -> raise(sql, from, to)));
    }

    private boolean raise(Connection connection, Term from, Term to) throws SQLException {
        return Sql.update(
                        connection, RAISE.formatted(table.table()), to.value(), name, from.value())
                > 0;
    }
}
