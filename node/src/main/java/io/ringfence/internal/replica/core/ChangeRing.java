package io.ringfence.internal.replica.core;

import io.ringfence.api.Codec;
import io.ringfence.internal.replica.state.DeferredChange;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A queue of changes in the order of their indexes. Small changes are bytes in one circular buffer
 * until a watch reads them: most are never read, and long-lived objects burden the garbage
 * collector. Not thread-safe.
 */
final class ChangeRing<R> {
    /** A larger change keeps its own array, which is cheaper than copying it into the buffer. */
    static final int ENCODED_BYTES_MAX = 1_024;

    private static final int CAPACITY_MIN = 16;

    // The fields of a change. The start counts all bytes that were ever written to the buffer.
    private static final int EPOCH = 0;
    private static final int INDEX = 1;
    private static final int START = 2;
    private static final int BYTES = 3;
    private static final int FIELDS = 4;

    private final Codec<?, R> codec;
    private long[] fields;

    /** Null for a change that is only in the buffer. */
    private List<KeptChange<R>> objects;

    private byte[] buffer;
    private long written;
    private int oldest;
    private int size;

    ChangeRing(Codec<?, R> codec) {
        this.codec = codec;
        clear();
    }

    void clear() {
        oldest = 0;
        size = 0;
        fields = new long[CAPACITY_MIN * FIELDS];
        objects = new ArrayList<>(Collections.nCopies(CAPACITY_MIN, null));
        buffer = new byte[CAPACITY_MIN];
    }

    int size() {
        return size;
    }

    /** The log index of a change. The oldest change is at position 0. */
    long index(int position) {
        return field(position, INDEX);
    }

    /** The encoded size of a change, and what its deferred part takes. */
    int bytes(int position) {
        return (int) field(position, BYTES);
    }

    KeptChange<R> get(int position) {
        int slot = slot(position);
        if (objects.get(slot) == null) {
            EntryId at = EntryId.of(field(position, EPOCH), index(position));
            objects.set(
                    slot,
                    new KeptChange<>(
                            at, read(field(position, START), bytes(position)), null, codec));
        }
        return objects.get(slot);
    }

    /** Null unless that change is deferred. */
    KeptChange<R> deferred(int position) {
        KeptChange<R> kept = objects.get(slot(position));
        return kept == null || kept.deferred() == null ? null : kept;
    }

    /** Replaces a deferred change with the whole one. */
    void complete(int position, byte[] encoded) {
        int slot = slot(position);
        objects.set(slot, new KeptChange<>(objects.get(slot).at(), encoded, null, codec));
        fields[slot * FIELDS + BYTES] = encoded.length;
    }

    /**
     * @param deferred null unless the bytes are only its head
     */
    void add(EntryId at, byte[] encoded, DeferredChange<R> deferred) {
        if (size == objects.size()) resizeSlots(2 * size);
        boolean small = deferred == null && encoded.length <= ENCODED_BYTES_MAX;
        long needed = bufferedBytes() + (small ? encoded.length : 0);
        if (needed > buffer.length) resizeBuffer(needed);
        int slot = slot(size++);
        fields[slot * FIELDS + EPOCH] = at.epoch().value();
        fields[slot * FIELDS + INDEX] = at.index().value();
        fields[slot * FIELDS + START] = written;
        fields[slot * FIELDS + BYTES] =
                encoded.length + (deferred == null ? 0L : deferred.heapBytes());
        if (small) write(encoded);
        else objects.set(slot, new KeptChange<>(at, encoded, deferred, codec));
    }

    /** Frees memory when little of it is in use, because the groups of a node share a limit. */
    void removeOldest() {
        if (objects.get(oldest) != null) objects.set(oldest, null);
        oldest = slot(1);
        size--;
        if (size < objects.size() / 4 && size > CAPACITY_MIN) resizeSlots(objects.size() / 2);
        if (bufferedBytes() < buffer.length / 4 && buffer.length > 4 * ENCODED_BYTES_MAX) {
            resizeBuffer(bufferedBytes());
        }
    }

    private int slot(int position) {
        return (oldest + position) & (objects.size() - 1);
    }

    private long field(int position, int field) {
        return fields[slot(position) * FIELDS + field];
    }

    private long bufferedBytes() {
        return size == 0 ? 0 : written - field(0, START);
    }

    private void resizeSlots(int capacity) {
        long[] moved = new long[capacity * FIELDS];
        List<KeptChange<R>> movedObjects = new ArrayList<>(Collections.nCopies(capacity, null));
        for (int position = 0; position < size; position++) {
            System.arraycopy(fields, slot(position) * FIELDS, moved, position * FIELDS, FIELDS);
            movedObjects.set(position, objects.get(slot(position)));
        }
        fields = moved;
        objects = movedObjects;
        oldest = 0;
    }

    private void resizeBuffer(long neededBytes) {
        byte[] kept = read(written - bufferedBytes(), (int) bufferedBytes());
        buffer = new byte[Math.toIntExact(neededBytes + neededBytes / 2 + CAPACITY_MIN)];
        written -= kept.length;
        write(kept);
    }

    private void write(byte[] bytes) {
        int at = (int) (written % buffer.length);
        int first = Math.min(bytes.length, buffer.length - at);
        System.arraycopy(bytes, 0, buffer, at, first);
        System.arraycopy(bytes, first, buffer, 0, bytes.length - first);
        written += bytes.length;
    }

    private byte[] read(long start, int length) {
        byte[] bytes = new byte[length];
        int at = (int) (start % buffer.length);
        int first = Math.min(length, buffer.length - at);
        System.arraycopy(buffer, at, bytes, 0, first);
        System.arraycopy(buffer, 0, bytes, first, length - first);
        return bytes;
    }
}
