package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;
import java.util.Arrays;
import java.util.List;

/**
 * The entries of a {@link Log} by position, as an immutable value. Arrays that grew from one
 * another share their segments. Appending to the longest of them writes behind its end, which the
 * others do not read. Appending to a shorter one copies one segment, and the list of the segments.
 *
 * <p>Only one thread may append to arrays that share segments; any thread may read.
 */
final class EntryArray {
    /** The newest segments stay objects, because their entries are yet to be sent and applied. */
    private static final int FRESH_SEGMENTS = 4;

    /** A segment whose entries were not encoded in time is retried for this many more. */
    private static final int RETRIED_SEGMENTS = 32;

    private final Segment[] segments;

    /** The slot of the first entry. Segments start at the same indexes in every log. */
    private final int offset;

    private final int size;

    private EntryArray(Segment[] segments, int offset, int size) {
        this.segments = segments;
        this.offset = offset;
        this.size = size;
    }

    /** An empty array for the entries after that index. */
    static EntryArray after(Index base) {
        return new EntryArray(new Segment[0], (int) (base.value() % Segment.SIZE), 0);
    }

    int size() {
        return size;
    }

    Entry at(int position) {
        int place = offset + position;
        return segments[place / Segment.SIZE].at(place % Segment.SIZE);
    }

    /** The total size of the group's entries up to that position, including compacted ones. */
    long totalBytes(int position) {
        int place = offset + position;
        return segments[place / Segment.SIZE].totalBytes(place % Segment.SIZE);
    }

    /** Appends entries. {@code totalBytes} is the size of all earlier ones. */
    EntryArray append(List<Entry> entries, long totalBytes) {
        Segment[] target = segments;
        int place = offset + size;
        long total = totalBytes;
        for (Entry entry : entries) {
            int number = place / Segment.SIZE;
            int slot = place % Segment.SIZE;
            total += entry.sizeBytes();
            if (number == target.length) target = Arrays.copyOf(target, 2 * number + 1);
            // The slot may have this entry already: events are folded when decided and when
            // written.
            if (target[number] != null && !target[number].offer(slot, entry, total)) {
                target = branch(target, place);
            }
            if (target[number] == null) {
                target[number] = new Segment(slot);
                pack(target, number - FRESH_SEGMENTS - 1);
            }
            target[number].offer(slot, entry, total);
            place++;
        }
        return new EntryArray(target, offset, place - offset);
    }

    /** The segments before that position, of which only the full ones are shared. */
    private Segment[] branch(Segment[] shared, int place) {
        int open = place / Segment.SIZE;
        int first = open == 0 ? offset : 0;
        Segment[] own = Arrays.copyOf(shared, open + 1);
        int end = place % Segment.SIZE;
        own[open] = end > first ? shared[open].copy(first, end) : null;
        return own;
    }

    private static void pack(Segment[] segments, int newest) {
        int number = newest;
        while (number >= Math.max(0, newest - RETRIED_SEGMENTS) && segments[number].pack()) {
            number--;
        }
    }

    /** A copy to which another thread may append. */
    EntryArray detached() {
        return new EntryArray(branch(segments, offset + size), offset, size);
    }

    /** The first {@code count} entries. */
    EntryArray first(int count) {
        return new EntryArray(segments, offset, count);
    }

    /** Without the first {@code count} entries, which can then be garbage collected. */
    EntryArray without(int count) {
        int place = offset + count;
        int slot = place % Segment.SIZE;
        int left = size - count;
        if (left == 0) return new EntryArray(new Segment[0], slot, 0);
        int last = (offset + size - 1) / Segment.SIZE;
        Segment[] rest = Arrays.copyOfRange(segments, place / Segment.SIZE, last + 1);
        rest[0] = rest[0].from(slot, Math.min(Segment.SIZE, slot + left));
        return new EntryArray(rest, slot, left);
    }
}
