package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Finds and checks the pages of a segment. Its bytes are the number of pages; for each page its
 * end, its CRC-32C and the end of its separator; and the separators. A separator is the shortest
 * prefix of a page's first key that is after the previous page. The first page has an empty one.
 *
 * <p>Immutable. Reads block, and throw {@link StateUnavailable} for any failure or damage.
 */
public final class SegmentIndex {
    private static final int ROW_BYTES = 3 * Integer.BYTES;

    private final Segment segment;
    private final byte[] bytes;
    private final ByteBuffer numbers;

    /** Collects the rows of a segment that is being written. */
    static final class Builder {
        private final ByteArrayOutputStream rows = new ByteArrayOutputStream();
        private final ByteArrayOutputStream separators = new ByteArrayOutputStream();

        void add(byte[] separator, int end, int checksum) {
            separators.writeBytes(separator);
            rows.writeBytes(
                    ByteBuffer.allocate(ROW_BYTES)
                            .putInt(end)
                            .putInt(checksum)
                            .putInt(separators.size())
                            .array());
        }

        byte[] bytes() {
            return ByteBuffer.allocate(Integer.BYTES + rows.size() + separators.size())
                    .putInt(rows.size() / ROW_BYTES)
                    .put(rows.toByteArray())
                    .put(separators.toByteArray())
                    .array();
        }
    }

    private interface Attempt {
        void run() throws IOException;
    }

    private SegmentIndex(Segment segment, byte[] bytes) {
        this.segment = segment;
        this.bytes = bytes;
        this.numbers = ByteBuffer.wrap(bytes);
    }

    public static SegmentIndex read(SegmentSource source, Segment segment) {
        byte[] bytes = new byte[segment.indexBytes()];
        attempt(
                source,
                segment,
                () -> {
                    source.read(segment, segment.pageBytes(), bytes, bytes.length);
                    if (checksum(bytes, 0, bytes.length) != (int) segment.checksum()) {
                        throw new IOException("wrong checksum of the index");
                    }
                });
        return new SegmentIndex(segment, bytes);
    }

    private static void attempt(SegmentSource source, Segment segment, Attempt reading) {
        for (boolean first = true; ; first = false) {
            try {
                reading.run();
                return;
            } catch (IOException e) {
                if (first && source.mend(segment, e)) continue;
                throw new StateUnavailable(
                        "the segment " + segment + " of the entities cannot be read: " + e, e);
            }
        }
    }

    static int checksum(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    public int pages() {
        return numbers.getInt(0);
    }

    private int field(int page, int number) {
        return page < 0 ? 0 : numbers.getInt(Integer.BYTES * (1 + number) + page * ROW_BYTES);
    }

    /** The only page that can have the key. */
    public int pageOf(byte[] key) {
        int separators = Integer.BYTES + pages() * ROW_BYTES;
        int low = 1;
        int high = pages() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int from = separators + field(middle - 1, 2);
            int to = separators + field(middle, 2);
            if (Arrays.compareUnsigned(bytes, from, to, key, 0, key.length) <= 0) low = middle + 1;
            else high = middle - 1;
        }
        return high;
    }

    /** The bytes of the pages from one number to before another. */
    public int length(int from, int to) {
        return field(to - 1, 0) - field(from - 1, 0);
    }

    /** Reads those pages to the start of the array. */
    public void readPages(SegmentSource source, int from, int to, byte[] into) {
        attempt(
                source,
                segment,
                () -> {
                    source.read(segment, length(0, from), into, length(from, to));
                    for (int page = from; page < to; page++) {
                        if (checksum(into, length(from, page), length(from, page + 1))
                                != field(page, 1)) {
                            throw new IOException("wrong checksum of page " + page);
                        }
                    }
                });
    }
}
