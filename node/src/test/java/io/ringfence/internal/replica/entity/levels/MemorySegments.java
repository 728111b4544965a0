package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.Payload;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A replica's layout, with its segments in memory. */
final class MemorySegments implements SegmentStore {
    SegmentLayout layout = SegmentLayout.EMPTY;
    long writtenBytes;

    /** The most that the segments have taken at one time. */
    long peakBytes;

    private final Merges.Sizes sizes;
    private final Map<Segment, byte[]> files = new HashMap<>();
    private final ByteArrayOutputStream open = new ByteArrayOutputStream();

    MemorySegments(Merges.Sizes sizes) {
        this.sizes = sizes;
    }

    /** Takes a snapshot after that many changes. */
    MemorySegments upTo(ChangeHistory history, int count) {
        layout =
                new Merges(sizes, this).after(layout, history.between((int) layout.count(), count));
        keepOnly(layout.levels());
        return this;
    }

    MemorySegments after(ChangeHistory history) {
        return upTo(history, history.size());
    }

    byte[] bytesOf(Segment segment) {
        return files.get(segment);
    }

    byte[] head() {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        layout.records().forEachRemaining(head::writeBytes);
        return head.toByteArray();
    }

    List<Map.Entry<String, Payload>> from(String id) {
        return layout.from(EntityPages.key(id), this).withoutDeletions().stream(
                        any -> true, each -> Map.entry(each.id(), Payload.wrap(each.value())))
                .toList();
    }

    @Override
    public void read(Segment segment, int offset, byte[] into, int length) {
        System.arraycopy(files.get(segment), offset, into, 0, length);
    }

    @Override
    public void append(byte[] bytes, int length) {
        open.write(bytes, 0, length);
        writtenBytes += length;
    }

    @Override
    public void seal(Segment segment) {
        files.put(segment, open.toByteArray());
        peakBytes = Math.max(peakBytes, files.keySet().stream().mapToLong(Segment::bytes).sum());
        open.reset();
    }

    @Override
    public void replaced(Segment segment) {
        files.remove(segment);
    }

    @Override
    public void keepOnly(List<Level> levels) {
        files.keySet()
                .retainAll(
                        levels.stream()
                                .flatMap(level -> level.segments().stream())
                                .collect(Collectors.toSet()));
    }
}
