package io.ringfence.persistence.jdbc;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A point in time up to which something is waited for. */
public final class Deadline {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final long begun = System.nanoTime();
    private final Duration limit;

    private Deadline(Duration limit) {
        this.limit = limit;
    }

    public static Deadline after(Duration limit) {
        return new Deadline(limit);
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - begun);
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

    /** Lets a moment pass between two looks at the same thing. */
    public void pause() throws InterruptedException {
        Thread.sleep(PAUSE.toMillis());
    }

    /** Like {@link #await}, for work that has to end cleanly: keeps an interrupt for later. */
    public boolean awaitThroughInterrupts(BooleanSupplier condition) {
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
