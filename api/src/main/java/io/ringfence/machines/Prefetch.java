package io.ringfence.machines;

/**
 * Loads parts of a {@link KeyTree} into the CPU's cache. Java has no instruction for that, so these
 * loops read one element of each cache line. The reads are independent, and therefore overlap.
 */
final class Prefetch {
    private static final int LINE_BYTES = 64;

    /** How much of the keys to load after their first cache line. More costs more than it saves. */
    private static final int BYTES_MAX = 2 * LINE_BYTES;

    /** Consumes the values, so that the compiler does not eliminate the reads. */
    private static final int[] SINK = new int[1];

    private Prefetch() {}

    /** Loads those nodes with their keys. */
    static void keys(Object[][] nodes) {
        int sum = 0;
        for (Object[] node : nodes) {
            sum += KeyNodes.keys(node).length;
            if (node[node.length - 1] == node[node.length / 2]) sum++;
        }
        for (Object[] node : nodes) {
            char[] keys = KeyNodes.keys(node);
            int last = Math.min(keys.length, BYTES_MAX / Character.BYTES) - 1;
            for (int i = 0; i < BYTES_MAX; i += LINE_BYTES) {
                sum += keys[Math.min(last, (i + LINE_BYTES) / Character.BYTES)];
            }
        }
        SINK[0] = sum;
    }
}
