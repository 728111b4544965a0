package io.ringfence.internal.replica.entity.levels;

import java.util.Arrays;
import java.util.zip.CRC32;

/** Packs entries into the pages of one segment after the other. Not thread-safe. */
final class SegmentWriter {
    private static final int BUFFER_BYTES = 128 << 10;

    private final SegmentStore store;
    private final Cursor previous = new Cursor();
    private byte[] buffer = new byte[0];

    // Offsets in the buffer.
    private int pageAt;
    private int entryAt;
    private int end;

    private long born;
    private int number;

    // Of the open segment.
    private final CRC32 checksum = new CRC32();
    private SegmentIndex.Builder index;
    private byte[] first;
    private byte[] separator;
    private int bytes;
    private int entries;
    private long writtenMillis;
    private long expiryMillis;

    SegmentWriter(SegmentStore store) {
        this.store = store;
    }

    /** The further segments are written at that count of changes. */
    void at(long count) {
        born = count;
        number = 0;
    }

    /** The size of the open segment's pages; 0 without one. */
    int bytes() {
        return bytes;
    }

    /** Whether the entry has to start another segment: see {@link Segment#hasRecords}. */
    boolean isEndedBy(Cursor entry) {
        return bytes > 0 && IdempotencyRecord.is(entry) && !IdempotencyRecord.isKey(first);
    }

    void add(Cursor entry) {
        int size = entry.size();
        if (bytes == 0) {
            index = new SegmentIndex.Builder();
            first = entry.key();
            separator = Level.START;
            writtenMillis = Long.MIN_VALUE;
            expiryMillis = Long.MIN_VALUE;
        } else if (end - pageAt + size > EntityPages.PAGE_BYTES) {
            byte[] last = endPage();
            byte[] key = entry.key();
            separator = Arrays.copyOf(key, Arrays.mismatch(last, key) + 1);
            if (end > BUFFER_BYTES - EntityPages.PAGE_BYTES) flush();
        }
        if (end + size > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(end + size, Math.min(BUFFER_BYTES, 4 * end)));
        }
        entry.copyTo(buffer, end);
        entryAt = end;
        end += size;
        bytes += size;
        entries++;
        if (IdempotencyRecord.is(entry)) {
            writtenMillis = Math.max(writtenMillis, IdempotencyRecord.writtenMillis(entry));
            expiryMillis = Math.max(expiryMillis, IdempotencyRecord.expiryMillis(entry));
        }
    }

    /** Returns the page's last key. */
    private byte[] endPage() {
        index.add(separator, bytes, SegmentIndex.checksum(buffer, pageAt, end));
        pageAt = end;
        previous.openAt(buffer, entryAt);
        return previous.key();
    }

    private void flush() {
        checksum.update(buffer, 0, end);
        store.append(buffer, end);
        pageAt = 0;
        end = 0;
    }

    /** Ends the open segment, which must exist. */
    Segment seal() {
        return seal(born, number++);
    }

    /** Like {@link #seal()}, under another name. */
    Segment seal(long otherBorn, int otherNumber) {
        byte[] last = endPage();
        flush();
        byte[] rows = index.bytes();
        store.append(rows, rows.length);
        long both = Segment.checksum(checksum, SegmentIndex.checksum(rows, 0, rows.length));
        Segment segment =
                new Segment(
                        otherBorn,
                        otherNumber,
                        both,
                        bytes,
                        rows.length,
                        entries,
                        first,
                        last,
                        new Segment.Times(writtenMillis, expiryMillis));
        store.seal(segment);
        checksum.reset();
        bytes = 0;
        entries = 0;
        return segment;
    }
}
