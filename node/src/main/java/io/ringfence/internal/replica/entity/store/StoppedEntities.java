package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Snapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/**
 * The segments of a replica that is not running, for a restore or a check. The methods block, and
 * fail with {@link ChunkFailure}.
 */
public final class StoppedEntities implements AutoCloseable {
    private final EntityFiles files;

    /**
     * See {@link EntityFiles#attach}. Nothing runs in the background: the replica tidies up when it
     * starts.
     */
    public StoppedEntities(EntityDirectory directory, ChunkStore store, boolean external) {
        this.files = new EntityFiles(directory, Merges.Sizes.FORMAT, () -> 0, work -> {});
        files.attach(() -> store, external, lost -> {});
    }

    /**
     * Writes the segments of a head that the chunk store has.
     *
     * @param in has their bytes
     * @param progress receives the size of each part that was written
     */
    public void restore(ChunkedSnapshot head, DataInputStream in, LongConsumer progress)
            throws IOException {
        files.transfer().expect(head);
        SegmentChunks listed = files.keeper().listedBy(head).orElseThrow();
        int chunk = head.chunks();
        for (Segment segment : listed.segments()) {
            for (int i = 0; i < listed.chunks(segment); i++, chunk++) {
                byte[] bytes = new byte[listed.part(chunk).length()];
                in.readFully(bytes);
                files.transfer().write(head, chunk, Payload.wrap(bytes));
                progress.accept(bytes.length);
            }
        }
        verify(head);
    }

    /** Writes the entries and the feed as segments. Returns the state's records in its snapshot. */
    public Iterator<byte[]> write(EntityBackup.Entries entries, FeedChanges feed) {
        AtomicReference<SegmentLayout.Timers> timers =
                new AtomicReference<>(SegmentLayout.Timers.NONE);
        Run counted =
                entries.run()
                        .filter(
                                each -> {
                                    if (StoredTimers.isTimer(each)) {
                                        SegmentLayout.Timers before = timers.get();
                                        timers.set(
                                                new SegmentLayout.Timers(
                                                        before.count() + 1,
                                                        Math.min(
                                                                before.fromMillis(),
                                                                StoredTimers.timer(each)
                                                                        .atMillis())));
                                    }
                                    return true;
                                });
        AtomicReference<SegmentLayout> layout = new AtomicReference<>();
        files.writer()
                .whole(entries.count(), counted, feed, SnapshotPacer.unlimited(), layout::set);
        return layout.get().with(timers.get()).records();
    }

    public void verify(ChunkedSnapshot head) {
        files.transfer().verify(head);
    }

    /** Verifies the segments of a new head, if it has any, and adds them to its description. */
    public Snapshot complete(Snapshot head) {
        ChunkedSnapshot name = ChunkNames.of(head.id());
        Optional<SegmentChunks> listed = files.keeper().listedBy(name);
        if (listed.isPresent()) verify(name);
        return listed.map(segments -> segments.addTo(head)).orElse(head);
    }

    @Override
    public void close() {
        files.close();
    }
}
