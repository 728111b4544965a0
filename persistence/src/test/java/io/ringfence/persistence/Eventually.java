package io.ringfence.persistence;

import io.ringfence.persistence.internal.jdbc.Deadline;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Polls a condition until it holds or a timeout expires. */
final class Eventually {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Eventually() {}

    static void until(String claim, Callable<Boolean> condition) throws Exception {
        Deadline deadline = Deadline.after(LIMIT);
        while (!condition.call()) {
            if (deadline.passed()) {
                throw new AssertionError("not within " + LIMIT.toSeconds() + " s: " + claim);
            }
            deadline.pause();
        }
    }
}
