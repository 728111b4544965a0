package io.ringfence.internal.node.partition;

import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the placement table of a replica that is not running. Its methods block. */
public final class StoredTable {
    /** A larger snapshot belongs to another state machine, and is not worth reading. */
    private static final long BYTES_MAX = 16 << 20;

    private static final PlacementMachine MACHINE = new PlacementMachine();

    private StoredTable() {}

    /** The number of partitions; 0 if the replica has no table, or is of another state machine. */
    public static int partitions(ReplicaState state, Supplier<ChunkStore> chunks) {
        try {
            return fromLog(state.log())
                    .or(() -> state.snapshot().flatMap(newest -> fromSnapshot(newest.id(), chunks)))
                    .filter(
                            table ->
                                    table.nodes().keySet().stream()
                                            .anyMatch(node -> table.replicasOn(node) > 0))
                    .map(table -> table.rows().size())
                    .orElse(0);
        } catch (ChunkFailure.Unavailable e) {
            throw e;
        } catch (IllegalArgumentException | ChunkFailure noTable) {
            return 0;
        }
    }

    /** Each event is a whole table. */
    private static Optional<Placement> fromLog(Log log) {
        for (long at = log.lastId().index().value(); at > log.base().index().value(); at--) {
            if (log.entry(Index.of(at)).content() instanceof Content.Decided decided
                    && !decided.events().isEmpty()) {
                return Optional.ofNullable(
                        MACHINE.events().decode(decided.events().get(0).toByteArray()));
            }
        }
        return Optional.empty();
    }

    private static Optional<Placement> fromSnapshot(SnapshotId id, Supplier<ChunkStore> chunks) {
        if (ChunkNames.of(id).bytes() > BYTES_MAX) return Optional.empty();
        try (ChunkStore store = chunks.get()) {
            return Optional.ofNullable(
                    SnapshotReader.readAll(store, ChunkNames.of(id), MACHINE.snapshots()::decode));
        }
    }
}
