package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.SessionLock;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.journal.StoreIdentity;
import io.ringfence.persistence.internal.journal.StoreRecord;
import io.ringfence.persistence.internal.timeline.Acknowledgements;
import io.ringfence.persistence.internal.timeline.GuardedLock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The database of a node's journals: an embedded server, or an external one. */
public final class NodeDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDatabase.class);

    private static final Config NO_LOCK_WAIT =
            ConfigFactory.parseString("ringfence.session-lock.wait = 0 s");

    private final DataDirectory directory;
    private final Optional<Database> external;
    private final Config config;
    private final StoreRecord store;
    private Optional<SessionLock> lock = Optional.empty();
    private Optional<Acknowledgements> marks = Optional.empty();
    private Optional<EmbeddedPostgres> embedded = Optional.empty();

    public NodeDatabase(DataDirectory directory, Optional<Database> external, Config config) {
        this.directory = directory;
        this.external = external;
        this.config = config;
        this.store = new StoreRecord(directory.path(), directory.postgres());
    }

    /**
     * Returns the current database. Starts the embedded server if necessary, and rotates its log.
     * For an external one, records what was acknowledged. Called every second while the node runs.
     * Blocks.
     */
    synchronized Database running() throws InterruptedException {
        marks.ifPresent(Acknowledgements::flush);
        if (external.isPresent()) return external.get();
        if (embedded.filter(EmbeddedPostgres::alive).isEmpty()) {
            if (embedded.isPresent()) LOG.warn("PostgreSQL has ended; starting it again");
            store.checkEmbedded();
            embedded = Optional.of(EmbeddedPostgres.start(directory, config));
        }
        embedded.get().rotateLog();
        return embedded.get().database();
    }

    /**
     * Ensures that only this process runs the replicas. For an external database, checks that it is
     * the recorded one and takes the lock, unless that is already held. Blocks.
     *
     * @throws io.ringfence.persistence.internal.journal.ReplicaTaken when another process runs the
     *     replica
     */
    Ownership acquireOwnership(NodePlace place) throws InterruptedException {
        return acquireOwnership(place, config);
    }

    /** Acquires ownership without waiting for another process's session to end. */
    Ownership reacquireOwnership(NodePlace place) throws InterruptedException {
        return acquireOwnership(place, NO_LOCK_WAIT.withFallback(config));
    }

    private synchronized Ownership acquireOwnership(NodePlace place, Config settings)
            throws InterruptedException {
        if (external.isEmpty()) return Ownership.BY_DIRECTORY;
        if (lock.filter(SessionLock::isHeld).isEmpty()) {
            store.check(external.get(), place.persistenceIds());
            StoreIdentity.requireNoEventsElsewhere(external.get(), config, place.persistenceIds());
            lock =
                    Optional.of(
                            SessionLock.take(
                                    external.get(), settings, place.groups(), place.replica()));
        }
        if (marks.isEmpty()) marks = Optional.of(new Acknowledgements(directory.path()));
        try {
            return new GuardedLock(lock.get(), external.get(), marks.get());
        } catch (StartupException e) {
            // A standby grants the lock too, and the next attempt may reach the primary.
            lock.get().close();
            throw e;
        }
    }

    /** Records the store in the data directory, after its tables were prepared. */
    synchronized void recordStore() {
        external.ifPresentOrElse(store::record, store::recordEmbedded);
    }

    /** Stops the embedded server, or releases the lock. Call after the actor system terminated. */
    @Override
    public synchronized void close() {
        lock.ifPresent(SessionLock::close);
        marks.ifPresent(Acknowledgements::close);
        embedded.ifPresent(EmbeddedPostgres::stop);
    }
}
