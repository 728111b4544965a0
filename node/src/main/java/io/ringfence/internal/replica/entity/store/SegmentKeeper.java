package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the files and the copies that nothing needs. A segment stays while a head in the chunk
 * store lists it, or a table, or a {@link Hold}. So the rules, which keep, pin and drop the heads,
 * decide on the segments too. Thread-safe; only {@link #sweepLater} and the figures of the last
 * sweep do not block.
 */
final class SegmentKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentKeeper.class);

    /** Keeps the files of work in progress. Nothing is added to it during a sweep. */
    final class Hold implements AutoCloseable {
        private final Set<Segment> segments = new HashSet<>();
        private final Set<Path> others = new HashSet<>();
        private volatile boolean wrote;

        /** Keeps a layout that is chosen while no sweep runs. */
        SegmentLayout keep(Supplier<SegmentLayout> choice) {
            synchronized (directoryLock) {
                SegmentLayout layout = choice.get();
                segments.addAll(layout.segments());
                return layout;
            }
        }

        void keep(List<Segment> more) {
            synchronized (directoryLock) {
                segments.addAll(more);
            }
        }

        /** The caller creates the file. */
        Path newPart() throws IOException {
            if (files.isClosed()) throw new CancellationException();
            Path part = directory.newPart();
            wrote = true;
            synchronized (directoryLock) {
                others.add(part);
            }
            directory.create();
            return part;
        }

        /** Makes a complete file durable, reads it back, and gives it the segment's name. */
        void publish(Path part, Segment segment) throws IOException {
            EntityDirectory.sync(part);
            EntityDirectory.verify(segment, part);
            keep(List.of(segment));
            rename(part, directory.fileOf(segment));
            files.repair().onReplaced(segment);
        }

        void rename(Path part, Path file) throws IOException {
            synchronized (directoryLock) {
                if (files.isClosed()) throw new CancellationException();
                others.remove(part);
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }

        @Override
        public void close() {
            holds.remove(this);
            if (wrote) sweepLater();
        }
    }

    private final EntityFiles files;
    private final EntityDirectory directory;
    private final Executor executor;

    /** Taken after the lock of the copies. */
    private final Object directoryLock = new Object();

    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
    private final Map<ChunkedSnapshot, Optional<SegmentChunks>> heads = new ConcurrentHashMap<>();
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile long oldestIndex;
    private volatile long listedBytes;

    SegmentKeeper(EntityFiles files, EntityDirectory directory, Executor executor) {
        this.files = files;
        this.directory = directory;
        this.executor = executor;
    }

    Hold hold() {
        Hold hold = new Hold();
        holds.add(hold);
        return hold;
    }

    /** The last sweep has left nothing of a snapshot before this index. */
    long oldestIndex() {
        return oldestIndex;
    }

    /** Of the segments that the heads listed at the last sweep. */
    long listedBytes() {
        return listedBytes;
    }

    /** Spares {@link #listedBy} a read. */
    SegmentChunks remember(ChunkedSnapshot head, SegmentLayout layout) {
        SegmentChunks listed = new SegmentChunks(head, layout);
        heads.put(head, Optional.of(listed));
        return listed;
    }

    /** Empty for data format 4. Fails like {@link SnapshotReader#readAll}. */
    Optional<SegmentChunks> listedBy(ChunkedSnapshot head) {
        Optional<SegmentChunks> known = heads.get(head);
        if (known != null) return known;
        Optional<SegmentChunks> read =
                files.read(
                        head,
                        reader -> {
                            byte[] first = EntityPages.first(reader);
                            if (SegmentLayout.startsWith(first)) {
                                return Optional.of(
                                        new SegmentChunks(head, SegmentLayout.read(first, reader)));
                            }
                            // The digest is not checked yet, so the record may be damaged.
                            EntityPages.count(first);
                            return Optional.empty();
                        });
        heads.put(head, read);
        return read;
    }

    void sweepLater() {
        if (queued.getAndSet(true)) return;
        executor.execute(
                () -> {
                    try {
                        sweep();
                    } catch (IOException | RuntimeException e) {
                        if (!files.isClosed()) {
                            LOG.warn(
                                    "old segments cannot be removed from {} now: {}",
                                    directory.path(),
                                    e.toString());
                        }
                    }
                });
    }

    private void sweep() throws IOException {
        synchronized (files.copies()) {
            queued.set(false);
            Set<Segment> needed = new HashSet<>();
            List<ChunkStore.Held> stored;
            synchronized (directoryLock) {
                if (!files.maySweep()) return;
                // A segment passes from a hold to a table, and from there to a head, so they are
                // read in that order.
                Set<Path> kept = new HashSet<>();
                for (Hold hold : holds) {
                    needed.addAll(hold.segments);
                    kept.addAll(hold.others);
                }
                files.layouts().forEach(layout -> needed.addAll(layout.segments()));
                files.newest().map(directory::fileOf).ifPresent(kept::add);
                stored = SnapshotReader.await(files.store().list());
                Set<Segment> listed = new HashSet<>();
                for (ChunkStore.Held each : stored) {
                    if (each.snapshot().isSegment()) continue;
                    kept.add(directory.fileOf(each.snapshot()));
                    listed.addAll(segmentsOf(each));
                }
                needed.addAll(listed);
                listedBytes = listed.stream().mapToLong(Segment::bytes).sum();
                needed.forEach(segment -> kept.add(directory.fileOf(segment)));
                if (!files.maySweep()) return;
                directory.keepOnly(kept);
            }
            files.copies().keepOnly(needed, stored);
            List<ChunkedSnapshot> left =
                    stored.stream()
                            .map(ChunkStore.Held::snapshot)
                            .filter(each -> !each.isSegment())
                            .toList();
            heads.keySet().retainAll(left);
            oldestIndex =
                    left.stream().mapToLong(each -> each.entryId().index().value()).min().orElse(0);
        }
    }

    private List<Segment> segmentsOf(ChunkStore.Held head) {
        if (head.chunks() < head.snapshot().chunks()) return List.of();
        try {
            return listedBy(head.snapshot()).map(SegmentChunks::segments).orElse(List.of());
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            // No replica can restore or fetch that snapshot any more.
            return List.of();
        }
    }
}
