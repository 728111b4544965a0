package io.ringfence.app.internal.recovery;

import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.internal.replica.entity.DividedFeed;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.store.EntityBackup;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.entity.store.StoppedEntities;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Writes a snapshot into the chunk store and the segments of a stopped replica. No rate limit
 * applies.
 */
final class Restoration implements AutoCloseable {
    private final ChunkStore store;
    private final StoppedEntities entities;

    /** See {@link StoppedEntities}. It closes the store. */
    Restoration(ChunkStore store, EntityDirectory directory, boolean external) {
        this.store = store;
        this.entities = new StoppedEntities(directory, store, external);
    }

    /** Writes a new snapshot of entities without sessions, and reads it back. */
    Snapshot write(
            LogPosition at,
            Digest chain,
            PendingEffects effects,
            EntityBackup.Entries entries,
            DividedFeed feed) {
        // The first start converts a snapshot of an old data format.
        Iterator<byte[]> state =
                OldFormats.include(at.format())
                        ? EntityPages.records(entries.count(), entries.run())
                        : entities.write(entries, feed);
        SnapshotRecords records =
                new SnapshotRecords(Sessions.NONE, effects.with(feed.written()), state);
        return entities.complete(write(at, chain, records));
    }

    /** Writes a new snapshot, and reads it back. */
    Snapshot write(LogPosition at, Digest chain, SnapshotRecords records) {
        RecordChunker chunker = new RecordChunker(records, store.chunkBytes());
        ChunkStore.Draft draft = store.draft(at.id());
        Payload chunk = chunker.next();
        for (int number = 0; chunk.size() > 0; number++) {
            CompletionStage<Void> written = draft.write(number, chunk);
            chunk = chunker.next();
            SnapshotReader.await(written);
        }
        ChunkedSnapshot head = chunker.snapshot(at.id());
        SnapshotReader.await(draft.seal(head));
        SnapshotReader.verify(store, head);
        return new Snapshot(
                at, chain, Digest.NONE, ChunkNames.content(head), head.chunks(), head.bytes());
    }

    /**
     * Returns once all chunks are durable and verified against the header.
     *
     * @param in positioned after the header
     * @param progress receives the number of bytes written so far
     * @throws StartupException when the backup is damaged
     */
    void write(BackupHeader header, DataInputStream in, LongConsumer progress) throws IOException {
        ChunkedSnapshot snapshot = header.chunks();
        AtomicLong written = new AtomicLong();
        LongConsumer counting = bytes -> progress.accept(written.addAndGet(bytes));
        try {
            for (int chunk = 0; chunk < snapshot.chunks(); chunk++) {
                byte[] bytes = new byte[snapshot.sizeOf(chunk)];
                in.readFully(bytes);
                store.write(snapshot, chunk, Payload.wrap(bytes)).toCompletableFuture().join();
                counting.accept(bytes.length);
            }
            SnapshotReader.verify(store, snapshot);
            if (header.snapshot().segmented()) writeSegments(snapshot, in, counting);
            if (in.read() >= 0) throw new StartupException("the backup is damaged: it is too long");
        } catch (EOFException e) {
            throw new StartupException("the backup is damaged: its end is missing", e);
        } catch (ChunkFailure | StateUnavailable e) {
            throw new StartupException("the backup cannot be restored: " + e.getMessage(), e);
        } catch (CompletionException e) {
            throw new StartupException(
                    "the backup cannot be written: " + e.getCause().getMessage(), e);
        }
    }

    private void writeSegments(ChunkedSnapshot head, DataInputStream in, LongConsumer progress)
            throws IOException {
        try {
            entities.restore(head, in, progress);
        } catch (ChunkFailure.Corrupt e) {
            throw new StartupException(
                    "the backup is damaged: the checksum of a segment differs", e);
        }
    }

    /**
     * Whether the segments of a snapshot, whose head is intact, are intact too, or could be
     * repaired.
     */
    boolean hasSegments(Snapshot snapshot) {
        try {
            entities.verify(ChunkNames.of(snapshot.id()));
            return true;
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            return false;
        }
    }

    @Override
    public void close() {
        entities.close();
        store.close();
    }
}
