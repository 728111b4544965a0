package io.ringfence.api.internal.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stack of a call that has run for too long, at most once a minute for each kind of call.
 * For the thread of one {@link CallMonitor.Timer}.
 */
public final class SlowCallLog implements CallMonitor.Observer {
    /** The limit for calls other than {@code decide}. */
    public static final long SLOW_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(SlowCallLog.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String group;
    private final long slowMillis;
    private final LongSupplier clockNanos;
    private final Map<String, Long> loggedAtNanos = new HashMap<>();

    public SlowCallLog(String group, long slowMillis, LongSupplier clockNanos) {
        this.group = group;
        this.slowMillis = slowMillis;
        this.clockNanos = clockNanos;
    }

    @Override
    public void running(Thread thread, String call, long millis) {
        if (millis < slowMillis) return;
        long now = clockNanos.getAsLong();
        Long last = loggedAtNanos.get(call);
        if (last != null && now - last < QUIET_NANOS) return;
        loggedAtNanos.put(call, now);
        StringBuilder stack = new StringBuilder();
        for (StackTraceElement frame : thread.getStackTrace()) {
            stack.append(System.lineSeparator()).append("\tat ").append(frame);
        }
        LOG.warn(
                "group {}: {} has not returned after {} ms. Move blocking or slow work to an"
                        + " executor of your own. Stack of thread {}:{}",
                group,
                call,
                millis,
                thread.getName(),
                stack);
    }
}
