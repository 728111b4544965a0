package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.ChunkRanges;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives the chunks of segments. A segment is verified when its last chunk arrives.
 * Thread-safe.
 */
final class SegmentTransfer implements SnapshotSegments {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentTransfer.class);

    /** After this long without a transfer or a check, a segment counts as unverified again. */
    private static final long VERIFIED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A segment of which some chunks have arrived. */
    private record Partial(Path file, Set<Integer> offsets) {}

    /**
     * Keeps what was received until a newer head has replaced it, also after the rules have dropped
     * its own.
     */
    private record Incoming(
            ChunkedSnapshot head, SegmentKeeper.Hold hold, Map<Segment, Partial> partial) {}

    private final EntityFiles files;
    private final EntityDirectory directory;
    private final AtomicReference<Incoming> incoming = new AtomicReference<>();

    /** Each snapshot starts the check of a new voter again, and each offer that of a transfer. */
    private final Set<Segment> verified = ConcurrentHashMap.newKeySet();

    private volatile long verifiedAtNanos = System.nanoTime();

    SegmentTransfer(EntityFiles files, EntityDirectory directory) {
        this.files = files;
        this.directory = directory;
    }

    private SegmentChunks listedBy(ChunkedSnapshot head) {
        return files.keeper()
                .listedBy(head)
                .orElseThrow(() -> new ChunkFailure.Corrupt(head, "it lists no segments"));
    }

    @Override
    public synchronized ChunkRanges expect(ChunkedSnapshot head) {
        SegmentChunks listed = listedBy(head);
        SegmentKeeper.Hold hold = files.keeper().hold();
        hold.keep(listed.segments());
        Incoming before = incoming.getAndSet(new Incoming(head, hold, new HashMap<>()));
        files.onIncoming();
        if (before != null) before.hold().close();
        files.keeper().sweepLater();
        return listed.chunksOf(files.repair()::isUsable);
    }

    /** The journal names that snapshot. Does not block. */
    void onRecorded(ChunkedSnapshot snapshot) {
        Incoming now = incoming.get();
        if (now != null
                && !now.head().entryId().index().isAfter(snapshot.entryId().index())
                && incoming.compareAndSet(now, null)) {
            now.hold().close();
        }
        forgetIfIdle();
    }

    /** One damaged segment makes the others suspect. */
    void forgetVerified() {
        verified.clear();
    }

    private void forgetIfIdle() {
        if (System.nanoTime() - verifiedAtNanos > VERIFIED_NANOS) verified.clear();
    }

    private void onVerified(Segment segment) {
        forgetIfIdle();
        verified.add(segment);
        verifiedAtNanos = System.nanoTime();
    }

    @Override
    public synchronized void write(ChunkedSnapshot head, int chunk, Payload bytes) {
        Incoming now = incoming.get();
        if (now == null || !now.head().equals(head)) {
            throw new CancellationException(head + " is no longer being received");
        }
        SegmentChunks listed = listedBy(head);
        SegmentChunks.Part part = listed.part(chunk);
        try {
            Partial partial = now.partial().get(part.segment());
            if (partial == null) {
                partial = new Partial(now.hold().newPart(), new HashSet<>());
                now.partial().put(part.segment(), partial);
            }
            try (RandomAccessFile file = new RandomAccessFile(partial.file().toFile(), "rw")) {
                file.seek(part.offset());
                file.write(bytes.toByteArray());
            }
            partial.offsets().add(part.offset());
            if (partial.offsets().size() == listed.chunks(part.segment())) {
                complete(now, part.segment());
            }
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    /** A segment that has arrived damaged stays missing, which the check reports. */
    private void complete(Incoming now, Segment segment) throws IOException {
        Path part = now.partial().remove(segment).file();
        try {
            EntityDirectory.verify(segment, part);
        } catch (IOException damage) {
            LOG.warn("a received segment is discarded: {}", damage.toString());
            Files.delete(part);
            return;
        }
        now.hold().publish(part, segment);
        onVerified(segment);
        if (files.copies().areRequired()) files.copies().write(segment);
    }

    /**
     * The whole segment is verified before its first chunk is sent, so that the damage is mended
     * where it is.
     */
    @Override
    public Payload read(ChunkedSnapshot head, int chunk, boolean forRepair) {
        SegmentChunks.Part part = listedBy(head).part(chunk);
        byte[] bytes = new byte[part.length()];
        try {
            if (part.offset() == 0) requireIntact(head, part.segment(), !forRepair);
            directory.read(part.segment(), part.offset(), bytes, bytes.length);
        } catch (IOException e) {
            files.repair().mendingLater().mend(part.segment(), e);
            throw new ChunkFailure.Unavailable(
                    "%s cannot read %s: %s".formatted(files.peers().self(), part.segment(), e), e);
        }
        return Payload.wrap(bytes);
    }

    private void requireIntact(ChunkedSnapshot head, Segment segment, boolean fromPeers)
            throws IOException {
        try {
            directory.verify(segment);
        } catch (IOException e) {
            if (!directory.isDamage(segment, e)) throw e;
            files.repair().replace(head, segment, e, fromPeers);
        }
    }

    @Override
    public void verify(ChunkedSnapshot head) {
        List<Segment> segments = listedBy(head).segments();
        forgetIfIdle();
        ChunkFailure first = null;
        try {
            for (Segment each : segments) {
                if (files.isClosed()) throw new CancellationException();
                if (verified.contains(each) && files.repair().isUsable(each)) continue;
                try {
                    requireIntact(head, each, true);
                    onVerified(each);
                } catch (ChunkFailure.Corrupt e) {
                    // The others are checked too, so that one transfer replaces all that are
                    // damaged.
                    if (first == null) first = e;
                }
            }
            if (first != null) throw first;
            if (files.copies().areRequired()) {
                for (Segment each : files.copies().lacking(segments)) files.copies().write(each);
            }
            if (!segments.isEmpty()) EntityDirectory.sync(directory.path());
        } catch (IOException e) {
            throw new ChunkFailure.Unavailable(
                    "the segments in " + directory.path() + " cannot be checked: " + e, e);
        }
    }

    @Override
    public void onDropped() {
        files.keeper().sweepLater();
    }

    @Override
    public long oldestIndex() {
        return files.keeper().oldestIndex();
    }

    @Override
    public int damaged() {
        return files.repair().unrepaired().size();
    }

    @Override
    public long listedBytes() {
        return files.keeper().listedBytes();
    }

    @Override
    public boolean hasIdempotencyKeys() {
        EntityTable table = files.current();
        return table != null && table.layout().segments().stream().anyMatch(Segment::hasRecords);
    }
}
