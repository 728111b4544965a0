package io.ringfence.persistence.internal.snapshot;

import com.typesafe.config.Config;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ReplicaId;

/**
 * Opens chunk stores in the database that {@link Journal#configure} put into the configuration. The
 * stores of one node share a connection pool. Thread-safe.
 */
public final class DatabaseChunkStores implements ChunkStores {
    private final Config config;
    private final SharedChunkConnections connections;

    /**
     * Called by {@link ChunkStores#of}.
     *
     * @throws StartupException when a setting of {@code ringfence.chunk-store} is out of range
     */
    public DatabaseChunkStores(Config config) {
        this.connections = new SharedChunkConnections(ChunkSettings.of(config));
        this.config = config;
    }

    @Override
    public ChunkStore open(String group, ReplicaId replica, Ownership ownership) {
        String persistenceId = Journal.persistenceId(group, replica);
        return connections.open(Journal.database(config), persistenceId, ownership);
    }
}
