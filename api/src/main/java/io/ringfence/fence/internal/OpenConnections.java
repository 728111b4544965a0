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

    private final List<Use> open = new ArrayList<>();
    private final List<Runnable> afterAbort = new ArrayList<>();
    private boolean aborted;

    /** From now on this instance tracks the connections of the calling thread. */
    public void trackThisThread() {
        OF_THREAD.set(this);
    }

    public static OpenConnections ofThisThread() {
        return OF_THREAD.get();
    }

    /** Runs that after an abort, unless it is forgotten before. */
    public synchronized void onAbort(Runnable action) {
        if (aborted) action.run();
        else afterAbort.add(action);
    }

    public synchronized void forget(Runnable action) {
        afterAbort.remove(action);
    }

    /** Until it is closed, its connection has a network timeout, and can be aborted. */
    public final class Use implements AutoCloseable {
        private final Connection connection;
        private final int millisBefore;

        private Use(Connection connection) throws SQLException {
            this.connection = connection;
            this.millisBefore = connection.getNetworkTimeout();
        }

        Connection connection() {
            return connection;
        }

        /**
         * Waits for an abort in progress, so that a pool gets no connection that is aborted late.
         */
        @Override
        public void close() throws SQLException {
            synchronized (OpenConnections.this) {
                open.remove(this);
            }
            if (!connection.isClosed()) connection.setNetworkTimeout(Runnable::run, millisBefore);
        }
    }

    /** A shorter network timeout of the connection stays. */
    static Use use(Connection connection, int timeoutMillis) throws SQLException {
        OpenConnections own = OF_THREAD.get();
        return own.add(own.new Use(connection), timeoutMillis);
    }

    private synchronized Use add(Use use, int millis) throws SQLException {
        if (aborted) throw new SQLException("the epoch has ended, or the call was abandoned");
        use.connection.setNetworkTimeout(
                Runnable::run, use.millisBefore > 0 ? Math.min(use.millisBefore, millis) : millis);
        open.add(use);
        return use;
    }

    /**
     * Closes the sockets of the open connections, and rejects later ones. May block.
     *
     * @throws IllegalStateException if the driver cannot abort a connection
     */
    public synchronized void abort() {
        aborted = true;
        try {
            for (Use each : open) each.connection.abort(Runnable::run);
        } catch (SQLException e) {
            throw new IllegalStateException("the connection could not be aborted", e);
        } finally {
            afterAbort.forEach(Runnable::run);
        }
    }
}
