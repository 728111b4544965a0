package io.ringfence.internal.delivery;

import java.time.Duration;

/** The pause after a failure of application code. */
final class Backoff {
    private static final Duration FIRST = Duration.ofMillis(100);
    static final Duration LONGEST = Duration.ofSeconds(30);

    private Backoff() {}

    /** The pause after this many consecutive failures, at least one. */
    static Duration after(int failures) {
        Duration pause = FIRST.multipliedBy(1L << Math.min(failures - 1, 10));
        return pause.compareTo(LONGEST) < 0 ? pause : LONGEST;
    }
}
