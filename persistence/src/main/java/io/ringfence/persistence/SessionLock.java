package io.ringfence.persistence;

import com.typesafe.config.Config;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.Facade;
import io.ringfence.persistence.internal.jdbc.Deadline;
import io.ringfence.persistence.internal.journal.AdvisoryLockConnection;
import io.ringfence.persistence.internal.journal.AdvisoryLockConnection.Holder;
import io.ringfence.persistence.internal.journal.ReplicaTaken;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import io.ringfence.persistence.internal.snapshot.ChunkConnections;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.protocol.ReplicaId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only this process runs a replica in a shared database. It is a PostgreSQL advisory
 * lock, which a database session holds until it is closed. The server can close the session without
 * this process noticing, after a network failure or a restart, so callers confirm the lock with
 * {@link #prove}.
 *
 * <p>One object is one session. Once the lock is lost, all later operations fail. Safe for use by
 * any thread.
 */
public final class SessionLock extends Facade<ChunkConnections.LockSession>
        implements Ownership, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionLock.class);
    private static final String SECTION = "ringfence.session-lock";

    private final String description;
    private final AdvisoryLockConnection session;
    private final long checkIntervalMillis;
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private volatile boolean released;

    private SessionLock(
            String description, AdvisoryLockConnection session, Duration checkInterval) {
        this.description = description;
        this.session = session;
        this.checkIntervalMillis = checkInterval.toMillis();
    }

    /**
     * Takes the lock, and waits at most {@code ringfence.session-lock.wait} if another session
     * holds it. Call it after {@link DatabaseReadiness#await} and before the replica's data is
     * read, on a thread that may block.
     *
     * @param config must include the reference configuration
     * @throws ReplicaTaken if another process holds the lock; the message names that process
     * @throws StartupException when the database is unavailable
     */
    public static SessionLock take(
            Database database, Config config, String group, ReplicaId replica)
            throws InterruptedException {
        return take(database, config, List.of(group), replica);
    }

    /**
     * Takes the locks for the replicas of several groups on one node, in one session.
     *
     * @param groups at least one
     */
    public static SessionLock take(
            Database database, Config config, List<String> groups, ReplicaId replica)
            throws InterruptedException {
        Config settings = config.getConfig(SECTION);
        List<String> sorted = groups.stream().sorted().toList();
        String description =
                "replica '%s' of %s '%s' in the database %s"
                        .formatted(
                                replica,
                                groups.size() == 1 ? "group" : "the groups",
                                String.join("', '", sorted),
                                database.address());
        try {
            AdvisoryLockConnection session =
                    AdvisoryLockConnection.open(
                            database, settings.getConfig("properties"), sorted, replica);
            SessionLock lock = new SessionLock(description, session, settings.getDuration("look"));
            lock.await(settings.getDuration("wait"));
            return lock;
        } catch (SQLException e) {
            throw new StartupException(
                    "the lock on " + description + " cannot be taken: " + e.getMessage(), e);
        }
    }

    private void await(Duration limit) throws SQLException, InterruptedException {
        Deadline deadline = Deadline.after(limit);
        try {
            session.confirm();
            Optional<Holder> holder = attempt();
            holder.ifPresent(
                    h ->
                            LOG.warn(
                                    "{} is in use by {}; waiting for that session to end",
                                    description,
                                    h));
            while (holder.isPresent()) {
                if (deadline.passed()) throw taken(holder.get());
                deadline.pause();
                holder = attempt();
            }
        } catch (SQLException | InterruptedException | RuntimeException e) {
            session.close();
            throw e;
        }
        DaemonThreads.named("ringfence-session-lock", this::confirmLoop).start();
    }

    /** Tries to take all locks. Returns the other holder, or empty on success. */
    private Optional<Holder> attempt() throws SQLException {
        while (!session.hasAll()) {
            Optional<Holder> holder = session.holder();
            if (holder.isPresent()) return holder;
            session.tryLock();
        }
        return Optional.empty();
    }

    private ReplicaTaken taken(Holder holder) {
        return new ReplicaTaken(
                description
                        + " is in use by "
                        + holder
                        + ": only one process can run a replica. Stop that one. If it cannot "
                        + "be stopped, or is gone, end its session in the database with SELECT "
                        + "pg_terminate_backend("
                        + holder.pid()
                        + "), then start again");
    }

    /** One round trip confirms the lock for all callbacks that were queued before it. */
    private void confirmLoop() {
        List<Runnable> callbacks = new ArrayList<>();
        try {
            while (isHeld()) {
                callbacks.clear();
                Optional.ofNullable(waiting.poll(checkIntervalMillis, TimeUnit.MILLISECONDS))
                        .ifPresent(callbacks::add);
                waiting.drainTo(callbacks);
                confirm();
                callbacks.forEach(Runnable::run);
            }
        } catch (SQLException | RuntimeException e) {
            lose(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            lose("interrupted");
        } finally {
            lose("the lock's connection is no longer checked");
        }
    }

    private void confirm() throws SQLException {
        synchronized (session) {
            session.confirm();
        }
    }

    private void lose(String why) {
        if (released) return;
        session.close();
        lost.complete("the lock on " + description + " is lost: " + why);
        waiting.clear();
    }

    /** False once the lock is released or known to be lost. */
    public boolean isHeld() {
        return !released && !lost.isDone();
    }

    @Override
    public void prove(Runnable then) {
        if (isHeld()) waiting.add(then);
    }

    @Override
    public CompletionStage<String> lost() {
        return lost.minimalCompletionStage();
    }

    @Override
    protected ChunkConnections.LockSession internals() {
        return this::run;
    }

    /**
     * Runs the work in the session that holds the lock, and waits for it.
     *
     * @throws ChunkFailure.Unavailable if the work failed, or its outcome is unknown
     */
    private <T> T run(String doing, ChunkConnections.Work<T> work) {
        synchronized (session) {
            try {
                return session.run(work);
            } catch (SQLException e) {
                throw new ChunkFailure.Unavailable(
                        doing + " of " + description + ": " + e.getMessage(), e);
            }
        }
    }

    /** Releases the lock. Call it after the actor system has terminated. */
    @Override
    public void close() {
        released = true;
        session.close();
        waiting.clear();
    }
}
