package io.ringfence.http.internal.server;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shuts HTTP down without losing responses. While the node has no group, each response closes its
 * connection. The server stops only after a quiet period without requests, since a rejected client
 * waits as long as {@code Retry-After} says.
 */
public final class Draining {
    public static final Duration QUIET = Duration.ofMillis(200);

    private static final Duration AT_MOST = Duration.ofSeconds(3);

    private final OperatedGroup<?, ?> group;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());

    public Draining(OperatedGroup<?, ?> group) {
        this.group = group;
    }

    void onRequest() {
        lastNanos.set(System.nanoTime());
    }

    /** Records a response, and returns whether its connection must close. */
    boolean closesAfterResponse() {
        lastNanos.set(System.nanoTime());
        return group.up().isEmpty();
    }

    /**
     * Waits until no request has arrived for {@link #QUIET}, but at most 3 s. Returns at once when
     * interrupted, and keeps the interrupt flag set.
     */
    public void awaitQuiet() {
        long begun = System.nanoTime();
        try {
            for (long now = begun; now - begun < AT_MOST.toNanos(); now = System.nanoTime()) {
                long left = QUIET.toNanos() - (now - Math.max(begun, lastNanos.get()));
                if (left <= 0) return;
                TimeUnit.NANOSECONDS.sleep(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
