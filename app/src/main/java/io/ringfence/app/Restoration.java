package io.ringfence.app;

import com.typesafe.config.Config;
import io.ringfence.persistence.BackupHeader;
import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkStore;
import io.ringfence.persistence.ChunkStores;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;

/** Copies the chunks of a backup into the chunk store of a replica. */
final class Restoration {
    private Restoration() {}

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
