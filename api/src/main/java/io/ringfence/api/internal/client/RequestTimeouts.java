package io.ringfence.api.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Completes the stages of requests that have no outcome in time. One timer serves all of them,
 * because a timer for each request would wake a thread for each. It runs only while there are
 * requests. Thread-safe.
 */
final class RequestTimeouts {
    /** A stage is completed at most this late, plus one beat of the timer. */
    static final long INTERVAL_MILLIS = 100;

    private static final int PURGED_FROM = 64;

    private record Timed<T>(CompletableFuture<T> stage, T timeoutValue, long endNanos) {
        void expire() {
            stage.complete(timeoutValue);
        }
    }

    private final CallMonitor.Timer timer;
    private final LongSupplier nanos;
    private final Executor callbacks;
    private final List<Timed<?>> open = new ArrayList<>();
    private int purgeAt = PURGED_FROM;
    private boolean scheduled;

    RequestTimeouts(CallMonitor.Timer timer, LongSupplier nanos, Executor callbacks) {
        this.timer = timer;
        this.nanos = nanos;
        this.callbacks = callbacks;
    }

    <T> void add(CompletableFuture<T> stage, T timeoutValue, long withinNanos) {
        Timed<T> timed = new Timed<>(stage, timeoutValue, nanos.getAsLong() + withinNanos);
        synchronized (this) {
            if (open.size() >= purgeAt) purge();
            open.add(timed);
            if (!scheduled) schedule();
        }
    }

    /** A completed stage holds its reply, so it must not stay until the next check. */
    private void purge() {
        open.removeIf(each -> each.stage().isDone());
        purgeAt = PURGED_FROM + 2 * open.size();
    }

    private void schedule() {
        scheduled = true;
        timer.schedule(this::check, INTERVAL_MILLIS);
    }

    private void check() {
        overdue().forEach(each -> callbacks.execute(each::expire));
    }

    private synchronized List<Timed<?>> overdue() {
        long now = nanos.getAsLong();
        purge();
        List<Timed<?>> overdue = open.stream().filter(each -> now - each.endNanos() >= 0).toList();
        open.removeIf(each -> now - each.endNanos() >= 0);
        scheduled = false;
        if (!open.isEmpty()) schedule();
        return overdue;
    }
}
