package io.ringfence.internal.replica.entity.levels;

import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * An immutable file of {@link EntityPages}, followed by their {@link SegmentIndex}. Its bytes are
 * equal on all replicas. The checksum alone does not identify it, because clients choose the bytes,
 * and could forge a collision.
 *
 * @param born the count of changes at which it was written
 * @param number tells it from the others that were written at that count
 * @param checksum the CRC-32 of the pages in the high half, and the CRC-32C of the index, which has
 *     that of each page
 * @param first its least key. Do not change the array
 * @param times stored only if it {@link #hasRecords}
 */
public record Segment(
        long born,
        int number,
        long checksum,
        int pageBytes,
        int indexBytes,
        int entries,
        byte[] first,
        byte[] last,
        Times times) {
    private static final int BUFFER_BYTES = 64 << 10;

    /** The latest of each time among the {@link IdempotencyRecord}s of a segment. */
    public record Times(long writtenMillis, long expiryMillis) {
        static final Times NONE = new Times(Long.MIN_VALUE, Long.MIN_VALUE);
    }

    /** Whether its entries are {@link IdempotencyRecord}s. They share no segment with others. */
    public boolean hasRecords() {
        return IdempotencyRecord.isKey(first);
    }

    /** All of its entries. */
    public Run read(SegmentSource source) {
        return new LevelRun(source, List.of(this), null);
    }

    static long checksum(CRC32 pages, int ofIndex) {
        return pages.getValue() << Integer.SIZE | Integer.toUnsignedLong(ofIndex);
    }

    public int bytes() {
        return pageBytes + indexBytes;
    }

    public String name() {
        return born + "-" + number + "-" + HexFormat.of().toHexDigits(checksum);
    }

    /** Like {@link #matches}, but throws for any damage. */
    public void verify(InputStream in) throws IOException {
        if (!matches(in)) throw new IOException("the segment " + name() + " has another checksum");
    }

    /** Reads as many bytes as this segment has, and compares their checksum. */
    public boolean matches(InputStream in) throws IOException {
        CRC32 pages = new CRC32();
        CRC32C index = new CRC32C();
        byte[] buffer = new byte[Math.min(bytes(), BUFFER_BYTES)];
        update(pages, in, pageBytes, buffer);
        update(index, in, indexBytes, buffer);
        return checksum(pages, (int) index.getValue()) == checksum;
    }

    private void update(Checksum sum, InputStream in, int bytes, byte[] buffer) throws IOException {
        for (int left = bytes; left > 0; ) {
            int read = in.read(buffer, 0, Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException("the end of the segment " + name() + " is missing");
            }
            sum.update(buffer, 0, read);
            left -= read;
        }
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(born);
        out.writeInt(number);
        out.writeLong(checksum);
        out.writeInt(pageBytes);
        out.writeInt(indexBytes);
        out.writeInt(entries);
        Level.writeKey(out, first);
        Level.writeKey(out, last);
        if (!hasRecords()) return;
        out.writeLong(times.writtenMillis());
        out.writeLong(times.expiryMillis());
    }

    static Segment read(ByteBuffer in) {
        long born = in.getLong();
        int number = in.getInt();
        long checksum = in.getLong();
        int pageBytes = in.getInt();
        int indexBytes = in.getInt();
        int entries = in.getInt();
        byte[] first = Level.readKey(in);
        byte[] last = Level.readKey(in);
        Times times =
                IdempotencyRecord.isKey(first) ? new Times(in.getLong(), in.getLong()) : Times.NONE;
        return new Segment(
                born, number, checksum, pageBytes, indexBytes, entries, first, last, times);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Segment that
                && born == that.born
                && number == that.number
                && checksum == that.checksum;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(checksum);
    }

    @Override
    public String toString() {
        return name();
    }
}
