package io.ringfence;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition by polling it. */
public final class Eventually {
    private static final Duration LIMIT = TestMember.TIMEOUT.multipliedBy(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    private Eventually() {}

    /** Waits until the assertion passes. After two minutes, throws its last failure. */
    public static void await(Runnable assertion) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError | RuntimeException e) {
                if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) throw e;
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }
}
