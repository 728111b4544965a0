package io.ringfence.internal.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A deadline on the monotonic clock. */
public record Deadline(long nanos) {
    public static Deadline in(Duration within) {
        return new Deadline(System.nanoTime() + within.toNanos());
    }

    /** Zero once it has passed. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
    }

    /** Sleeps at most until the deadline. Returns false, and keeps the status, if interrupted. */
    boolean sleep(Duration pause) {
        try {
            Duration left = left();
            TimeUnit.NANOSECONDS.sleep((pause.compareTo(left) < 0 ? pause : left).toNanos());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public boolean isOver() {
        return nanos - System.nanoTime() <= 0;
    }
}
