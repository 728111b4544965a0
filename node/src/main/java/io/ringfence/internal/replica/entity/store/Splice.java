package io.ringfence.internal.replica.entity.store;

import com.google.protobuf.CodedOutputStream;
import io.ringfence.entity.internal.encoding.Frames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;

/**
 * The value of an entity, logged as ranges of its previous state and new bytes (ADR 0074). The
 * splices of an entity form a chain, which starts at a whole value. Immutable.
 *
 * <p>The bytes are the fields below, an offset and a length for each piece of the state, the new
 * bytes, and the timers.
 */
public final class Splice {
    /** What a change takes in the log and in the heap besides its splice. */
    private static final int OVERHEAD_BYTES = 64;

    /** A shorter range takes more bytes as a piece. */
    private static final int COPY_BYTES_MIN = 16;

    /** A new element of a list may be the same object as another one, and is then copied too. */
    private static final int REPEATED_BYTES_MAX = 512;

    private static final int COUNT = 0;
    private static final int CHAIN_FROM = 8;
    private static final int CHAIN_BYTES = 16;
    private static final int STATE_BYTES = 20;
    private static final int CHECKSUM = 24;
    private static final int TIMERS_BYTES = 28;
    private static final int PIECES = 32;
    private static final int HEAD_BYTES = 36;
    private static final int PIECE_BYTES = 2 * Integer.BYTES;

    /** The offset of a piece that has new bytes. */
    private static final int NEW = -1;

    /**
     * The chain that a splice continues.
     *
     * @param from its whole value is among the changes after this count
     * @param bytes what its splices have taken so far
     */
    record Chain(long from, int bytes) {}

    private final ByteBuffer bytes;

    public Splice(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes);
    }

    /**
     * Null if the whole value should be logged: a chain is never larger than its state, which
     * limits the work of a reader. A splice grows its state by little more than its new bytes, so
     * that the size of the log limits the growth of the segments.
     *
     * @param copies triples of an offset in {@code after}, one in {@code before}, and a length
     */
    static Splice between(
            long count, Chain chain, byte[] before, byte[] after, int[] copies, byte[] timers) {
        int[] ranges = equalRanges(before, after, copies);
        ByteBuffer pieces = ByteBuffer.allocate((ranges.length / 3 * 2 + 1) * PIECE_BYTES);
        int copied = 0;
        int end = 0;
        for (int i = 0; i < ranges.length; i += 3) {
            if (ranges[i] > end) pieces.putInt(NEW).putInt(ranges[i] - end);
            pieces.putInt(ranges[i + 1]).putInt(ranges[i + 2]);
            copied += ranges[i + 2];
            end = ranges[i] + ranges[i + 2];
        }
        if (after.length > end) pieces.putInt(NEW).putInt(after.length - end);

        int size = HEAD_BYTES + pieces.position() + after.length - copied + timers.length;
        int chainBytes = chain.bytes() + OVERHEAD_BYTES + size;
        if (size > after.length / 2 || chainBytes > after.length) return null;
        if (copied > before.length + REPEATED_BYTES_MAX) return null;

        ByteBuffer out = ByteBuffer.allocate(size);
        out.putLong(count).putLong(chain.from()).putInt(chainBytes).putInt(after.length);
        out.putInt(checksum(after)).putInt(timers.length).putInt(pieces.position() / PIECE_BYTES);
        out.put(pieces.array(), 0, pieces.position());
        end = 0;
        for (int i = 0; i < ranges.length; i += 3) {
            out.put(after, end, ranges[i] - end);
            end = ranges[i] + ranges[i + 2];
        }
        return new Splice(out.put(after, end, after.length - end).put(timers).array());
    }

    /**
     * Joins the copies that only equal bytes separate. It leaves out a copy whose bytes differ,
     * because no replica could fold a committed splice with that copy.
     */
    private static int[] equalRanges(byte[] before, byte[] after, int[] copies) {
        int[] ranges = new int[copies.length];
        int size = 0;
        int end = 0;
        int next = 0;
        while (next < copies.length) {
            int from = copies[next];
            int shift = copies[next + 1] - from;
            int to = from + copies[next + 2];
            for (next += 3; next < copies.length; next += 3) {
                int start = copies[next];
                if (start < to || copies[next + 1] - start != shift) break;
                if (!areEqual(before, after, to, start, shift)) break;
                to = start + copies[next + 2];
            }
            if (from < end || to - from < COPY_BYTES_MIN) continue;
            if (!areEqual(before, after, from, to, shift)) continue;
            ranges[size++] = from;
            ranges[size++] = from + shift;
            ranges[size++] = to - from;
            end = to;
        }
        return Arrays.copyOf(ranges, size);
    }

    private static boolean areEqual(byte[] before, byte[] after, int from, int to, int shift) {
        return Arrays.equals(after, from, to, before, from + shift, to + shift);
    }

    /** Unlike CRC32C, CRC32 is an intrinsic of both compilers. */
    private static int checksum(byte[] state) {
        CRC32 crc = new CRC32();
        crc.update(state);
        return (int) crc.getValue();
    }

    /** Do not change the array. */
    public byte[] bytes() {
        return bytes.array();
    }

    /** The count of changes in the only {@link EntityMap} to which it applies. */
    long count() {
        return bytes.getLong(COUNT);
    }

    /** Includes this splice. */
    Chain chain() {
        return new Chain(bytes.getLong(CHAIN_FROM), bytes.getInt(CHAIN_BYTES));
    }

    /** Of the resulting state. */
    int checksum() {
        return bytes.getInt(CHECKSUM);
    }

    public int stateBytes() {
        return bytes.getInt(STATE_BYTES);
    }

    /**
     * The value that the entity would have with its count and its timers, and with an empty state.
     */
    public byte[] timers() {
        int end = bytes.capacity();
        return Arrays.copyOfRange(bytes.array(), end - bytes.getInt(TIMERS_BYTES), end);
    }

    /** The size of {@link #value}. */
    public int valueBytes() {
        int state = CodedOutputStream.computeUInt32SizeNoTag(stateBytes()) + stateBytes();
        return state + Math.max(0, bytes.getInt(TIMERS_BYTES) - 1);
    }

    /** The whole value, given the resulting state. */
    byte[] value(byte[] state) {
        byte[] timers = timers();
        if (timers.length == 0) return Frames.join(state);
        List<byte[]> parts = Frames.split(timers, 1);
        parts.set(0, state);
        return Frames.join(parts.toArray(byte[][]::new));
    }

    boolean resultsIn(byte[] state) {
        return state.length == stateBytes() && checksum(state) == checksum();
    }

    Pieces pieces() {
        int count = bytes.getInt(PIECES);
        Pieces pieces = new Pieces(count);
        int unread = HEAD_BYTES + count * PIECE_BYTES;
        for (int i = 0; i < count; i++) {
            int offset = bytes.getInt(HEAD_BYTES + i * PIECE_BYTES);
            int length = bytes.getInt(HEAD_BYTES + i * PIECE_BYTES + Integer.BYTES);
            if (offset == NEW) {
                pieces.add(bytes.array(), unread, length);
                unread += length;
            } else {
                pieces.add(null, offset, length);
            }
        }
        return pieces;
    }
}
