package io.ringfence.multijvm.harness;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Polls a condition until it holds or times out. A poll usually costs the nodes CPU time, so polls
 * are rarer where other tests can use that time.
 */
public final class Await {
    /** Whether loads and polls slow down, at the cost of the times that tests report. */
    public static final boolean RELAXED = Boolean.getBoolean("loads.relaxed");

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration SHORT_PAUSE = RELAXED ? Duration.ofMillis(200) : PAUSE;
    private static final Duration LONG_PAUSE = Duration.ofMillis(RELAXED ? 1_000 : 300);

    /** A longer poll interval is at most the time already waited, divided by this. */
    private static final int PARTS = RELAXED ? 4 : 10;

    private Await() {}

    public static void until(String what, Duration atMost, BooleanSupplier condition) {
        until(what, atMost, condition, () -> "");
    }

    /**
     * @param situation describes the state, for the message after a timeout
     */
    public static void until(
            String what, Duration atMost, BooleanSupplier condition, Supplier<String> situation) {
        if (!holds(atMost, condition)) throw inVain(what, atMost, situation);
    }

    /**
     * Polls with backoff, for a condition that stays true. Starting JVMs need the CPU time that
     * responding would take.
     */
    public static void untilLasting(
            String what, Duration atMost, BooleanSupplier condition, Supplier<String> situation) {
        if (!holds(atMost, condition, LONG_PAUSE)) throw inVain(what, atMost, situation);
    }

    private static AssertionError inVain(String what, Duration atMost, Supplier<String> situation) {
        return new AssertionError(
                "waited %.1f s in vain until %s%n%s"
                        .formatted(atMost.toMillis() / 1e3, what, situation.get()));
    }

    /** Repeats a request until it is done. Only for requests that are safe to repeat. */
    public static <T> T done(String what, Supplier<Answer<T>> request) {
        AtomicReference<Answer<T>> last = new AtomicReference<>();
        until(
                what,
                TestCluster.FORMING,
                () -> {
                    last.set(request.get());
                    return last.get().isDone();
                },
                () -> "the last response: " + last.get());
        return last.get().done();
    }

    /** Whether the condition became true in time. */
    public static boolean holds(Duration atMost, BooleanSupplier condition) {
        return holds(atMost, condition, SHORT_PAUSE);
    }

    private static boolean holds(Duration atMost, BooleanSupplier condition, Duration pauseMax) {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waited = Duration.ofNanos(System.nanoTime() - begun).toMillis();
            if (waited > atMost.toMillis()) return false;
            pause(Math.max(PAUSE.toMillis(), Math.min(waited / PARTS, pauseMax.toMillis())));
        }
        return true;
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }
}
