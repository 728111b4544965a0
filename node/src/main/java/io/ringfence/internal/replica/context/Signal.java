package io.ringfence.internal.replica.context;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Lets threads wait for conditions on volatile fields. Thread-safe. */
final class Signal {
    private volatile boolean awaited;

    /** Call it after a change. It takes no lock unless a thread waits. */
    void signal() {
        if (!awaited) return;
        synchronized (this) {
            awaited = false;
            notifyAll();
        }
    }

    /** Returns false on timeout. */
    synchronized boolean await(BooleanSupplier condition, Duration atMost)
            throws InterruptedException {
        long endNanos = System.nanoTime() + atMost.toNanos();
        while (true) {
            awaited = true;
            if (condition.getAsBoolean()) return true;
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) return false;
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }
}
