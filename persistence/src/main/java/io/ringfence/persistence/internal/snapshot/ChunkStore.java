package io.ringfence.persistence.internal.snapshot;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores the snapshot chunks of one replica, next to its journal. A snapshot is valid only once a
 * journal event refers to it; all other chunks are garbage.
 *
 * <p>Methods may be called on any thread, including an actor's, and never block. Stages complete on
 * a thread of the store, which callbacks must not block. They fail with a {@link ChunkFailure}: any
 * stage with {@link ChunkFailure.Unavailable}, and writes and removals also with {@link
 * ChunkFailure.Fenced}. A change is durable when its stage completes. A stored chunk is never
 * modified, only removed. If PostgreSQL finds its files damaged, a removal may leave garbage
 * behind, and any other stage may fail with {@link ChunkFailure.Corrupt}. A chunk number that is
 * out of range throws {@link IllegalArgumentException} immediately.
 */
public interface ChunkStore extends AutoCloseable {
    /** The chunk size of snapshots that this replica creates, in bytes. */
    int chunkBytes();

    /** The current rate limit for a {@link SnapshotWriter}. */
    long writtenBytesPerSecond();

    /**
     * Writes a chunk received from another replica. An existing chunk with that number is kept if
     * it is equal, and replaced otherwise. The content is not checked here: {@link SnapshotReader}
     * verifies the digest of the complete snapshot. A wrong size throws {@link
     * IllegalArgumentException}.
     */
    CompletionStage<Void> write(ChunkedSnapshot snapshot, int number, Payload chunk);

    /**
     * The bytes of a chunk, as they were written. Fails with {@link ChunkFailure.Corrupt} or {@link
     * ChunkFailure.Missing}.
     */
    CompletionStage<Payload> read(ChunkedSnapshot snapshot, int number);

    /** The stored chunks of a snapshot, so that a transfer can resume. */
    CompletionStage<PresentChunks> present(ChunkedSnapshot snapshot);

    /** All snapshots with at least one chunk, ordered by entry id. Excludes drafts. */
    CompletionStage<List<Held>> list();

    /**
     * Removes a corrupt chunk, if present, so that it can be written again. Never called for a
     * snapshot that an event refers to and that no other replica has.
     */
    CompletionStage<Void> remove(ChunkedSnapshot snapshot, int number);

    /**
     * Removes all chunks of a snapshot in batches, so that other operations can run in between.
     * After a failure, some chunks may remain.
     */
    CompletionStage<Void> remove(ChunkedSnapshot snapshot);

    /**
     * Removes every snapshot and draft except {@code kept}, and returns the number of chunks
     * removed. Called at startup and after a newer snapshot was recorded. Keeps this store's open
     * drafts, and a snapshot that is written to before the removal reaches it. To resume a transfer
     * later, include it in {@code kept}.
     */
    CompletionStage<Long> removeAllBut(Collection<ChunkedSnapshot> kept);

    /** Starts a snapshot whose digest is known only after its last chunk. */
    Draft draft(EntryId entryId);

    /**
     * Waits for running operations, within the database timeouts, and fails later ones with {@link
     * ChunkFailure.Unavailable}. Called after the replica's actor has stopped.
     */
    @Override
    void close();

    /** A snapshot with at least one stored chunk, and the count and total size of those chunks. */
    record Held(ChunkedSnapshot snapshot, int chunks, long bytes) {}

    /**
     * A snapshot that is being written. Readers cannot see its chunks. Drafts left by a crash are
     * removed later.
     */
    interface Draft {
        /** Like {@link ChunkStore#write}, with at most {@link ChunkStore#chunkBytes} bytes. */
        CompletionStage<Void> write(int number, Payload chunk);

        /**
         * Publishes the chunks, which must all be written, as that snapshot. When the stage
         * completes, the snapshot is complete. Existing chunks of the snapshot are kept if they are
         * equal, and replaced by the draft's otherwise.
         */
        CompletionStage<Void> seal(ChunkedSnapshot snapshot);

        /** Removes the chunks. Do not write to the draft afterwards. */
        CompletionStage<Void> discard();
    }
}
