package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The delays of a cold JVM on a slow core. The first message of each kind stalls the whole process,
 * and the first writes stall its replica.
 */
final class SimSlowness {
    /** The vote and the first entry of an epoch. */
    private static final int SLOW_WRITES = 2;

    private final SplittableRandom chance;
    private final int stepMillisMax;
    private final Set<Class<?>> handled = new HashSet<>();
    private int writes;

    SimSlowness(SplittableRandom chance, int stepMillisMax) {
        this.chance = chance;
        this.stepMillisMax = stepMillisMax;
    }

    /** How long the process stalls before it handles the message. */
    long loadMillis(Message message) {
        return handled.add(message.getClass()) ? chance.nextInt(stepMillisMax) : 0;
    }

    /** How long the next write takes. */
    long writeMillis() {
        return writes++ < SLOW_WRITES ? chance.nextInt(2 * stepMillisMax) : 0;
    }
}
