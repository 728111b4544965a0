package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Level;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentIndex;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds single entries in the segments of one layout, within a limit of heap. A layout that fits
 * keeps the pages of each segment that was read. Of a larger one only indexes stay, from the top
 * level down, because each read visits those levels.
 *
 * <p>Segments of idempotency keys count apart, and get what the entities leave of the limit. Nearly
 * every such key that is looked up is new, so they keep an index and a {@link KeyFilter}.
 * Thread-safe.
 */
final class SegmentCache {
    private static final ThreadLocal<byte[]> PAGE =
            ThreadLocal.withInitial(() -> new byte[8 << 10]);

    /**
     * A filter costs as much as one read of a page for each this many keys. It is built after as
     * many reads.
     */
    private static final int KEYS_PER_READ = 256;

    /** What is known of one segment. Successive layouts share it. */
    private static final class Slot {
        private final Segment segment;
        private final boolean keepsIndex;
        private volatile SegmentIndex index;
        private volatile HashedPages pages;
        private volatile KeyFilter filter;
        private final AtomicInteger reads = new AtomicInteger();

        Slot(Segment segment, boolean keepsIndex) {
            this.segment = segment;
            this.keepsIndex = keepsIndex;
        }

        boolean excludes(long hash) {
            KeyFilter known = filter;
            return known != null && known.excludes(hash);
        }
    }

    private final List<Level> levels;
    private final SegmentSource source;
    private final boolean keepsPages;

    /** By level, and by segment. */
    private final Slot[][] slots;

    private final long sizeBytes;
    private volatile boolean complete;

    /**
     * @param keptBytes pages may take twice as much. Indexes leave a quarter of that to {@link
     *     EntityCache}
     * @param previous may be null
     */
    SegmentCache(
            SegmentLayout layout, SegmentSource source, long keptBytes, SegmentCache previous) {
        this.levels = layout.levels();
        this.source = source;
        long allBytes =
                levels.stream()
                        .flatMap(level -> level.segments().stream())
                        .filter(each -> !each.hasRecords())
                        .mapToLong(each -> each.pageBytes() + HashedPages.heapBytes(each.entries()))
                        .sum();
        this.keepsPages = allBytes <= 2 * keptBytes;
        Map<Segment, Slot> known = new HashMap<>();
        if (previous != null && previous.keepsPages == keepsPages) {
            previous.all().forEach(slot -> known.put(slot.segment, slot));
        }
        this.slots = new Slot[levels.size()][];
        Arrays.setAll(slots, level -> new Slot[levels.get(level).segments().size()]);
        long indexBytesMax = keptBytes * 3 / 2;
        long ofEntities =
                allot(false, keepsPages ? 0 : indexBytesMax, known) + (keepsPages ? allBytes : 0);
        long leftBytes = (keepsPages ? 2 * keptBytes : indexBytesMax) - ofEntities;
        this.sizeBytes = ofEntities + allot(true, leftBytes, known);
        this.complete = hasAllPages();
    }

    /**
     * Makes the slots of one sort of segment, and returns what their indexes and filters may take.
     */
    private long allot(boolean ofRecords, long bytesMax, Map<Segment, Slot> known) {
        long bytes = 0;
        for (int level = 0; level < slots.length; level++) {
            for (int i = 0; i < slots[level].length; i++) {
                Segment each = levels.get(level).segments().get(i);
                if (each.hasRecords() != ofRecords) continue;
                int own = each.indexBytes() + (ofRecords ? KeyFilter.heapBytes(each) : 0);
                boolean keepsIndex = bytes + own <= bytesMax;
                if (keepsIndex) bytes += own;
                Slot old = known.get(each);
                slots[level][i] =
                        old != null && old.keepsIndex == keepsIndex
                                ? old
                                : new Slot(each, keepsIndex);
            }
        }
        return bytes;
    }

    private Stream<Slot> all() {
        return Stream.of(slots).flatMap(Stream::of);
    }

    private boolean hasAllPages() {
        return all().allMatch(slot -> slot.pages != null || slot.segment.hasRecords());
    }

    /**
     * Reads the pages of the segments that the previous cache lacks, if that was in use. Blocks.
     */
    void succeed(SegmentCache previous) {
        if (!keepsPages || previous.all().allMatch(slot -> slot.pages == null)) return;
        Set<Segment> earlier = previous.all().map(slot -> slot.segment).collect(Collectors.toSet());
        all().filter(slot -> !slot.segment.hasRecords() && !earlier.contains(slot.segment))
                .forEach(this::pages);
    }

    boolean fits(long keptBytes) {
        return sizeBytes <= 2 * keptBytes;
    }

    boolean keepsPages() {
        return keepsPages;
    }

    /** Whether no entity needs the disk. */
    boolean isComplete() {
        return complete;
    }

    boolean isInMemory(byte[] key) {
        if (complete || !keepsPages) return complete;
        for (int level = 0; level < slots.length; level++) {
            Slot slot = slot(level, key);
            if (slot != null && slot.pages == null) return false;
        }
        return true;
    }

    /** Whether the filters show that there is no record with that key. Never blocks. */
    boolean lacksRecord(byte[] key) {
        long hash = ChangeLog.hash(key);
        for (int level = 0; level < slots.length; level++) {
            Slot slot = slot(level, key);
            if (slot != null && !slot.excludes(hash)) return false;
        }
        return true;
    }

    /** Null if there is no such record. */
    byte[] record(byte[] key) {
        long hash = ChangeLog.hash(key);
        for (int level = 0; level < slots.length; level++) {
            Slot slot = slot(level, key);
            if (slot == null || slot.excludes(hash)) continue;
            byte[] value = read(slot, key);
            if (slot.keepsIndex
                    && slot.reads.getAndIncrement() == slot.segment.entries() / KEYS_PER_READ) {
                slot.filter = new KeyFilter(source, slot.segment);
            }
            if (value != null) return value;
        }
        return null;
    }

    private Slot slot(int level, byte[] key) {
        int number = levels.get(level).segmentOf(key);
        return number < 0 ? null : slots[level][number];
    }

    /** Null if there is no such entry. Afterwards {@link #isInMemory} holds, if pages are kept. */
    byte[] get(byte[] key) {
        boolean loads = keepsPages && !complete;
        byte[] found = null;
        for (int level = 0; level < slots.length && (found == null || loads); level++) {
            Slot slot = slot(level, key);
            if (slot == null) continue;
            byte[] value = keepsPages ? pages(slot).find(key) : read(slot, key);
            if (found == null) found = value;
        }
        return found == null || found.length == 0 ? null : found;
    }

    private HashedPages pages(Slot slot) {
        HashedPages known = slot.pages;
        if (known != null) return known;
        synchronized (slot) {
            if (slot.pages == null) slot.pages = HashedPages.read(source, slot.segment);
        }
        complete = hasAllPages();
        return slot.pages;
    }

    private byte[] read(Slot slot, byte[] key) {
        SegmentIndex index = slot.index;
        if (index == null) {
            index = SegmentIndex.read(source, slot.segment);
            if (slot.keepsIndex) slot.index = index;
        }
        int page = index.pageOf(key);
        int length = index.length(page, page + 1);
        byte[] into = length <= PAGE.get().length ? PAGE.get() : new byte[length];
        index.readPages(source, page, page + 1, into);
        return EntityPages.find(into, length, key);
    }
}
