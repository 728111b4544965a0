package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.Run;
import java.util.List;

/**
 * The newest change of each entity, in the order of the keys. It sorts by a copy of seven bytes of
 * each key at a time, because each comparison of the keys themselves would miss the CPU's cache.
 * Not thread-safe.
 */
final class SortedChanges implements Run {
    private static final int PART_BYTES = Long.BYTES - 1;
    private static final long SUPERSEDED = -1;

    /** The CPU fetches this many changes from memory together. */
    private static final int FETCHED = 32;

    private static final int CACHE_LINE_BYTES = 64;

    private final List<byte[]> chunks;
    private final long[] addresses;
    private final Cursor cursor = new Cursor();
    private int size;
    private int next;

    /** Whether the cursor is at the next change. */
    private boolean peeked;

    @SuppressWarnings("UnusedVariable") // keeps the compiler from removing the reads
    private int fetchedSum;

    /**
     * @param addresses see {@link ChangeLog#export}; a newer change has a higher one. The array is
     *     sorted in place
     */
    SortedChanges(List<byte[]> chunks, long[] addresses) {
        this.chunks = chunks;
        this.addresses = addresses;
        sort(new long[addresses.length], 0, addresses.length, 0);
        for (int i = 0; i < addresses.length; i++) {
            if (addresses[i] != SUPERSEDED) addresses[size++] = addresses[i];
        }
    }

    private SortedChanges(SortedChanges all) {
        this.chunks = all.chunks;
        this.addresses = all.addresses;
        this.size = all.size;
    }

    /** Another pass over these changes, from that key on. Thread-safe. */
    SortedChanges from(byte[] key) {
        SortedChanges rest = new SortedChanges(this);
        int end = size;
        while (rest.next < end) {
            int middle = (rest.next + end) >>> 1;
            if (rest.at(addresses[middle]).compareKey(key) < 0) rest.next = middle + 1;
            else end = middle;
        }
        return rest;
    }

    private Cursor at(long address) {
        ChangeLog.open(cursor, chunks, address);
        return cursor;
    }

    /** The keys in that range are equal before the depth. */
    private void sort(long[] parts, int from, int to, int depth) {
        for (int i = from; i < to; i++) parts[i] = part(at(addresses[i]), depth);
        RadixSort.sort(parts, addresses, from, to);
        int start = from;
        while (start < to) {
            int end = start + 1;
            while (end < to && parts[end] == parts[start]) end++;
            boolean keysEnded = (byte) parts[start] <= PART_BYTES;
            if (keysEnded) keepNewest(start, end);
            else if (end - start > 1) sort(parts, start, end, depth + PART_BYTES);
            start = end;
        }
    }

    /** The next bytes of the key, padded with zeros, and how many bytes remain, up to eight. */
    private static long part(Cursor entity, int depth) {
        int remaining = Math.min(Long.BYTES, entity.keyLength() - depth);
        long part = 0;
        for (int i = 0; i < PART_BYTES; i++) {
            part = (part | (i < remaining ? entity.keyByte(depth + i) : 0)) << Byte.SIZE;
        }
        return part | remaining;
    }

    private void keepNewest(int from, int to) {
        for (int i = from + 1; i < to; i++) {
            addresses[from] = Math.max(addresses[from], addresses[i]);
            addresses[i] = SUPERSEDED;
        }
    }

    @Override
    public Cursor peek() {
        if (peeked) return cursor;
        if (next == size) return null;
        if (next % FETCHED == 0) fetch(Math.min(size, next + FETCHED));
        peeked = true;
        return at(addresses[next]);
    }

    @Override
    public void skip() {
        peeked = false;
        next++;
    }

    /** These reads do not depend on each other, so their cache misses overlap. */
    private void fetch(int to) {
        for (int i = next; i < to; i++) {
            byte[] chunk = ChangeLog.chunkOf(chunks, addresses[i]);
            int offset = ChangeLog.offsetOf(addresses[i]);
            for (int line = 0; line < 3; line++) {
                fetchedSum += chunk[Math.min(chunk.length - 1, offset + line * CACHE_LINE_BYTES)];
            }
        }
    }
}
