package io.ringfence.api.internal.client;

import io.ringfence.api.internal.DaemonThreads;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reports a call into the application's code that has not returned. One thread at a time makes the
 * calls. A call only advances a counter, which a timer thread checks while there are calls; an idle
 * monitor has no timer (ADR 0035).
 *
 * <p>Time is the sum of the intervals between the checks, so a pause of the whole JVM does not
 * count against a call.
 */
public final class CallMonitor {
    /** The longest interval that a monitor asks its timer for. */
    public static final long INTERVAL_MILLIS_MAX = 250;

    /**
     * The checks of all groups run at multiples of this time, so that they share their thread's
     * wake-ups.
     */
    private static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The timer of all monitors. Its thread stops a second after the last check. */
    public static final Timer TIMER = sharedTimer();

    /** Runs checks, one at a time. */
    public interface Timer {
        void schedule(Runnable check, long afterMillis);
    }

    /** Called on the timer's thread; must not block. */
    public interface Observer {
        /** The thread has been in the call for at least {@code millis}. */
        void running(Thread thread, String call, long millis);
    }

    private final Timer timer;
    private final Observer observer;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Odd during a call. Writing it publishes the next two fields. */
    private final AtomicLong steps = new AtomicLong();

    private Thread thread;
    private String call;
    private volatile long intervalMillis;

    /**
     * @param intervalMillis the time between two checks, which grows during a long call
     */
    public CallMonitor(Timer timer, long intervalMillis, Observer observer) {
        this.timer = timer;
        this.intervalMillis = intervalMillis;
        this.observer = observer;
    }

    private static Timer sharedTimer() {
        var executor =
                new ScheduledThreadPoolExecutor(1, new DaemonThreads("ringfence-call-monitor"));
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return (check, afterMillis) ->
                executor.schedule(
                        check, untilBeat(System.nanoTime(), afterMillis), TimeUnit.NANOSECONDS);
    }

    /** Prolongs a delay of at least one beat until the next beat. The result is in nanoseconds. */
    static long untilBeat(long nowNanos, long afterMillis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(afterMillis);
        return nanos < BEAT_NANOS ? nanos : nanos + Math.floorMod(-(nowNanos + nanos), BEAT_NANOS);
    }

    /** Changes the interval from the next check on. */
    void interval(long millis) {
        intervalMillis = millis;
    }

    /** The current thread starts that call. Follow it by {@link #exit} in a finally block. */
    public void enter(String name) {
        thread = Thread.currentThread();
        call = name;
        long step = steps.incrementAndGet();
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) schedule(step, 0);
    }

    /** The call has returned or thrown. */
    public void exit() {
        steps.setRelease(steps.getPlain() + 1);
    }

    private void schedule(long seen, long runningMillis) {
        long after = Math.min(INTERVAL_MILLIS_MAX, Math.max(intervalMillis, runningMillis));
        timer.schedule(() -> check(seen, runningMillis + after), after);
    }

    private void check(long seen, long millis) {
        long step = steps.get();
        if (step != seen) {
            schedule(step, 0);
        } else if (step % 2 == 1) {
            schedule(step, millis);
            observer.running(thread, call, millis);
        } else {
            scheduled.set(false);
            // A call that started just now has left the scheduling to this check.
            step = steps.get();
            if (step != seen && scheduled.compareAndSet(false, true)) schedule(step, 0);
        }
    }
}
