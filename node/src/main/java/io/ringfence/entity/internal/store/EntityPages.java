package io.ringfence.entity.internal.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * The records of a snapshot of entities. Replicas compare their digests, so the records depend only
 * on the state, and nothing here may change without a new data format.
 *
 * <p>The first record is a version byte, and the count of changes in eight bytes. Each further one
 * is a page: as many entities as fit into 8 KiB, and at least one, in the order of their ids. An
 * entity is the lengths of its key and its value as varints, the key, and the value.
 */
final class EntityPages {
    private static final int PAGE_BYTES = 8 << 10;
    private static final byte VERSION = 1;
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    private EntityPages() {}

    /** Entities in the order of their ids. */
    interface Sorted {
        /** The next entity, which is valid until {@link #skip}; null after the last. */
        Cursor peek();

        void skip();
    }

    static byte[] head(long count) {
        return ByteBuffer.allocate(HEAD_BYTES).put(VERSION).putLong(count).array();
    }

    /** Takes the first record. */
    static long count(Iterator<byte[]> records) {
        byte[] head = records.hasNext() ? records.next() : new byte[0];
        if (head.length != HEAD_BYTES || head[0] != VERSION) {
            throw new IllegalArgumentException("the snapshot does not contain entities");
        }
        return ByteBuffer.wrap(head).getLong(1);
    }

    /**
     * An id in CESU-8. Unlike UTF-8, it sorts like {@link String#compareTo}, and keeps ids with
     * unpaired surrogates apart.
     */
    static byte[] key(String id) {
        int length = id.length();
        for (int i = 0; i < id.length(); i++) length += continuations(id.charAt(i));
        byte[] key = new byte[length];
        int at = 0;
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            int more = continuations(c);
            key[at++] = (byte) (more == 0 ? c : (0xff80 >> more) | (c >> (6 * more)));
            while (more-- > 0) key[at++] = (byte) (0x80 | ((c >> (6 * more)) & 0x3f));
        }
        return key;
    }

    private static int continuations(char c) {
        if (c < 0x80) return 0;
        return c < 0x800 ? 1 : 2;
    }

    static byte[] firstKey(byte[] page) {
        Cursor first = new Cursor();
        first.open(page, page.length);
        return first.key();
    }

    /** The value of a key in the page that fills the first bytes of an array; null if absent. */
    static byte[] find(byte[] page, int length, byte[] key) {
        Cursor each = new Cursor();
        for (each.open(page, length); each.isValid(); each.advance()) {
            int order = each.compareTo(key);
            if (order >= 0) return order == 0 ? each.value() : null;
        }
        return null;
    }

    /** Packs the remaining entities of a scan into pages. */
    static Iterator<byte[]> records(long count, Sorted scan) {
        return new Iterator<>() {
            private final ByteBuffer buffer = ByteBuffer.allocate(PAGE_BYTES);
            private boolean started;

            @Override
            public boolean hasNext() {
                return !started || scan.peek() != null;
            }

            @Override
            public byte[] next() {
                if (!hasNext()) throw new NoSuchElementException();
                if (started) return page(scan, buffer.clear());
                started = true;
                return head(count);
            }
        };
    }

    private static byte[] page(Sorted scan, ByteBuffer buffer) {
        Cursor each = scan.peek();
        ByteBuffer page = each.size() > PAGE_BYTES ? ByteBuffer.allocate(each.size()) : buffer;
        for (; each != null && each.size() <= page.remaining(); each = scan.peek()) {
            each.copyTo(page);
            scan.skip();
        }
        return Arrays.copyOf(page.array(), page.position());
    }

    /** Moves over the entities of a page without allocating. */
    static final class Cursor {
        private static final int LENGTHS_BYTES_MAX = 10;

        private byte[] bytes = new byte[0];
        private int limit;
        private int start;
        private int keyAt;
        private int valueAt;
        private int end;

        void open(byte[] page, int length) {
            bytes = page;
            limit = length;
            end = 0;
            advance();
        }

        /** Moves to the entity at that offset. */
        void openAt(byte[] entities, int offset) {
            bytes = entities;
            limit = entities.length;
            end = offset;
            advance();
        }

        /** Overwrites the page with a single entity. */
        void set(byte[] key, byte[] value) {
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

        boolean isValid() {
            return start < limit;
        }

        void advance() {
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

        int size() {
            return end - start;
        }

        void copyTo(ByteBuffer target) {
            target.put(bytes, start, size());
        }

        boolean isSame(Cursor other) {
            return Arrays.equals(bytes, start, end, other.bytes, other.start, other.end);
        }

        int keyLength() {
            return valueAt - keyAt;
        }

        /** Unsigned. */
        int keyByte(int position) {
            return bytes[keyAt + position] & 0xff;
        }

        int compareTo(Cursor other) {
            return Arrays.compareUnsigned(
                    bytes, keyAt, valueAt, other.bytes, other.keyAt, other.valueAt);
        }

        int compareTo(byte[] key) {
            return Arrays.compareUnsigned(bytes, keyAt, valueAt, key, 0, key.length);
        }

        /** After the end of a page, this is still its last key. */
        byte[] key() {
            return Arrays.copyOfRange(bytes, keyAt, valueAt);
        }

        String id() {
            StringBuilder id = new StringBuilder(valueAt - keyAt);
            int at = keyAt;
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

        byte[] value() {
            return Arrays.copyOfRange(bytes, valueAt, end);
        }
    }
}
