package io.ringfence.internal.replica.state;

import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.util.List;
import java.util.Optional;

/** The other replicas of a group, from which one replica repairs its segments. Thread-safe. */
public interface SnapshotPeers {
    /** What a replica without peers sees, and a stopped one. */
    SnapshotPeers NONE = List::of;

    /**
     * The head of a peer's newest snapshot.
     *
     * @param witness the replica that computed its state (ADR 0059)
     */
    record Head(ChunkedSnapshot chunks, ReplicaId witness) {}

    /**
     * One other replica. The methods block, and throw {@code ChunkFailure.Unavailable} if a later
     * attempt may have another result.
     */
    interface Peer {
        ReplicaId replica();

        /** Empty if the peer has no state to give, for example because it is being rebuilt. */
        Optional<Head> newest();

        /**
         * Reads a chunk, and makes the peer keep its snapshot for a while. Throws {@code
         * ChunkFailure.Corrupt} if the peer's bytes are damaged, and {@code Missing} if it refuses
         * for another reason.
         */
        Payload read(ChunkedSnapshot head, int chunk);
    }

    /** Also those that are down. */
    List<Peer> all();

    /** Whether this replica's log has that entry, so that a snapshot there is of its history. */
    default boolean isInLog(EntryId entry) {
        return false;
    }

    /** Asks the leader for a marker, at which all replicas take a snapshot. It may get lost. */
    default void requestSnapshot() {}
}
