package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Level;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import io.ringfence.internal.replica.entity.levels.SegmentStore;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes the new segments of one snapshot. Most of them are merged again by its later steps, so
 * they are made durable as late as possible. They get their names only at the end: until then
 * nothing else can need one, and it is deleted as soon as a step replaces it. Blocks, and throws
 * {@link StateUnavailable} if the disk fails. Not thread-safe.
 */
final class SnapshotDraft implements SegmentStore, AutoCloseable {
    /** The operating system would write more than these 256 MiB back by itself, at full speed. */
    private static final int UNFLUSHED_SWEEPS_MAX = 4;

    private final EntityDirectory directory;
    private final SegmentSource earlier;
    private final SegmentKeeper.Hold hold;
    private final SnapshotPacer pacer;
    private final long unflushedBytesMax;

    /** The files of the new segments that no step has replaced. */
    private final Map<Segment, Path> parts = new LinkedHashMap<>();

    /** The oldest comes first. */
    private final Set<Segment> unflushed = new LinkedHashSet<>();

    private long unflushedBytes;
    private Path openPart;
    private OutputStream open;

    SnapshotDraft(EntityFiles files, Merges.Sizes sizes, SnapshotPacer pacer) {
        this.directory = files.directory();
        this.earlier = files.repair().mendingNow();
        this.hold = files.keeper().hold();
        this.pacer = pacer;
        this.unflushedBytesMax = (long) UNFLUSHED_SWEEPS_MAX * sizes.sweepBytes();
    }

    SegmentKeeper.Hold hold() {
        return hold;
    }

    @Override
    public void read(Segment segment, int offset, byte[] into, int length) throws IOException {
        Path part = parts.get(segment);
        EntityDirectory.read(part == null ? directory.fileOf(segment) : part, offset, into, length);
    }

    @Override
    public boolean mend(Segment segment, IOException failure) {
        return !parts.containsKey(segment) && earlier.mend(segment, failure);
    }

    @Override
    public void searching(Segment segment) {
        pacer.searching(segment.bytes());
    }

    @Override
    public void append(byte[] bytes, int length) {
        pacer.writing(length);
        try {
            if (open == null) {
                openPart = hold.newPart();
                open = new FileOutputStream(openPart.toFile());
            }
            open.write(bytes, 0, length);
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    @Override
    public void seal(Segment segment) {
        try {
            open.close();
            open = null;
            parts.put(segment, openPart);
            unflushed.add(segment);
            unflushedBytes += segment.bytes();
            while (unflushedBytes > unflushedBytesMax) flushOldest();
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    private void flushOldest() throws IOException {
        Segment oldest = unflushed.iterator().next();
        EntityDirectory.sync(parts.get(oldest));
        unflushed.remove(oldest);
        unflushedBytes -= oldest.bytes();
        pacer.flushed(oldest.bytes());
    }

    @Override
    public void keepOnly(List<Level> levels) {
        Set<Segment> replaced = new HashSet<>(parts.keySet());
        levels.forEach(level -> level.segments().forEach(replaced::remove));
        replaced.forEach(this::replaced);
    }

    /** So all steps of one snapshot take no more room than the largest of their results. */
    @Override
    public void replaced(Segment segment) {
        Path part = parts.remove(segment);
        if (part == null) return;
        try {
            Files.delete(part);
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
        if (unflushed.remove(segment)) unflushedBytes -= segment.bytes();
        pacer.removed(segment.bytes());
    }

    /** Makes the new segments of that layout durable, and reads them back. */
    void finish(SegmentLayout layout) {
        keepOnly(layout.allLevels());
        pacer.merged(parts.keySet().stream().mapToLong(Segment::bytes).sum());
        try {
            for (Segment each : parts.keySet()) {
                hold.publish(parts.get(each), each);
                if (unflushed.remove(each)) pacer.flushed(each.bytes());
                pacer.published(each.bytes());
            }
            if (openPart != null) EntityDirectory.sync(directory.path());
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }

    /** The next sweep removes what nothing else needs. */
    @Override
    public void close() {
        try (hold) {
            if (open != null) open.close();
        } catch (IOException e) {
            throw directory.unwritable(e);
        }
    }
}
