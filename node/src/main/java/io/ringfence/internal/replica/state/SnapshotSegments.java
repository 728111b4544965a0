package io.ringfence.internal.replica.state;

import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.ChunkRanges;

/**
 * The segments that the heads in a replica's chunk store list (ADR 0009). Their chunks are numbered
 * after those of the head, which must be complete. Thread-safe. The first four methods block, and
 * fail with {@code ChunkFailure}.
 */
public interface SnapshotSegments {
    /** Starts to receive that snapshot, and returns the chunks that the replica already has. */
    ChunkRanges expect(ChunkedSnapshot head);

    /** Stores a chunk of the snapshot that is being received. */
    void write(ChunkedSnapshot head, int chunk, Payload bytes);

    /**
     * @param forRepair whether a peer repairs its segment, so that none is asked in turn
     */
    Payload read(ChunkedSnapshot head, int chunk, boolean forRepair);

    /** Returns once all segments are intact and durable. */
    void verify(ChunkedSnapshot head);

    /** The chunk store has lost a head, whose segments may go too. */
    void onDropped();

    /** The replica keeps nothing that only snapshots before this index have listed. */
    long oldestIndex();

    /** How many segments of the newest snapshot wait for their repair. */
    int damaged();

    /** The size of all segments that the replica keeps for its snapshots. */
    long listedBytes();

    /** Whether the newest snapshot has idempotency keys. */
    boolean hasIdempotencyKeys();
}
