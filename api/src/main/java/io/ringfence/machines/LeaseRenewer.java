package io.ringfence.machines;

import io.ringfence.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Renews a lease periodically, and detects when it is lost. */
final class LeaseRenewer {
    private static final int RENEWALS = 3;
    private static final int RETRIES = 20;

    private final LeaseHolder<?> holder;
    private final Duration ttl;
    private final Timer timer;
    private final Runnable onLost;
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** Runs a task after a delay. */
    interface Timer {
        void after(Duration delay, Runnable work);
    }

    LeaseRenewer(LeaseHolder<?> holder, Duration ttl, Timer timer, Runnable onLost) {
        this.holder = holder;
        this.ttl = ttl;
        this.timer = timer;
        this.onLost = onLost;
    }

    /** Runs each task on its own thread, so that a task that blocks delays no other. */
    static Timer threads(String name) {
        Executor threads =
                work -> {
                    Thread thread = new Thread(work, name);
                    thread.setDaemon(true);
                    thread.start();
                };
        return (delay, work) ->
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, threads)
                        .execute(work);
    }

    void start() {
        // Part of the TTL has already elapsed since the request was sent.
        Duration age = ttl.minus(holder.remaining());
        Duration due = ttl.dividedBy(RENEWALS).minus(age);
        timer.after(due.isNegative() ? Duration.ZERO : due, this::renew);
        watchExpiry();
    }

    /** Stops the renewals, and disables the loss callback. */
    void stop() {
        stopped.set(true);
    }

    private void renew() {
        if (stopped.get()) return;
        Duration interval = ttl.dividedBy(RENEWALS);
        holder.renewIfHeld(interval)
                .ifPresent(
                        response ->
                                response.whenComplete(
                                        (outcome, failure) -> {
                                            boolean granted = isGranted(outcome);
                                            Duration pause =
                                                    granted ? interval : ttl.dividedBy(RETRIES);
                                            timer.after(pause, this::renew);
                                            if (!granted) {
                                                timer.after(Duration.ZERO, this::checkLost);
                                            }
                                        }));
    }

    private static boolean isGranted(Outcome<?> outcome) {
        return outcome instanceof Outcome.Done<?> done
                && done.result() instanceof LeaseReply.Granted;
    }

    /** Detects expiry, even while a renewal is still in flight. */
    private void watchExpiry() {
        checkLost();
        if (!stopped.get()) timer.after(holder.remaining(), this::watchExpiry);
    }

    private void checkLost() {
        if (holder.token().isEmpty() && stopped.compareAndSet(false, true)) onLost.run();
    }
}
