package io.ringfence.api.internal.client;

import java.time.Duration;

/** The time by which a request has its outcome, however many steps and attempts it takes. */
public record Deadline(Duration timeout, long endNanos) {
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    public static Deadline after(Duration within) {
        Duration timeout = bounded(within);
        return new Deadline(timeout, System.nanoTime() + timeout.toNanos());
    }

    /** Clamps a timeout to between zero and one day, which all timers accept. */
    public static Duration bounded(Duration within) {
        if (within.isNegative()) return Duration.ZERO;
        return within.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : within;
    }

    /** Zero once the deadline has passed. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    public boolean isOver() {
        return endNanos - System.nanoTime() <= 0;
    }
}
