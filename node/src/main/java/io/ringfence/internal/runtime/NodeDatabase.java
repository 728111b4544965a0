package io.ringfence.internal.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.SessionLock;
import io.ringfence.persistence.journal.StoreRecord;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The database of a node's journals: an embedded server, or an external one. */
public final class NodeDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDatabase.class);

    private static final Config AT_ONCE =
            ConfigFactory.parseString("ringfence.session-lock.wait = 0 s");

    private final DataDirectory directory;
    private final Optional<Database> given;
    private final Config config;
    private final StoreRecord store;
    private Optional<SessionLock> lock = Optional.empty();
    private Optional<EmbeddedPostgres> embedded = Optional.empty();

    public NodeDatabase(DataDirectory directory, Optional<Database> given, Config config) {
        this.directory = directory;
        this.given = given;
        this.config = config;
        this.store = new StoreRecord(directory.path(), directory.postgres());
    }

    /** Returns the current database, and starts the embedded server if necessary. Blocks. */
    synchronized Database running() throws InterruptedException {
        if (given.isPresent()) return given.get();
        if (embedded.filter(EmbeddedPostgres::alive).isEmpty()) {
            if (embedded.isPresent()) LOG.warn("PostgreSQL has ended; starting it again");
            store.checkEmbedded();
            embedded = Optional.of(EmbeddedPostgres.start(directory, config));
        }
        return embedded.get().database();
    }

    /**
     * Ensures that only this process runs the replicas. For an external database, checks that it is
     * the recorded one and takes the lock, unless that is already held. Blocks.
     *
     * @throws io.ringfence.persistence.ReplicaTaken when another process runs the replica
     */
    Ownership owned(NodePlace place) throws InterruptedException {
        return owned(place, config);
    }

    /** Acquires ownership without waiting for another process's session to end. */
    Ownership ownedAgain(NodePlace place) throws InterruptedException {
        return owned(place, AT_ONCE.withFallback(config));
    }

    private synchronized Ownership owned(NodePlace place, Config settings)
            throws InterruptedException {
        if (given.isEmpty()) return Ownership.BY_DIRECTORY;
        if (lock.filter(SessionLock::isHeld).isEmpty()) {
            store.check(given.get(), place.persistenceIds());
            lock =
                    Optional.of(
                            SessionLock.take(
                                    given.get(), settings, place.groups(), place.replica()));
        }
        return lock.get();
    }

    /** Records the store in the data directory, after its tables were prepared. */
    synchronized void recordStore() {
        given.ifPresentOrElse(store::record, store::recordEmbedded);
    }

    /** Stops the embedded server, or releases the lock. Call after the actor system terminated. */
    @Override
    public synchronized void close() {
        lock.ifPresent(SessionLock::close);
        embedded.ifPresent(EmbeddedPostgres::stop);
    }
}
