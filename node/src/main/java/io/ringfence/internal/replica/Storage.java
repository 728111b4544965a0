package io.ringfence.internal.replica;

import com.typesafe.config.Config;
import io.ringfence.internal.config.Heap;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.Retention;
import java.util.function.Supplier;

/**
 * Where a replica's events are kept, and the chunks of its snapshots.
 *
 * @param chunks opens the store of these; waits
 * @param ownership whether all that is this process's
 */
public record Storage(
        String persistenceId,
        String journalPluginId,
        String snapshotPluginId,
        Supplier<ChunkStore> chunks,
        Ownership ownership) {
    /** Decides which journal rows to delete. */
    Retention retention(Config config) {
        return Retention.of(config, persistenceId, journalPluginId, snapshotPluginId)
                .within(Heap.ofThisJvm()::freeBytes);
    }
}
