package io.ringfence.persistence.internal.jdbc;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A timeout that starts when it is created. */
public final class Deadline {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final long startNanos = System.nanoTime();
    private final Duration limit;

    private Deadline(Duration limit) {
        this.limit = limit;
    }

    public static Deadline after(Duration limit) {
        return new Deadline(limit);
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The remaining time, never negative. */
    public Duration left() {
        Duration left = limit.minus(elapsed());
        return left.isNegative() ? Duration.ZERO : left;
    }

    public boolean passed() {
        return left().isZero();
    }

    /** Waits until the condition holds. Returns whether it did in time. */
    public boolean await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (passed()) return false;
            pause();
        }
        return true;
    }

    /** Sleeps for one poll interval. */
    public void pause() throws InterruptedException {
        Thread.sleep(PAUSE.toMillis());
    }

    /** Like {@link #await}, but defers interrupts, for work that must finish cleanly. */
    public boolean awaitUninterruptibly(BooleanSupplier condition) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return await(condition);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }
}
