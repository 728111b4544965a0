package io.ringfence.machines;

import io.ringfence.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Renews a lease periodically, and detects when it is lost. */
final class LeaseKeeping {
    private static final int RENEWALS = 3;
    private static final int RETRIES = 20;

    private final LeaseHolder<?> holder;
    private final Duration lasting;
    private final Timer timer;
    private final Runnable onLost;
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** Runs a task after a delay. */
    interface Timer {
        void after(Duration delay, Runnable work);
    }

    LeaseKeeping(LeaseHolder<?> holder, Duration lasting, Timer timer, Runnable onLost) {
        this.holder = holder;
        this.lasting = lasting;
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

    void begin() {
        // Part of the TTL has already elapsed since the request was sent.
        Duration age = lasting.minus(holder.remaining());
        Duration due = lasting.dividedBy(RENEWALS).minus(age);
        timer.after(due.isNegative() ? Duration.ZERO : due, this::renew);
        watch();
    }

    /** Stops the renewals, and disables the loss callback. */
    void end() {
        stopped.set(true);
    }

    private void renew() {
        if (stopped.get()) return;
        Duration part = lasting.dividedBy(RENEWALS);
        holder.renewIfHeld(part)
                .ifPresent(
                        answer ->
                                answer.whenComplete(
                                        (outcome, failure) -> {
                                            boolean longer = isGranted(outcome);
                                            Duration pause =
                                                    longer ? part : lasting.dividedBy(RETRIES);
                                            timer.after(pause, this::renew);
                                            if (!longer) timer.after(Duration.ZERO, this::look);
                                        }));
    }

    private static boolean isGranted(Outcome<?> outcome) {
        return outcome instanceof Outcome.Done<?> done
                && done.result() instanceof LeaseReply.Granted;
    }

    /** Detects expiry, even while a renewal is still in flight. */
    private void watch() {
        look();
        if (!stopped.get()) timer.after(holder.remaining(), this::watch);
    }

    private void look() {
        if (holder.token().isEmpty() && stopped.compareAndSet(false, true)) onLost.run();
    }
}
