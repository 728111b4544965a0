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
import java.util.concurrent.atomic.LongAdder;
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
     * many reads, or ahead of them if the previous layout had as many lookups.
     */
    private static final int KEYS_PER_READ = 256;

    /** What is known of one segment. Successive layouts share it. */
    private static final class Slot {
        private final Segment segment;
        private final boolean keepsIndex;

        /** For each key; 0 without a filter. */
        private final int filterBits;

        private volatile SegmentIndex index;
        private volatile HashedPages pages;
        private volatile KeyFilter filter;
        private final AtomicInteger reads = new AtomicInteger();

        Slot(Segment segment, boolean keepsIndex, int filterBits) {
            this.segment = segment;
            this.keepsIndex = keepsIndex;
            this.filterBits = filterBits;
        }

        /** A level whose size wavers must not build all its filters again at each snapshot. */
        boolean suits(boolean withIndex, int bits) {
            return keepsIndex == withIndex && filterBits <= bits && filterBits >= bits - 1;
        }

        void buildFilter(SegmentSource source) {
            if (filter == null) filter = new KeyFilter(source, segment, filterBits);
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

    /** Of records. A follower has none, and so builds no filter. */
    private final LongAdder lookups = new LongAdder();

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
        long bytes = keepsPages ? allBytes : 0;
        for (int level = 0; level < slots.length; level++) {
            bytes += allot(level, false, keepsPages ? 0 : indexBytesMax - bytes, known);
        }
        long bytesMax = keepsPages ? 2 * keptBytes : indexBytesMax;
        for (int level = 0; level < slots.length; level++) {
            bytes += allot(level, true, bytesMax - bytes, known);
        }
        this.sizeBytes = bytes;
        this.complete = hasAllPages();
    }

    /**
     * Makes a level's slots for one sort of segment, and returns what their indexes and filters may
     * take. The filters share what the indexes leave, because a coarse filter for each segment
     * spares more reads than a fine one for some.
     */
    private long allot(int level, boolean ofRecords, long bytesMax, Map<Segment, Slot> known) {
        List<Segment> all = levels.get(level).segments();
        int filterBits = KeyFilter.bitsPerKey(all, ofRecords ? bytesMax : 0);
        long bytes = 0;
        for (int i = 0; i < all.size(); i++) {
            Segment each = all.get(i);
            if (each.hasRecords() != ofRecords) continue;
            boolean keepsIndex = bytes + each.indexBytes() <= bytesMax;
            Slot old = known.get(each);
            Slot slot =
                    old != null && old.suits(keepsIndex, filterBits)
                            ? old
                            : new Slot(each, keepsIndex, filterBits);
            if (keepsIndex) bytes += each.indexBytes() + KeyFilter.heapBytes(each, slot.filterBits);
            slots[level][i] = slot;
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
     * Reads the pages and builds the filters of the segments that the previous cache lacks, as far
     * as that was in use. Blocks.
     */
    void succeed(SegmentCache previous) {
        boolean readsPages = keepsPages && previous.all().anyMatch(slot -> slot.pages != null);
        long keysLeft = previous.lookups.sum() * KEYS_PER_READ;
        if (!readsPages && keysLeft == 0) return;
        Set<Segment> earlier = previous.all().map(slot -> slot.segment).collect(Collectors.toSet());
        for (Slot slot : all().filter(each -> !earlier.contains(each.segment)).toList()) {
            if (readsPages && !slot.segment.hasRecords()) pages(slot);
            if (slot.filterBits > 0 && slot.segment.entries() <= keysLeft) {
                keysLeft -= slot.segment.entries();
                slot.buildFilter(source);
            }
        }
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
        lookups.increment();
        long hash = KeyFilter.hash(key, key.length);
        for (int level = 0; level < slots.length; level++) {
            Slot slot = slot(level, key);
            if (slot != null && !slot.excludes(hash)) return false;
        }
        return true;
    }

    /** Null if there is no such record. */
    byte[] record(byte[] key) {
        long hash = KeyFilter.hash(key, key.length);
        for (int level = 0; level < slots.length; level++) {
            Slot slot = slot(level, key);
            if (slot == null || slot.excludes(hash)) continue;
            byte[] value = read(slot, key);
            if (slot.filterBits > 0
                    && slot.reads.getAndIncrement() == slot.segment.entries() / KEYS_PER_READ) {
                slot.buildFilter(source);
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
