package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/**
 * Changes of entities in the order in which they were made, with a hash index. It only grows, so
 * each of its prefixes is an immutable map, and successive states share it. The changes are bytes
 * in a few arrays, which is little work for the garbage collector. Thread-safe.
 */
final class ChangeLog {
    /**
     * @param value empty for a deletion
     * @param freedBytes see {@link OrderedChanges#freedBytes}
     * @param isSplice whether the value is a {@link Splice}
     */
    record Change(byte[] key, byte[] value, int freedBytes, boolean isSplice) {
        Change(byte[] key, byte[] value, int freedBytes) {
            this(key, value, freedBytes, false);
        }

        Change {
            freedBytes = Math.min(freedBytes, (1 << FREED_BITS) - 1);
        }

        boolean isSame(Change other) {
            return freedBytes == other.freedBytes
                    && isSplice == other.isSplice
                    && Arrays.equals(key, other.key)
                    && Arrays.equals(value, other.value);
        }
    }

    private static final int FREED_BITS = 23;
    private static final long SPLICE_BIT = 1L << FREED_BITS;
    private static final int OFFSET_SHIFT = FREED_BITS + 1;
    private static final int OFFSET_BITS = 16;
    private static final int CHUNK_SHIFT = OFFSET_SHIFT + OFFSET_BITS;

    /** The number of a change, plus one, takes the low bits of a slot. */
    private static final long NUMBER_MASK = (1 << 24) - 1;

    private static final int CHUNK_BYTES_MIN = 256;
    private static final int CHUNK_BYTES_MAX = 1 << OFFSET_BITS;
    private static final int CAPACITY_MIN = 8;

    /** How many changes each page of a scan may have to sort. */
    private static final int UNSORTED_MAX = 512;

    /**
     * The changes from one number to before another, in the order of their keys.
     *
     * @param earlier has those before them; null if there are none
     */
    record Sorted(int from, int to, SortedChanges changes, Sorted earlier) {}

    /** Keeps clients from choosing keys that collide. No result depends on it. */
    private static final long SEED = ThreadLocalRandom.current().nextLong();

    /** The entities, encoded as in a page. */
    private final List<byte[]> chunks = new ArrayList<>();

    private final Cursor stored = new Cursor();
    private final Cursor added = new Cursor();

    /** For each change: see {@link #open}. */
    private long[] addresses = new long[CAPACITY_MIN];

    /** For each change, the previous one with the same hash, or -1. */
    private int[] previous = new int[CAPACITY_MIN];

    /** Open addressing: each hash with its newest change; 0 if the slot is free. */
    private long[] slots = new long[CAPACITY_MIN];

    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int size;
    private int usedSlots;

    /** Null until a scan needs it. */
    private volatile Sorted sorted;

    /** The last layer that has ended in this log. Weak, or old states would keep all later ones. */
    private volatile WeakReference<SharedLayer> ended = new WeakReference<>(null);

    /** The greatest length at which a layer has not ended. A race only costs a second copy. */
    private volatile int continuedAt = -1;

    /** Null if there is none. */
    SharedLayer ended() {
        return ended.get();
    }

    void end(SharedLayer layer) {
        ended = new WeakReference<>(layer);
    }

    boolean wasContinued(int length) {
        return length <= continuedAt;
    }

    void continueAt(int length) {
        if (length > continuedAt) continuedAt = length;
    }

