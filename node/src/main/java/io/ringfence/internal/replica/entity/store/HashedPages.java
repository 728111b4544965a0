package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentIndex;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import java.util.ArrayList;
import java.util.List;

/**
 * A hash index over {@link EntityPages} in the heap. A lookup touches two places in memory, where a
 * search for the page and within the page touches dozens. Immutable and thread-safe.
 */
final class HashedPages {
    /** An entity starts within the first 8 KiB of its page. */
    private static final int OFFSET_BITS = 13;

    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
    private static final long ADDRESS_MASK = (1L << (OFFSET_BITS + Integer.SIZE)) - 1;

    private final byte[][] pages;

    /** Open addressing: a part of the hash, the page's number plus one, and the offset; or 0. */
    private final long[] slots;

    HashedPages(List<byte[]> pages, long entities) {
        this.pages = pages.toArray(byte[][]::new);
        this.slots = new long[Math.toIntExact(heapBytes(entities) / Long.BYTES)];
        for (int number = 0; number < this.pages.length; number++) add(number);
    }

    /** Reads a whole segment. Blocks. */
    static HashedPages read(SegmentSource source, Segment segment) {
        SegmentIndex index = SegmentIndex.read(source, segment);
        List<byte[]> pages = new ArrayList<>();
        for (int page = 0; page < index.pages(); page++) {
            pages.add(new byte[index.length(page, page + 1)]);
            index.readPages(source, page, page + 1, pages.get(page));
        }
        return new HashedPages(pages, segment.entries());
    }

    /** What the index takes beside the pages. A third of its slots stay free. */
    static long heapBytes(long entities) {
        return (entities + entities / 2 + 1) * Long.BYTES;
    }

    private void add(int number) {
        long address = (number + 1L) << OFFSET_BITS;
        Cursor each = new Cursor();
        for (each.open(pages[number], pages[number].length); each.isValid(); each.advance()) {
            long hash = ChangeLog.hash(each.key());
            int slot = firstSlot(hash);
            while (slots[slot] != 0) slot = nextSlot(slot);
            slots[slot] = tag(hash) | address;
            address += each.size();
        }
    }

    /** Null if there is no such entry. */
    byte[] find(byte[] key) {
        long hash = ChangeLog.hash(key);
        Cursor stored = new Cursor();
        for (int slot = firstSlot(hash); slots[slot] != 0; slot = nextSlot(slot)) {
            if ((slots[slot] & ~ADDRESS_MASK) != tag(hash)) continue;
            long address = slots[slot] & ADDRESS_MASK;
            stored.openAt(
                    pages[(int) (address >>> OFFSET_BITS) - 1], (int) (address & OFFSET_MASK));
            if (stored.compareKey(key) == 0) return stored.value();
        }
        return null;
    }

    private int firstSlot(long hash) {
        return (int) (((hash >>> Integer.SIZE) * slots.length) >>> Integer.SIZE);
    }

    private int nextSlot(int slot) {
        return slot + 1 == slots.length ? 0 : slot + 1;
    }

    /** The bits of the hash that do not choose the slot. */
    private static long tag(long hash) {
        return (hash << Integer.SIZE) & ~ADDRESS_MASK;
    }
}
