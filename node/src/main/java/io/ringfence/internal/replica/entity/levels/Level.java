package io.ringfence.internal.replica.entity.levels;

import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Segments in the order of their keys, which do not overlap.
 *
 * @param cursor the key at which the next merge into the level below continues
 */
public record Level(List<Segment> segments, byte[] cursor) {
    /** Precedes all keys. */
    static final byte[] START = {};

    static final Level EMPTY = new Level(List.of(), START);

    public Level {
        segments = List.copyOf(segments);
    }

    Level with(List<Segment> others) {
        return new Level(others, cursor);
    }

    public long bytes() {
        return segments.stream().mapToLong(Segment::bytes).sum();
    }

    /**
     * The number of the first segment that does not end before the key; their count without one.
     */
    int reaching(byte[] key) {
        int low = 0;
        int high = segments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(segments.get(middle).last(), key) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    /** The number of the only segment that can have the key; -1 if there is none. */
    public int segmentOf(byte[] key) {
        int number = reaching(key);
        return number < segments.size()
                        && Arrays.compareUnsigned(segments.get(number).first(), key) <= 0
                ? number
                : -1;
    }

    Run from(byte[] key, SegmentSource source) {
        return new LevelRun(source, segments.subList(reaching(key), segments.size()), key);
    }

    /** The cursor, and then each segment. */
    byte[] record() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            writeKey(out, cursor);
            for (Segment each : segments) each.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a byte array failed", e);
        }
        return bytes.toByteArray();
    }

    static Level read(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        byte[] cursor = readKey(in);
        List<Segment> segments = new ArrayList<>();
        while (in.hasRemaining()) segments.add(Segment.read(in));
        return new Level(segments, cursor);
    }

    static void writeKey(DataOutput out, byte[] key) throws IOException {
        out.writeShort(key.length);
        out.write(key);
    }

    static byte[] readKey(ByteBuffer in) {
        byte[] key = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(key);
        return key;
    }
}
