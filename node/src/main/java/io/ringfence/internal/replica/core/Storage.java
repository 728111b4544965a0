package io.ringfence.internal.replica.core;

import com.typesafe.config.Config;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.journal.Retention;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import java.util.function.Supplier;

/**
 * Where a replica's events and snapshot chunks are stored.
 *
 * @param chunks opens the chunk store, and may block
 * @param ownership proves that this process owns the data
 */
public record Storage(
        String persistenceId,
        String journalPluginId,
        String snapshotPluginId,
        Supplier<ChunkStore> chunks,
        Ownership ownership) {
    /** Decides which journal rows to delete. */
    Retention retention(Config config, NodeHeap heap) {
        return Retention.of(config, persistenceId, journalPluginId, snapshotPluginId)
                .within(heap::spareBytes);
    }
}
