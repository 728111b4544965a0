package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The connections that Ringfence uses on one thread, so that another thread can abort them. An
 * interrupt does not end a wait on a socket. Thread-safe.
 */
public final class OpenConnections {
    private static final ThreadLocal<OpenConnections> OF_THREAD =
            ThreadLocal.withInitial(OpenConnections::new);

    private final List<Connection> open = new ArrayList<>();
    private boolean aborted;

    /** From now on this instance tracks the connections of the calling thread. */
    public void trackThisThread() {
        OF_THREAD.set(this);
    }

    /** Runs the work, during which {@link #abort} aborts the connection. */
    static <T> T using(Connection connection, FenceTable.Work<T> work) throws SQLException {
        OpenConnections own = OF_THREAD.get();
        own.add(connection);
        try {
            return work.on(connection);
        } finally {
            own.remove(connection);
        }
    }

    private synchronized void add(Connection connection) throws SQLException {
        if (aborted) throw new SQLException("the epoch has ended, or the call was abandoned");
        open.add(connection);
    }

    /**
     * Waits for an abort in progress, so that a pool never gets a connection that is aborted late.
     */
    private synchronized void remove(Connection connection) {
        open.remove(connection);
    }

    /**
     * Closes the sockets of the open connections, and rejects later ones. May block.
     *
     * @throws IllegalStateException if the driver cannot abort a connection
     */
    public synchronized void abort() {
        aborted = true;
        try {
            for (Connection each : open) each.abort(Runnable::run);
        } catch (SQLException e) {
            throw new IllegalStateException("the connection could not be aborted", e);
        }
    }
}