    static long hash(byte[] key) {
        long hash = SEED;
        for (byte each : key) {
            hash = (hash ^ each) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash & ~NUMBER_MASK;
    }

    /**
     * An address is the chunk's number in its highest bits, the offset, the splice bit, and the
     * freed bytes.
     */
    static void open(Cursor cursor, List<byte[]> chunks, long address) {
        cursor.openAt(chunkOf(chunks, address), offsetOf(address), (address & SPLICE_BIT) != 0);
    }

    static byte[] chunkOf(List<byte[]> chunks, long address) {
        return chunks.get((int) (address >>> CHUNK_SHIFT));
    }

    static int offsetOf(long address) {
        return (int) (address >>> OFFSET_SHIFT) & (CHUNK_BYTES_MAX - 1);
    }

    static int freedBytes(long address) {
        return (int) address & ((1 << FREED_BITS) - 1);
    }

    /**
     * A log with the first {@code length} changes of this one, followed by that change. A replica
     * finds the changes of its local leader in place. Only another history needs a copy.
     */
    synchronized ChangeLog with(int length, Change change) {
        added.set(change.key(), change.value());
        if (length == size) {
            append(hash(change.key()), change);
            return this;
        }
        open(stored, chunks, addresses[length]);
        if (stored.isSame(added)
                && stored.isSplice() == change.isSplice()
                && freedBytes(addresses[length]) == change.freedBytes()) {
            return this;
        }
        ChangeLog copy = new ChangeLog();
        for (int number = 0; number < length; number++) {
            open(stored, chunks, addresses[number]);
            copy.with(number, opened(number, stored.key()));
        }
        return copy.with(length, change);
    }

    /** The change at which the cursor is. */
    private Change opened(int number, byte[] key) {
        return new Change(key, stored.value(), freedBytes(addresses[number]), stored.isSplice());
    }

    private void append(long hash, Change change) {
        if (size == NUMBER_MASK) {
            throw new IllegalStateException("too many changes without a snapshot");
        }
        if (added.size() > chunk.remaining()) {
            int doubled =
                    Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, 2 * chunk.capacity()));
            // A multiple of this entity's size wastes nothing on further ones like it.
            byte[] bytes = new byte[Math.max(1, doubled / added.size()) * added.size()];
            chunks.add(bytes);
            chunk = ByteBuffer.wrap(bytes);
        }
        if (size == addresses.length) {
            addresses = Arrays.copyOf(addresses, 2 * size);
            previous = Arrays.copyOf(previous, 2 * size);
        }
        addresses[size] =
                ((chunks.size() - 1L) << CHUNK_SHIFT)
                        | ((long) chunk.position() << OFFSET_SHIFT)
                        | (change.isSplice() ? SPLICE_BIT : 0)
                        | change.freedBytes();
        added.copyTo(chunk);
        int slot = slotOf(hash);
        boolean free = slots[slot] == 0;
        previous[size] = numberIn(slot);
        slots[slot] = hash | ++size;
        if (free && ++usedSlots > slots.length / 4 * 3) growSlots();
    }

    private int slotOf(long hash) {
        int slot = (int) (hash >>> Integer.SIZE) & (slots.length - 1);
        while (slots[slot] != 0 && (slots[slot] & ~NUMBER_MASK) != hash) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private int numberIn(int slot) {
        return (int) (slots[slot] & NUMBER_MASK) - 1;
    }

    private void growSlots() {
        long[] old = slots;
        slots = new long[2 * old.length];
        for (long each : old) if (each != 0) slots[slotOf(each & ~NUMBER_MASK)] = each;
    }

    /** The newest of the first {@code length} changes with that key; null if there is none. */
    synchronized Change get(int length, byte[] key, long hash) {
        for (int number = numberIn(slotOf(hash)); number >= 0; number = previous[number]) {
            if (number >= length) continue;
            open(stored, chunks, addresses[number]);
            if (stored.compareKey(key) == 0) return opened(number, key);
        }
        return null;
    }

    /** See {@link ChangeLayer#chain}. */
    synchronized byte[] chain(int length, byte[] key, long hash, List<Splice> splices) {
        for (int number = numberIn(slotOf(hash)); number >= 0; number = previous[number]) {
            if (number >= length) continue;
            open(stored, chunks, addresses[number]);
            if (stored.compareKey(key) != 0) continue;
            if (!stored.isSplice()) return stored.value();
            splices.add(new Splice(stored.value()));
        }
        return null;
    }

    /** Adds the chunks to that list, and returns the addresses of those changes within the list. */
    synchronized LongStream export(int from, int to, List<byte[]> allChunks) {
        long shift = (long) allChunks.size() << CHUNK_SHIFT;
        allChunks.addAll(chunks);
        return Arrays.stream(addresses, from, to).map(address -> address + shift);
    }

    /**
     * Nearly all of the first changes, or null. The result is kept for later scans. Its runs at
     * least double in size from the newest on, so they are few, and a change is seldom sorted
     * again.
     */
    Sorted sorted(int length) {
        Sorted known = sorted;
        while (known != null && known.to() > length) known = known.earlier();
        int from = known == null ? 0 : known.to();
        if (length - from <= UNSORTED_MAX) return known;
        for (;
                known != null && known.to() - known.from() < 2 * (length - from);
                known = known.earlier()) {
            from = known.from();
        }
        List<byte[]> own = new ArrayList<>();
        long[] all = export(from, length, own).toArray();
        Sorted now = new Sorted(from, length, new SortedChanges(own, all), known);
        sorted = now;
        return now;
    }
}
