package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentSource;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * A Bloom filter of one segment's keys, whose bits for a key are in one word. With 12 bits a key it
 * takes about one in a hundred other keys for present, and with 6 bits one in twelve. Immutable.
 */
final class KeyFilter {
    private static final int BITS_PER_KEY_MAX = 12;
    private static final int PROBES_MAX = 5;
    private static final int PROBE_BITS = 6;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long[] words;
    private final int probes;

    /** Reads the whole segment. Blocks. */
    KeyFilter(SegmentSource source, Segment segment, int bitsPerKey) {
        words = new long[heapBytes(segment, bitsPerKey) / Long.BYTES];
        probes = Math.min(PROBES_MAX, (bitsPerKey + 1) / 2);
        byte[] key = {};
        for (Run all = segment.read(source); all.peek() != null; all.skip()) {
            key = all.peek().copyKeyTo(key);
            long hash = hash(key, all.peek().keyLength());
            words[word(hash)] |= bits(hash);
        }
    }

    /** With how many the indexes and filters of the records in those segments fit; may be 0. */
    static int bitsPerKey(List<Segment> segments, long bytesMax) {
        long keys = 0;
        long leftBytes = bytesMax;
        for (Segment each : segments) {
            if (!each.hasRecords()) continue;
            keys += each.entries();
            // A filter is rounded up to a word.
            leftBytes -= each.indexBytes() + Long.BYTES;
        }
        if (keys == 0 || leftBytes <= 0) return 0;
        return (int) Math.min(BITS_PER_KEY_MAX, leftBytes * Byte.SIZE / keys);
    }

    static int heapBytes(Segment segment, int bitsPerKey) {
        return (segment.entries() * bitsPerKey + Long.SIZE - 1) / Long.SIZE * Long.BYTES;
    }

    /**
     * Of the start of that array. It takes eight bytes at a time, because each key is hashed again
     * after each merge. A collision only costs a read.
     */
    static long hash(byte[] key, int length) {
        long hash = length;
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            hash = mixed(hash ^ (long) LONGS.get(key, at));
        }
        long rest = 0;
        for (; at < length; at++) rest = rest << Byte.SIZE | Byte.toUnsignedInt(key[at]);
        return mixed(hash ^ rest);
    }

    private static long mixed(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ product >>> Integer.SIZE;
    }

    /** For a {@link #hash}. */
    boolean excludes(long hash) {
        long bits = bits(hash);
        return (words[word(hash)] & bits) != bits;
    }

    private int word(long hash) {
        return (int) (((hash >>> Integer.SIZE) * words.length) >>> Integer.SIZE);
    }

    private long bits(long hash) {
        long mixed = mixed(hash);
        long bits = 0;
        for (int i = 1; i <= probes; i++) bits |= 1L << (mixed >>> (Long.SIZE - i * PROBE_BITS));
        return bits;
    }
}
