package io.ringfence.entity.internal.store;

import io.ringfence.entity.internal.store.EntityPages.Cursor;
import java.util.Arrays;
import java.util.List;

/**
 * The newest change of each entity, in the order of the keys. It sorts numbers that contain four
 * bytes of a key at a time, because each comparison of the keys themselves would miss the CPU's
 * cache. Not thread-safe.
 */
final class SortedChanges {
    private static final int DIGITS = 4;

    /** A digit is a byte plus one, or 0 after the end of the key. */
    private static final int DIGIT_BITS = 9;

    private static final int NUMBER_BITS = Long.SIZE - 1 - DIGITS * DIGIT_BITS;
    private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;
    private static final long SUPERSEDED = -1;

    private final List<byte[]> chunks;
    private final long[] addresses;
    private final Cursor cursor = new Cursor();

    /** The low bits are positions in {@link #addresses}. */
    private final long[] order;

    private int size;
    private int next;
    private boolean deletion;

    /**
     * @param addresses see {@link ChangeLog#export}; the oldest comes first
     * @param fromKey earlier keys are left out
     */
    SortedChanges(List<byte[]> chunks, long[] addresses, byte[] fromKey) {
        if (addresses.length > NUMBER_MASK) {
            throw new IllegalStateException("too many changes without a snapshot");
        }
        this.chunks = chunks;
        this.addresses = addresses;
        this.order = new long[addresses.length];
        for (int number = 0; number < addresses.length; number++) {
            if (fromKey.length == 0 || at(number).compareTo(fromKey) >= 0) order[size++] = number;
        }
        sort(0, size, 0);
    }

    private Cursor at(long ordered) {
        ChangeLog.open(cursor, chunks, addresses[(int) (ordered & NUMBER_MASK)]);
        return cursor;
    }

    /** The keys in that range are equal before the depth. */
    private void sort(int from, int to, int depth) {
        for (int i = from; i < to; i++) {
            order[i] = (digits(at(order[i]), depth) << NUMBER_BITS) | (order[i] & NUMBER_MASK);
        }
        Arrays.sort(order, from, to);
        int start = from;
        while (start < to) {
            long digits = order[start] >>> NUMBER_BITS;
            int end = start + 1;
            while (end < to && order[end] >>> NUMBER_BITS == digits) end++;
            boolean keysEnded = digits % (1 << DIGIT_BITS) == 0;
            if (keysEnded) Arrays.fill(order, start, end - 1, SUPERSEDED);
            else if (end - start > 1) sort(start, end, depth + DIGITS);
            start = end;
        }
    }

    private static long digits(Cursor entity, int depth) {
        long digits = 0;
        for (int i = 0; i < DIGITS; i++) {
            digits = (digits << DIGIT_BITS) | (entity.keyByte(depth + i) + 1);
        }
        return digits;
    }

    /** The next change, which is valid until the next call; null after the last. */
    Cursor next() {
        while (next < size && order[next] == SUPERSEDED) next++;
        if (next == size) return null;
        deletion = ChangeLog.isDeletion(addresses[(int) (order[next] & NUMBER_MASK)]);
        return at(order[next++]);
    }

    /** Whether the change that {@link #next} has returned deletes its entity. */
    boolean isDeletion() {
        return deletion;
    }
}
