package io.ringfence.benchmarks.load;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Values of random letters. A value is repeated only after a mebibyte of others, so that a
 * compressed journal gains nothing from the values. Thread-safe.
 */
public final class RandomValues {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int TOTAL_BYTES = 1 << 20;

    private final byte[][] values;
    private final AtomicInteger taken = new AtomicInteger();

    public RandomValues(int bytes) {
        SplittableRandom random = new SplittableRandom(1);
        values = new byte[2 + TOTAL_BYTES / Math.max(1, bytes)][bytes];
        for (byte[] value : values) {
            for (int i = 0; i < bytes; i++) {
                value[i] = (byte) LETTERS.charAt(random.nextInt(LETTERS.length()));
            }
        }
    }

    /** Do not change the array. */
    public byte[] next() {
        return values[Math.floorMod(taken.getAndIncrement(), values.length)];
    }
}
