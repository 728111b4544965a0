package io.ringfence.outbox.internal;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.SqlTimeouts;
import java.sql.SQLException;

/** A framework's transactions, which its other users on the same thread take part in. */
public interface Transactions {
    /**
     * Runs the work in a new transaction, and commits unless the work throws. The network timeout
     * lasts until the transaction has ended.
     */
    <T> T run(SqlTimeouts timeouts, FenceTable.Work<T> work) throws SQLException;

    /** Sends the writes that the framework holds back. Called by the work of {@link #run}. */
    default void flush() {}
}
