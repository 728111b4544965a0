package io.ringfence.api.internal;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Renews a lease periodically, and detects when it is lost. Thread-safe. */
public final class LeaseRenewer {
    private static final Duration DELAY_MIN = Duration.ofMillis(1);

    private final Schedule schedule;
    private final Supplier<Duration> remaining;
    private final Function<Duration, CompletionStage<Boolean>> renewal;
    private final Runnable onLost;
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** Runs a task after a delay. */
    public interface Timer {
        void after(Duration delay, Runnable work);
    }

    /**
     * @param interval the time from one successful renewal to the next, and the timeout of each
     * @param retryDelay the pause after a renewal that failed
     */
    public record Schedule(
            Duration interval, Duration retryDelay, LongSupplier nanos, Timer timer) {}

    /**
     * @param remaining how long the lease may still be used; it is lost unless that is positive
     * @param renewal renews the lease within a timeout, and reports whether the group granted that
     */
    public LeaseRenewer(
            Schedule schedule,
            Supplier<Duration> remaining,
            Function<Duration, CompletionStage<Boolean>> renewal,
            Runnable onLost) {
        this.schedule = schedule;
        this.remaining = remaining;
        this.renewal = renewal;
        this.onLost = onLost;
    }

    /** {@code age} is the part of the TTL that has already elapsed since the request was sent. */
    public void start(Duration age) {
        after(schedule.interval().minus(age), this::renew);
        watchExpiry();
    }

    /** Stops the renewals, and disables the loss callback. */
    public void stop() {
        stopped.set(true);
    }

    private void renew() {
        if (stopped.get()) return;
        long sentNanos = schedule.nanos().getAsLong();
        renewal.apply(schedule.interval())
                .whenComplete(
                        (granted, failure) -> onResponse(failure == null && granted, sentNanos));
    }

    private void onResponse(boolean granted, long sentNanos) {
        Duration due = schedule.interval().minusNanos(schedule.nanos().getAsLong() - sentNanos);
        after(granted ? due : schedule.retryDelay(), this::renew);
        if (!granted) schedule.timer().after(Duration.ZERO, this::checkLost);
    }

    /** Detects expiry, even while a renewal is still in flight. */
    private void watchExpiry() {
        checkLost();
        if (!stopped.get()) after(remaining.get(), this::watchExpiry);
    }

    private void checkLost() {
        boolean lost = remaining.get().compareTo(Duration.ZERO) <= 0;
        if (lost && stopped.compareAndSet(false, true)) onLost.run();
    }

    private void after(Duration delay, Runnable work) {
        schedule.timer().after(delay.compareTo(DELAY_MIN) < 0 ? DELAY_MIN : delay, work);
    }
}
