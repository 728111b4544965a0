package io.ringfence.app;

import com.typesafe.config.Config;
import io.ringfence.persistence.BackupHeader;
import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkStores;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.snapshot.RecordChunker;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.persistence.snapshot.SnapshotRecords;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** Copies the chunks of a backup into the chunk store of a replica. */
final class Restoration {
    private Restoration() {}

    /** Writes a new snapshot, and reads it back. The node is stopped, so no rate limit applies. */
    static ChunkedSnapshot write(
            Config config,
            Ownership ownership,
            GroupReplica id,
            EntryId at,
            SnapshotRecords records) {
        try (ChunkStore store = ChunkStores.of(config).open(id.group(), id.replica(), ownership)) {
            RecordChunker chunker = new RecordChunker(records, store.chunkBytes());
            ChunkStore.Draft draft = store.draft(at);
            Payload chunk = chunker.next();
            for (int number = 0; chunk.size() > 0; number++) {
                CompletionStage<Void> written = draft.write(number, chunk);
                chunk = chunker.next();
                SnapshotReader.await(written);
            }
            ChunkedSnapshot snapshot = chunker.snapshot(at);
            SnapshotReader.await(draft.seal(snapshot));
            SnapshotReader.verify(store, snapshot);
            return snapshot;
        } catch (ChunkFailure e) {
            throw new StartupException("the backup cannot be written: " + e.getMessage(), e);
        }
    }

    /**
     * Returns once all chunks are durable and verified against the header.
     *
     * @param config includes the replica's database
     * @param in positioned after the header
     * @param progress receives the number of bytes written so far
     * @throws StartupException when the backup is damaged
     */
    static void write(
            Config config,
            Ownership ownership,
            GroupReplica id,
            BackupHeader header,
            DataInputStream in,
            LongConsumer progress)
            throws IOException {
        ChunkedSnapshot snapshot = header.chunks();
        try (ChunkStore store = ChunkStores.of(config).open(id.group(), id.replica(), ownership)) {
            long written = 0;
            for (int chunk = 0; chunk < snapshot.chunks(); chunk++) {
                byte[] bytes = new byte[snapshot.sizeOf(chunk)];
                in.readFully(bytes);
                store.write(snapshot, chunk, Payload.wrap(bytes)).toCompletableFuture().join();
                written += bytes.length;
                progress.accept(written);
            }
            if (in.read() >= 0) throw new StartupException("the backup is damaged: it is too long");
            SnapshotReader.verify(store, snapshot);
        } catch (EOFException e) {
            throw new StartupException("the backup is damaged: its end is missing", e);
        } catch (ChunkFailure e) {
            throw new StartupException("the backup cannot be restored: " + e.getMessage(), e);
        } catch (CompletionException e) {
            throw new StartupException(
                    "the backup cannot be written: " + e.getCause().getMessage(), e);
        }
    }
}
