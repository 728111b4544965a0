package io.ringfence.internal;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import akka.actor.SchedulerException;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * An Akka scheduler whose thread sleeps until the next timer is due. Akka's default scheduler wakes
 * up a hundred times a second, even when idle. In both, a timer fires at the first tick after its
 * deadline, so timers that are due between two ticks share one wake-up. Periodic timers are aligned
 * to beats of a few ticks each: the first run may be up to a beat late, and later runs keep the
 * period.
 */
public final class SleepingScheduler extends AbstractScheduler implements Closeable {
    private static final int BEAT_TICKS = 5;

    private final ScheduledThreadPoolExecutor clock;
    private final long tickNanos;
    private final LongSupplier nanoTime;
    private final long originNanos;
    private final Set<Timer> onClose = ConcurrentHashMap.newKeySet();

    /** Called by Akka, once for each actor system. */
    public SleepingScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this(config, new ScheduledThreadPoolExecutor(1, threads), System::nanoTime);
    }

    SleepingScheduler(Config config, ScheduledThreadPoolExecutor clock, LongSupplier nanoTime) {
        this.tickNanos = config.getDuration("akka.scheduler.tick-duration").toNanos();
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.originNanos = nanoTime.getAsLong();
        clock.setRemoveOnCancelPolicy(true);
    }

    @Override
    public double maxFrequency() {
        return (double) TimeUnit.SECONDS.toNanos(1) / tickNanos;
    }

    /** Throws {@link IllegalStateException} if the actor system has terminated. */
    @Override
    public Cancellable scheduleOnce(
            FiniteDuration delay, Runnable task, ExecutionContext executor) {
        Timer timer = new Timer(task, executor);
        if (delay.toNanos() > 0) start(timer, roundUp(tickNanos, nowNanos() + delay.toNanos()));
        else if (clock.isShutdown()) throw terminatedError();
        else timer.run();
        return timer;
    }

    @Override
    public Cancellable scheduleWithFixedDelay(
            FiniteDuration initialDelay,
            FiniteDuration delay,
            Runnable task,
            ExecutionContext executor) {
        return new Repeated(task, delay.toNanos(), false, executor)
                .schedule(initialDelay.toNanos());
    }

    /** Schedules at a fixed rate: missed runs are caught up. */
    @Override
    @Deprecated
    public Cancellable schedule(
            FiniteDuration initialDelay,
            FiniteDuration interval,
            Runnable task,
            ExecutionContext executor) {
        return new Repeated(task, interval.toNanos(), true, executor)
                .schedule(initialDelay.toNanos());
    }

    /** The time since this scheduler started. */
    private long nowNanos() {
        return nanoTime.getAsLong() - originNanos;
    }

    private static long roundUp(long unitNanos, long nanos) {
        return (nanos + unitNanos - 1) / unitNanos * unitNanos;
    }

    private void start(Timer timer, long dueNanos) {
        if (timer.task instanceof TaskRunOnClose) onClose.add(timer);
        try {
            timer.scheduled = clock.schedule(timer, dueNanos - nowNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            throw terminatedError();
        }
        // A cancellation that came before this point found nothing to remove from the queue.
        if (timer.isCancelled()) timer.scheduled.cancel(false);
    }

    /** Akka recognizes this exception by its cause, and does not log it. */
    private static IllegalStateException terminatedError() {
        String message = "the timers of this actor system have ended";
        return new IllegalStateException(message, new SchedulerException(message));
    }

    /** Runs Akka's pending shutdown tasks, which stop its dispatchers. */
    @Override
    public void close() {
        clock.shutdownNow();
        onClose.stream().filter(Timer::take).forEach(timer -> timer.task.run());
        onClose.clear();
    }

    private enum State {
        WAITS,
        TAKEN,
        CANCELLED
    }

    /** One task, which is handed to its executor once, or cancelled. */
    private final class Timer implements Runnable, Cancellable {
        private final Runnable task;
        private final ExecutionContext executor;
        private final AtomicReference<State> state = new AtomicReference<>(State.WAITS);
        private volatile Future<?> scheduled;

        private Timer(Runnable task, ExecutionContext executor) {
            this.task = task;
            this.executor = executor;
        }

        private boolean take() {
            return state.compareAndSet(State.WAITS, State.TAKEN);
        }

        @Override
        public void run() {
            if (!take()) return;
            if (task instanceof TaskRunOnClose) onClose.remove(this);
            try {
                executor.execute(task);
            } catch (RuntimeException e) {
                executor.reportFailure(e);
            }
        }

        @Override
        public boolean cancel() {
            if (!state.compareAndSet(State.WAITS, State.CANCELLED)) return false;
            if (task instanceof TaskRunOnClose) onClose.remove(this);
            // If null, the timer is still being scheduled, and start() removes it.
            if (scheduled != null) scheduled.cancel(false);
            return true;
        }

        @Override
        public boolean isCancelled() {
            return state.get() == State.CANCELLED;
        }
    }

    /** A periodic task, which runs until it is cancelled or throws. */
    private final class Repeated implements Runnable, Cancellable {
        private final Runnable task;
        private final long intervalNanos;
        private final boolean catchesUp;
        private final ExecutionContext executor;
        private final AtomicBoolean cancelled = new AtomicBoolean();
        private long dueNanos;
        private volatile Timer next;

        private Repeated(
                Runnable task, long intervalNanos, boolean catchesUp, ExecutionContext executor) {
            this.task = task;
            this.intervalNanos = intervalNanos;
            this.catchesUp = catchesUp;
            this.executor = executor;
        }

        private Repeated schedule(long delayNanos) {
            dueNanos = atBeat(nowNanos() + delayNanos);
            startNext();
            return this;
        }

        private void startNext() {
            Timer timer = new Timer(this, executor);
            next = timer;
            // A cancellation that comes after this check finds the new timer.
            if (!isCancelled()) start(timer, dueNanos);
        }

        private long atBeat(long nanos) {
            long beatNanos = Math.max(1, Math.min(intervalNanos, BEAT_TICKS * tickNanos));
            return roundUp(beatNanos, nanos);
        }

        @Override
        public void run() {
            if (isCancelled()) return;
            try {
                task.run();
                long now = nowNanos();
                boolean late = now - dueNanos > tickNanos;
                dueNanos =
                        late && !catchesUp ? atBeat(now + intervalNanos) : dueNanos + intervalNanos;
                startNext();
            } catch (SchedulerException | IllegalStateException e) {
                // The task's actor has stopped, or the actor system has terminated.
                if (!isTermination(e)) throw e;
            }
        }

        @Override
        public boolean cancel() {
            if (!cancelled.compareAndSet(false, true)) return false;
            next.cancel();
            return true;
        }

        @Override
        public boolean isCancelled() {
            return cancelled.get();
        }
    }

    private static boolean isTermination(RuntimeException e) {
        return e instanceof SchedulerException || e.getCause() instanceof SchedulerException;
    }
}
