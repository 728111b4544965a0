package io.ringfence.internal.replica.entity.store;

import java.util.Arrays;
import java.util.List;

/**
 * A state as ranges of arrays, and of an earlier state. Splices are combined in this form, so that
 * the bytes of a state are copied once, however long its chain is. Not thread-safe.
 */
final class Pieces {
    /** Null for a range of the earlier state. */
    private byte[][] sources;

    private int[] offsets;

    /** Where each piece ends in this state. */
    private int[] ends;

    private int size;

    Pieces(int capacity) {
        sources = new byte[capacity + 1][];
        offsets = new int[capacity + 1];
        ends = new int[capacity + 1];
    }

    /**
     * The state after those splices, of which the newest comes first. A range beyond the end of its
     * state is cut short, so check the result.
     */
    static byte[] fold(byte[] state, List<Splice> splices) {
        if (splices.isEmpty()) return state;
        Pieces whole = new Pieces(1);
        whole.add(state, 0, state.length);
        Pieces all = combined(splices, 0, splices.size()).over(whole);
        byte[] bytes = new byte[all.start(all.size)];
        for (int i = 0; i < all.size; i++) {
            int start = all.start(i);
            System.arraycopy(all.sources[i], all.offsets[i], bytes, start, all.ends[i] - start);
        }
        return bytes;
    }

    /** Combining halves takes n log n steps. One splice after the other would take n². */
    private static Pieces combined(List<Splice> splices, int from, int to) {
        if (to - from == 1) return splices.get(from).pieces();
        int middle = (from + to) >>> 1;
        return combined(splices, from, middle).over(combined(splices, middle, to));
    }

    /** Takes a length above 0, unless the piece is the only one. */
    void add(byte[] source, int offset, int length) {
        if (size == ends.length) {
            sources = Arrays.copyOf(sources, 2 * size);
            offsets = Arrays.copyOf(offsets, 2 * size);
            ends = Arrays.copyOf(ends, 2 * size);
        }
        sources[size] = source;
        offsets[size] = offset;
        ends[size] = start(size) + length;
        size++;
    }

    private int start(int piece) {
        return piece == 0 ? 0 : ends[piece - 1];
    }

    /** Replaces the ranges of the earlier state with its pieces. */
    private Pieces over(Pieces earlier) {
        Pieces both = new Pieces(size + earlier.size);
        for (int i = 0; i < size; i++) {
            int length = ends[i] - start(i);
            if (sources[i] == null) earlier.copyTo(both, offsets[i], offsets[i] + length);
            else both.add(sources[i], offsets[i], length);
        }
        return both;
    }

    private void copyTo(Pieces target, int from, int to) {
        int found = Arrays.binarySearch(ends, 0, size, from);
        int at = from;
        for (int i = found < 0 ? -found - 1 : found + 1; i < size && at < to; i++) {
            int end = Math.min(to, ends[i]);
            target.add(sources[i], offsets[i] + at - start(i), end - at);
            at = end;
        }
    }
}
