package io.ringfence.internal.replica.entity.levels;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Moves over the entries of {@link EntityPages} without allocating. */
public final class Cursor {
    private static final int LENGTHS_BYTES_MAX = 10;

    private byte[] bytes = new byte[0];
    private int limit;
    private int start;
    private int keyAt;
    private int valueAt;
    private int end;
    private boolean splice;

    public void open(byte[] page, int length) {
        bytes = page;
        limit = length;
        end = 0;
        advance();
    }

    /** Moves to the entity at that offset. */
    public void openAt(byte[] entities, int offset) {
        openAt(entities, offset, false);
    }

    public void openAt(byte[] entities, int offset, boolean isSplice) {
        splice = isSplice;
        bytes = entities;
        limit = entities.length;
        end = offset;
        advance();
    }

    /** Overwrites the page with a single entity. */
    public void set(byte[] key, byte[] value) {
        int most = LENGTHS_BYTES_MAX + key.length + value.length;
        if (bytes.length < most) bytes = new byte[most];
        int at = putLength(putLength(0, key.length), value.length);
        System.arraycopy(key, 0, bytes, at, key.length);
        System.arraycopy(value, 0, bytes, at + key.length, value.length);
        open(bytes, at + key.length + value.length);
    }

    private int putLength(int from, int length) {
        int at = from;
        int rest = length;
        for (; rest >= 0x80; rest >>>= 7) bytes[at++] = (byte) (rest | 0x80);
        bytes[at] = (byte) rest;
        return at + 1;
    }

    public boolean isValid() {
        return start < limit;
    }

    public void advance() {
        start = end;
        if (!isValid()) return;
        keyAt = start;
        int keyLength = takeLength();
        int valueLength = takeLength();
        valueAt = keyAt + keyLength;
        end = valueAt + valueLength;
        if (valueAt < keyAt || end < valueAt || end > limit) throw incomplete();
    }

    private int takeLength() {
        int length = 0;
        for (int shift = 0; keyAt < limit; shift += 7) {
            byte next = bytes[keyAt++];
            length |= (next & 0x7f) << shift;
            if (next >= 0) return length;
        }
        throw incomplete();
    }

    private static IllegalArgumentException incomplete() {
        return new IllegalArgumentException("a page ends inside an entity");
    }

    /** An empty value stands for a deletion. */
    public boolean isDeletion() {
        return valueAt == end;
    }

    /** Whether the value is a splice. Only a change in the heap can have one. */
    public boolean isSplice() {
        return splice;
    }

    public int size() {
        return end - start;
    }

    public void copyTo(ByteBuffer target) {
        target.put(bytes, start, size());
    }

    void copyTo(byte[] target, int at) {
        System.arraycopy(bytes, start, target, at, size());
    }

    /** Copies the key to the start of that array, or to a larger one, and returns the array. */
    public byte[] copyKeyTo(byte[] target) {
        byte[] into = target.length < keyLength() ? new byte[2 * keyLength()] : target;
        System.arraycopy(bytes, keyAt, into, 0, keyLength());
        return into;
    }

    public boolean isSame(Cursor other) {
        return Arrays.equals(bytes, start, end, other.bytes, other.start, other.end);
    }

    public int keyLength() {
        return valueAt - keyAt;
    }

    /** Unsigned. */
    public int keyByte(int position) {
        return bytes[keyAt + position] & 0xff;
    }

    public int compareKey(Cursor other) {
        return Arrays.compareUnsigned(
                bytes, keyAt, valueAt, other.bytes, other.keyAt, other.valueAt);
    }

    public int compareKey(byte[] key) {
        return Arrays.compareUnsigned(bytes, keyAt, valueAt, key, 0, key.length);
    }

    /** After the end of a page, this is still its last key. */
    public byte[] key() {
        return Arrays.copyOfRange(bytes, keyAt, valueAt);
    }

    public String id() {
        return text(0);
    }

    /** The key from that position on: see {@link EntityPages#key}. */
    public String text(int from) {
        StringBuilder id = new StringBuilder(valueAt - keyAt);
        int at = keyAt + from;
        while (at < valueAt) {
            int c = bytes[at++];
            if (c < 0) c &= 0x1f;
            while (at < valueAt && (bytes[at] & 0xc0) == 0x80) {
                c = (c << 6) | (bytes[at++] & 0x3f);
            }
            id.append((char) c);
        }
        return id.toString();
    }

    int valueLength() {
        return end - valueAt;
    }

    /** The eight bytes at that position of the value. */
    long valueLong(int position) {
        return ByteBuffer.wrap(bytes).getLong(valueAt + position);
    }

    public byte[] value() {
        return Arrays.copyOfRange(bytes, valueAt, end);
    }
}
