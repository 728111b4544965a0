package io.ringfence.internal.replica.entity.store;

/** Sorts unsigned keys in place, together with a value for each. The sort is not stable. */
final class RadixSort {
    private static final int BUCKETS = 1 << Byte.SIZE;

    /** A range up to this size is sorted by insertion. */
    private static final int SMALL = 48;

    private RadixSort() {}

    static void sort(long[] keys, long[] values, int from, int to) {
        if (to - from <= SMALL) {
            insert(keys, values, from, to);
            return;
        }
        long differing = 0;
        for (int i = from; i < to; i++) differing |= keys[i] ^ keys[from];
        if (differing == 0) return;
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(differing) - Byte.SIZE);
        int start = from;
        for (int end : distribute(keys, values, from, to, shift)) {
            if (end - start > 1) sort(keys, values, start, end);
            start = end;
        }
    }

    /** Orders the range by eight bits of its keys, and returns where each bucket ends. */
    private static int[] distribute(long[] keys, long[] values, int from, int to, int shift) {
        int[] ends = new int[BUCKETS];
        int[] next = new int[BUCKETS];
        for (int i = from; i < to; i++) ends[bucket(keys[i], shift)]++;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            next[bucket] = bucket == 0 ? from : ends[bucket - 1];
            ends[bucket] += next[bucket];
        }
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            while (next[bucket] < ends[bucket]) {
                int at = next[bucket];
                swap(keys, values, at, next[bucket(keys[at], shift)]++);
            }
        }
        return ends;
    }

    private static int bucket(long key, int shift) {
        return (int) (key >>> shift) & (BUCKETS - 1);
    }

    private static void insert(long[] keys, long[] values, int from, int to) {
        for (int i = from + 1; i < to; i++) {
            for (int at = i; at > from && Long.compareUnsigned(keys[at - 1], keys[at]) > 0; at--) {
                swap(keys, values, at - 1, at);
            }
        }
    }

    private static void swap(long[] keys, long[] values, int one, int other) {
        long key = keys[one];
        long value = values[one];
        keys[one] = keys[other];
        values[one] = values[other];
        keys[other] = key;
        values[other] = value;
    }
}
