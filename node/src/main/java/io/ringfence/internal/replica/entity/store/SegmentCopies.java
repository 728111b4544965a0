package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.RecordStream;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.Enumeration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The second copy of a snapshot, for a replica that cannot count on a rebuild: its segments in the
 * chunk store, and its head in a file. The methods block, and fail with {@link ChunkFailure}. This
 * object's lock keeps a removal away from a write.
 */
final class SegmentCopies {
    private final EntityFiles files;
    private final EntityDirectory directory;

    /** Whether the database is not on this disk, which may be lost on all nodes at once. */
    private volatile boolean external;

    private volatile boolean fewVoters = true;

    SegmentCopies(EntityFiles files, EntityDirectory directory) {
        this.files = files;
        this.directory = directory;
    }

    void external(boolean is) {
        external = is;
    }

    void fewVoters(boolean are) {
        fewVoters = are;
    }

    /** Whether no snapshot may be recorded without its copies. */
    boolean areRequired() {
        return external;
    }

    boolean areWanted() {
        return external || fewVoters;
    }

    static ChunkedSnapshot nameOf(Segment segment) {
        byte[] name =
                ByteBuffer.allocate(32)
                        .putLong(segment.born())
                        .putInt(segment.number())
                        .putLong(segment.checksum())
                        .array();
        return new ChunkedSnapshot(
                EntryId.ZERO,
                HexFormat.of().formatHex(name),
                segment.bytes(),
                ChunkedSnapshot.CHUNK_BYTES_MAX);
    }

    /**
     * Those of the segments that have no complete copy. They must be held, so that no removal
     * follows.
     */
    synchronized List<Segment> lacking(List<Segment> segments) {
        Set<ChunkedSnapshot> complete =
                SnapshotReader.await(files.store().list()).stream()
                        .filter(each -> each.chunks() == each.snapshot().chunks())
                        .map(ChunkStore.Held::snapshot)
                        .collect(Collectors.toSet());
        return segments.stream().filter(each -> !complete.contains(nameOf(each))).toList();
    }

    /** Copies the file, and reads the copy back. */
    synchronized void write(Segment segment) throws IOException {
        directory.verify(segment);
        ChunkedSnapshot name = nameOf(segment);
        for (int number = 0; number < name.chunks(); number++) {
            byte[] chunk = new byte[name.sizeOf(number)];
            directory.read(segment, number * name.chunkBytes(), chunk, chunk.length);
            SnapshotReader.await(files.store().write(name, number, Payload.wrap(chunk)));
        }
        try {
            verify(segment);
        } catch (ChunkFailure.Corrupt e) {
            // The next attempt would take it for complete.
            SnapshotReader.await(files.store().remove(name));
            throw e;
        }
    }

    /** Writes the copy anew unless it is intact. */
    synchronized void mend(Segment segment) throws IOException {
        try {
            verify(segment);
        } catch (ChunkFailure.Corrupt | ChunkFailure.Missing e) {
            SnapshotReader.await(files.store().remove(nameOf(segment)));
            write(segment);
        }
    }

    private void verify(Segment segment) {
        try (InputStream in = open(nameOf(segment))) {
            segment.verify(in);
        } catch (IOException e) {
            throw new ChunkFailure.Corrupt(nameOf(segment), e.getMessage());
        }
    }

    /** Reads one chunk at a time. */
    @SuppressWarnings("JdkObsolete") // the constructor takes nothing else
    private InputStream open(ChunkedSnapshot name) {
        return new SequenceInputStream(
                new Enumeration<InputStream>() {
                    private int next;

                    @Override
                    public boolean hasMoreElements() {
                        return next < name.chunks();
                    }

                    @Override
                    public InputStream nextElement() {
                        return new ByteArrayInputStream(
                                SnapshotReader.await(files.store().read(name, next++))
                                        .toByteArray());
                    }
                });
    }

    /** Writes the segment's file from its copy. */
    void restore(Segment segment) throws IOException {
        verify(segment);
        try (SegmentKeeper.Hold hold = files.keeper().hold();
                InputStream in = open(nameOf(segment))) {
            Path part = hold.newPart();
            Files.copy(in, part);
            hold.publish(part, segment);
        }
    }

    /** Copies the head into a file, unless that is intact. */
    void writeHead(ChunkedSnapshot head) throws IOException {
        if (hasHead(head)) return;
        try (SegmentKeeper.Hold hold = files.keeper().hold();
                InputStream in = open(head)) {
            Path part = hold.newPart();
            Files.copy(in, part);
            EntityDirectory.sync(part);
            hold.rename(part, directory.fileOf(head));
            EntityDirectory.sync(directory.path());
        }
    }

    private boolean hasHead(ChunkedSnapshot head) throws IOException {
        if (!Files.exists(directory.fileOf(head))) return false;
        try (DigestInputStream in =
                new DigestInputStream(
                        Files.newInputStream(directory.fileOf(head)), RecordStream.sha256())) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest()).equals(head.digest());
        }
    }

    /** Writes the head's chunks from its file. False without an intact file. */
    boolean restoreHead(ChunkedSnapshot head) throws IOException {
        if (!hasHead(head)) return false;
        try (InputStream in = Files.newInputStream(directory.fileOf(head))) {
            for (int number = 0; number < head.chunks(); number++) {
                SnapshotReader.await(files.store().remove(head, number));
                SnapshotReader.await(
                        files.store()
                                .write(
                                        head,
                                        number,
                                        Payload.wrap(in.readNBytes(head.sizeOf(number)))));
            }
        }
        return true;
    }

    /** The caller has held this object's lock since it listed the store. */
    void keepOnly(Set<Segment> needed, List<ChunkStore.Held> stored) {
        if (stored.stream().noneMatch(each -> each.snapshot().isSegment())) return;
        Set<ChunkedSnapshot> kept =
                areWanted()
                        ? needed.stream().map(SegmentCopies::nameOf).collect(Collectors.toSet())
                        : Set.of();
        for (ChunkStore.Held each : stored) {
            if (each.snapshot().isSegment() && !kept.contains(each.snapshot())) {
                SnapshotReader.await(files.store().remove(each.snapshot()));
            }
        }
    }
}
