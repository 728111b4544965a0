package io.ringfence.outbox.internal;

import io.ringfence.fence.internal.FenceTable;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A framework's transactions, which its other users on the same thread take part in. */
public interface Transactions {
    /** Runs the work in a new transaction on that database. Commits unless the work throws. */
    <T> T run(DataSource database, FenceTable.Work<T> work) throws SQLException;
}
