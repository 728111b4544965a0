package io.ringfence.internal.replica.entity.levels;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * A page has as many entries as fit into 8 KiB, and at least one, in the order of their keys. An
 * entry is the lengths of its key and its value as varints, the key, and the value.
 *
 * <p>In data format 4, the pages of all entities are the records of a snapshot. They follow a
 * record with a version byte, and the count of changes in eight bytes.
 */
public final class EntityPages {
    static final int PAGE_BYTES = 8 << 10;
    private static final byte VERSION = 1;
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    private EntityPages() {}

    private static byte[] head(long count) {
        return ByteBuffer.allocate(HEAD_BYTES).put(VERSION).putLong(count).array();
    }

    /** Takes the first record of a snapshot in any data format; an empty array without one. */
    public static byte[] first(Iterator<byte[]> records) {
        return records.hasNext() ? records.next() : new byte[0];
    }

    /** The count of changes in the first record of data format 4. */
    public static long count(byte[] head) {
        if (head.length != HEAD_BYTES || head[0] != VERSION) {
            throw new IllegalArgumentException("the snapshot does not contain entities");
        }
        return ByteBuffer.wrap(head).getLong(1);
    }

    /**
     * An id in CESU-8. Unlike UTF-8, it sorts like {@link String#compareTo}, and keeps ids with
     * unpaired surrogates apart.
     */
    public static byte[] key(String id) {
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

    /** The entries of those pages. */
    public static Run entries(Iterator<byte[]> pages) {
        return new Run() {
            private final Cursor cursor = new Cursor();

            @Override
            public Cursor peek() {
                while (!cursor.isValid()) {
                    if (!pages.hasNext()) return null;
                    byte[] page = pages.next();
                    cursor.open(page, page.length);
                }
                return cursor;
            }

            @Override
            public void skip() {
                cursor.advance();
            }
        };
    }

    /** The value of a key in the page that fills the first bytes of an array; null if absent. */
    public static byte[] find(byte[] page, int length, byte[] key) {
        Cursor each = new Cursor();
        for (each.open(page, length); each.isValid(); each.advance()) {
            int order = each.compareKey(key);
            if (order >= 0) return order == 0 ? each.value() : null;
        }
        return null;
    }

    /** The records of a snapshot in data format 4. The entries must not be deletions. */
    public static Iterator<byte[]> records(long count, Run scan) {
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

    private static byte[] page(Run scan, ByteBuffer buffer) {
        Cursor each = scan.peek();
        ByteBuffer page = each.size() > PAGE_BYTES ? ByteBuffer.allocate(each.size()) : buffer;
        for (; each != null && each.size() <= page.remaining(); each = scan.peek()) {
            each.copyTo(page);
            scan.skip();
        }
        return Arrays.copyOf(page.array(), page.position());
    }
}
