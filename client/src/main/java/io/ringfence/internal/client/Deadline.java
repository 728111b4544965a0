package io.ringfence.internal.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A deadline on the monotonic clock. */
public record Deadline(long nanos) {
    private static final Duration SOME = Duration.ofMillis(500);

    public static Deadline in(Duration within) {
        return new Deadline(System.nanoTime() + within.toNanos());
    }

    /** Zero once it has passed. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
    }

    /**
     * The time left, but at least half a second or the whole timeout. A write that had to wait for
     * a leader would otherwise be sent with too little time for its outcome.
     */
    Duration leftOrSome(Duration timeout) {
        Duration some = timeout.compareTo(SOME) < 0 ? timeout : SOME;
        Duration left = left();
        return left.compareTo(some) < 0 ? some : left;
    }

    /** Sleeps at most until the deadline. Returns false, and keeps the status, if interrupted. */
    public boolean sleep(Duration pause) {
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
