package io.ringfence.protocol.internal.log;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A run of consecutive entries of a log. They are objects while they are new. Later they are packed
 * into one array of bytes, which is little work for the garbage collector. One thread adds entries;
 * any thread may read those that were added.
 */
final class Segment {
    static final int SIZE = 256;

    /** Segments of larger entries are not packed: such entries are few, and costly to copy. */
    private static final int PACKED_BYTES_MAX = SIZE * 1_024;

    /** The encoded entries, one after the other. */
    static final class Packed {
        private final EntryFormat format;
        private final byte[] bytes;
        private final int[] ends = new int[SIZE];

        private Packed(EntryFormat format, Entry[] entries, int first) {
            this.format = format;
            int size = 0;
            for (int slot = first; slot < SIZE; slot++) {
                size += entries[slot].encoded(format).length;
                ends[slot] = size;
            }
            ByteBuffer all = ByteBuffer.allocate(size);
            for (int slot = first; slot < SIZE; slot++) all.put(entries[slot].encoded(format));
            this.bytes = all.array();
        }

        private Entry at(int slot) {
            return format.decode(
                    Arrays.copyOfRange(bytes, slot == 0 ? 0 : ends[slot - 1], ends[slot]));
        }
    }

    /** The slots before this one have no entries. */
    private final int first;

    /** For each slot, the total size of the group's entries up to it, including compacted ones. */
    private final long[] totals = new long[SIZE];

    /** An {@code Entry[]}, or {@link Packed}. */
    private volatile Object content = new Entry[SIZE];

    private int end;

    /** Whether the entries of a segment that stays unpacked have dropped their second copies. */
    private boolean shared;

    Segment(int first) {
        this.first = first;
        this.end = first;
    }

    Entry at(int slot) {
        Object now = content;
        return now instanceof Entry[] entries ? entries[slot] : ((Packed) now).at(slot);
    }

    long totalBytes(int slot) {
        return totals[slot];
    }

    /**
     * Adds the entry if that slot is the next free one.
     *
     * @return whether the slot contains this same object afterwards
     */
    @SuppressWarnings("ReferenceEquality") // the very same object is meant
    boolean offer(int slot, Entry entry, long totalBytes) {
        if (!(content instanceof Entry[] entries)) return false;
        if (slot != end) return entries[slot] == entry;
        entries[slot] = entry;
        totals[slot] = totalBytes;
        end++;
        return true;
    }

    /** A new segment with the entries in {@code [from, to)}. */
    Segment copy(int from, int to) {
        Segment copy = new Segment(from);
        for (int slot = from; slot < to; slot++) copy.offer(slot, at(slot), totals[slot]);
        return copy;
    }

    /** A segment with the entries in {@code [from, to)}, which retains no earlier entry objects. */
    Segment from(int from, int to) {
        return from > first && content instanceof Entry[] ? copy(from, to) : this;
    }

    /**
     * Packs a full segment, if its entries have been encoded.
     *
     * @return false if it was packed before
     */
    boolean pack() {
        if (!(content instanceof Entry[] entries)) return false;
        Entry last = entries[SIZE - 1];
        EntryFormat format = last.format();
        long bytes = totals[SIZE - 1] - totals[first] + entries[first].sizeBytes();
        if (format == null) return true;
        if (bytes > PACKED_BYTES_MAX) {
            if (!shared) for (int slot = first; slot < SIZE; slot++) entries[slot].share();
            shared = true;
            return true;
        }
        // Logs with the same entry have the same entries before it.
        Packed packed = last.packed;
        if (packed == null) packed = new Packed(format, entries, first);
        if (first == 0) last.packed = packed;
        content = packed;
        return true;
    }
}
