package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentSource;

/**
 * A Bloom filter of one segment's keys, whose bits for a key are in one word. It takes about one in
 * a hundred other keys for present. Immutable.
 */
final class KeyFilter {
    private static final int BITS_PER_KEY = 12;
    private static final int PROBES = 5;
    private static final int PROBE_BITS = 6;

    private final long[] words;

    /** Reads the whole segment. Blocks. */
    KeyFilter(SegmentSource source, Segment segment) {
        words = new long[heapBytes(segment) / Long.BYTES];
        for (Run all = segment.read(source); all.peek() != null; all.skip()) {
            long hash = ChangeLog.hash(all.peek().key());
            words[word(hash)] |= bits(hash);
        }
    }

    static int heapBytes(Segment segment) {
        return (segment.entries() * BITS_PER_KEY / Long.SIZE + 1) * Long.BYTES;
    }

    /** For a {@link ChangeLog#hash}. */
    boolean excludes(long hash) {
        long bits = bits(hash);
        return (words[word(hash)] & bits) != bits;
    }

    private int word(long hash) {
        return (int) (((hash >>> Integer.SIZE) * words.length) >>> Integer.SIZE);
    }

    private static long bits(long hash) {
        long mixed = (hash ^ hash >>> Integer.SIZE) * 0x9E3779B97F4A7C15L;
        long bits = 0;
        for (int i = 1; i <= PROBES; i++) bits |= 1L << (mixed >>> (Long.SIZE - i * PROBE_BITS));
        return bits;
    }
}
