package io.ringfence.machines;

import io.ringfence.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Renews a lease in time, and notices when it is lost all the same. */
final class LeaseKeeping {
    private static final int RENEWALS = 3;
    private static final int RETRIES = 20;

    private final LeaseHolder<?> holder;
    private final Duration lasting;
    private final Timer timer;
    private final Runnable onLost;
    private boolean over;

    /** Has work done once so much time has passed. */
    interface Timer {
        void after(Duration delay, Runnable work);
    }

    LeaseKeeping(LeaseHolder<?> holder, Duration lasting, Timer timer, Runnable onLost) {
        this.holder = holder;
        this.lasting = lasting;
        this.timer = timer;
        this.onLost = onLost;
    }

    /**
     * Each piece of work has a thread to itself: it may block, and nobody else's work makes it
     * wait.
     */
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
        // The time until the lease was granted is already gone.
        Duration age = lasting.minus(holder.remaining());
        Duration due = lasting.dividedBy(RENEWALS).minus(age);
        timer.after(due.isNegative() ? Duration.ZERO : due, this::renew);
        watch();
    }

    /** Nobody is told of a loss from now on. */
    synchronized void end() {
        over = true;
    }

    private synchronized boolean isOver() {
        return over;
    }

    private void renew() {
        if (isOver()) return;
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

    /** Time runs out also while a renewal has no answer. */
    private void watch() {
        look();
        if (!isOver()) timer.after(holder.remaining(), this::watch);
    }

    private void look() {
        if (holder.token().isPresent()) return;
        synchronized (this) {
            if (over) return;
            over = true;
        }
        onLost.run();
    }
}
