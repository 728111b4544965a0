package io.ringfence.http.internal.server;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends HTTP without losing answers. While the node has no group, each response closes its
 * connection. HTTP ends only when no request has arrived for a while: a client that was refused
 * stays away for as long as {@code Retry-After} says.
 */
public final class Draining {
    public static final Duration QUIET = Duration.ofMillis(200);

    private static final Duration AT_MOST = Duration.ofSeconds(3);

    private final OperatedGroup<?, ?> group;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());

    public Draining(OperatedGroup<?, ?> group) {
        this.group = group;
    }

    /** There is a request. */
    void asked() {
        lastNanos.set(System.nanoTime());
    }

    /** There is an answer: whether its connection is to end with it. */
    boolean endsWithAnswer() {
        lastNanos.set(System.nanoTime());
        return group.up().isEmpty();
    }

    /**
     * Waits until no request has come for a while; at most 3 s, for those who never rest. Ends at
     * once when interrupted, and the thread stays so.
     */
    public void awaitQuiet() {
        try {
            pauseUntilQuiet();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pauseUntilQuiet() throws InterruptedException {
        long begun = System.nanoTime();
        long now = begun;
        while (now - begun < AT_MOST.toNanos()) {
            long left = QUIET.toNanos() - (now - Math.max(begun, lastNanos.get()));
            if (left <= 0) return;
            TimeUnit.NANOSECONDS.sleep(left);
            now = System.nanoTime();
        }
    }
}
