package io.ringfence.testkit;

/** The wall clock, which a state machine must not read. */
final class Ticks {
    private Ticks() {}

    /** Returns as soon as the next millisecond starts. */
    static void awaitNext() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) Thread.onSpinWait();
    }
}
