package io.ringfence.persistence.internal.snapshot;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.Internals;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs blocking database work on dedicated threads, with one pooled connection per thread. */
public final class ChunkConnections implements AutoCloseable {
    /** Longer than the driver's timeout for one running and one queued operation. */
    private static final long CLOSE_SECONDS_MAX = 10;

    /** Work with a connection. Each statement is a transaction of its own. */
    public interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    /** A lock whose own connection can run work, which then takes effect only while it is held. */
    public interface LockSession {
        <T> T run(String doing, Work<T> work);

        /** Empty for an ownership that is not a lock in the database. */
        static Optional<LockSession> of(Ownership ownership) {
            return ownership instanceof Facade<?> lock
                    ? Optional.of((LockSession) Internals.of(lock))
                    : Optional.empty();
        }
    }

    private final Database database;
    private final ChunkSettings settings;
    private final HikariDataSource pool;
    private final ThreadPoolExecutor threads;
    private final AtomicInteger writers = new AtomicInteger();

    ChunkConnections(Database database, ChunkSettings settings) {
        this.database = database;
        this.settings = settings;
        this.pool = settings.pool(database);
        this.threads =
                new ThreadPoolExecutor(
                        settings.connections(),
                        settings.connections(),
                        1,
                        TimeUnit.MINUTES,
                        new ArrayBlockingQueue<>(settings.waitingMax()),
                        new DaemonThreads("ringfence-chunks"));
        this.threads.allowCoreThreadTimeOut(true);
    }

    ChunkSettings settings() {
        return settings;
    }

    ChunkFiles files() {
        return new ChunkFiles(database.files());
    }

    /** How many snapshots are being written. */
    AtomicInteger writers() {
        return writers;
    }

    /** The rate limit per snapshot: concurrent writers share the configured rate. */
    long writtenBytesPerSecond() {
        return Math.max(1, settings.writtenBytesPerSecond() / Math.max(1, writers.get()));
    }

    /** Queues the work for a free thread. Fails with {@link ChunkFailure}. */
    <T> CompletableFuture<T> run(String what, Work<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        try {
            threads.execute(() -> complete(done, what, work));
        } catch (RejectedExecutionException e) {
            String why = threads.isShutdown() ? "the store is closed" : "the queue is full";
            done.completeExceptionally(new ChunkFailure.Unavailable(what + ": " + why, e));
        }
        return done;
    }

    private <T> void complete(CompletableFuture<T> done, String what, Work<T> work) {
        T result;
        try {
            result = runHere(what, work);
        } catch (RuntimeException | Error e) {
            done.completeExceptionally(e);
            return;
        }
        done.complete(result);
    }

    /** Runs the work on the calling thread. */
    <T> T runHere(String what, Work<T> work) {
        try (Connection connection = pool.getConnection()) {
            return work.on(connection);
        } catch (SQLException e) {
            String message = what + " in " + database + ": " + e.getMessage();
            if (DiskDamage.causes(e)) throw new ChunkFailure.Corrupt(message, e);
            throw new ChunkFailure.Unavailable(message, e);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
        pool.close();
    }
}
