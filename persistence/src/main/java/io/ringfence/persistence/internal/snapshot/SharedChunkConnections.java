package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import java.util.Optional;

/**
 * The connection pool that all chunk stores of a node share, so that several groups load the
 * database no more than one. It is open while any store is open, so the pending work of a closed
 * store continues until the last store closes. Thread-safe.
 */
public final class SharedChunkConnections {
    private final ChunkSettings settings;
    private Optional<ChunkConnections> connections = Optional.empty();
    private int stores;

    /** Orphaned files are removed only once: later, a store may be about to insert their rows. */
    private boolean cleared;

    public SharedChunkConnections(ChunkSettings settings) {
        this.settings = settings;
    }

    /** Opens and claims a store like {@link DatabaseChunkStore#open}. */
    public ChunkStore open(Database database, String persistenceId, Ownership ownership) {
        ChunkConnections used = acquire(database);
        try {
            return DatabaseChunkStore.open(used, persistenceId, ownership, this::release);
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    private synchronized ChunkConnections acquire(Database database) {
        ChunkConnections used =
                connections.orElseGet(() -> new ChunkConnections(database, settings));
        connections = Optional.of(used);
        stores++;
        try {
            if (!cleared) DatabaseChunkStore.removeOrphanedFiles(used);
            cleared = true;
            return used;
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    private void release() {
        unused().ifPresent(ChunkConnections::close);
    }

    private synchronized Optional<ChunkConnections> unused() {
        if (--stores > 0) return Optional.empty();
        Optional<ChunkConnections> last = connections;
        connections = Optional.empty();
        return last;
    }
}
