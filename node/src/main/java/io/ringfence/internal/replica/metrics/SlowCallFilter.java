package io.ringfence.internal.replica.metrics;

import io.ringfence.api.internal.client.CallMonitor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Passes on a call of the state machine once the call itself has waited or computed for too long.
 * The time in which its thread gets no CPU, loads classes, or reads Ringfence's files of entities
 * does not count, because no change of the state machine would shorten it.
 *
 * <p>Only the checks of one {@link CallMonitor} take samples, so a fast call costs nothing.
 */
final class SlowCallFilter implements CallMonitor.Observer {
    /** A call that lasts this long is passed on whatever the cause, which its stack then shows. */
    static final long STUCK_MILLIS = 5_000;

    private static final String ENTITY_FILES = "io.ringfence.internal.replica.entity.store.";

    /**
     * A thread at one moment.
     *
     * @param blocked whether the call waits, or runs native code such as a read from a socket
     * @param loadedClasses of the whole JVM, since its start
     */
    record Sample(boolean blocked, long cpuMillis, long loadedClasses) {}

    private final long limitMillis;
    private final Function<Thread, Sample> sampler;
    private final CallMonitor.Observer next;
    private Sample last;
    private long lastMillis = Long.MAX_VALUE;
    private long ownMillis;

    SlowCallFilter(long limitMillis, Function<Thread, Sample> sampler, CallMonitor.Observer next) {
        this.limitMillis = limitMillis;
        this.sampler = sampler;
        this.next = next;
    }

    @Override
    public void running(Thread thread, String call, long millis) {
        Sample now = sampler.apply(thread);
        boolean newCall = millis <= lastMillis;
        if (newCall) ownMillis = now.blocked() ? millis : 0;
        else ownMillis += spentSinceLast(now, millis - lastMillis);
        last = now;
        lastMillis = millis;
        if (ownMillis >= limitMillis || millis >= STUCK_MILLIS) next.running(thread, call, millis);
    }

    private long spentSinceLast(Sample now, long passedMillis) {
        // A single sample may have hit a short wait.
        if (last.blocked() && now.blocked()) return passedMillis;
        // Code that runs for the first time loads classes, and is not compiled yet.
        if (now.loadedClasses() != last.loadedClasses()) return 0;
        return now.cpuMillis() - last.cpuMillis();
    }

    static Sample sample(Thread thread) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        ThreadInfo info = threads.getThreadInfo(thread.getId());
        boolean waits =
                info != null
                        && (info.getThreadState() != Thread.State.RUNNABLE || info.isInNative());
        long cpuNanos =
                threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.getId()) : 0;
        return new Sample(
                waits && Stream.of(thread.getStackTrace()).noneMatch(SlowCallFilter::loads),
                TimeUnit.NANOSECONDS.toMillis(cpuNanos),
                ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
    }

    private static boolean loads(StackTraceElement frame) {
        return frame.getMethodName().equals("loadClass")
                || frame.getMethodName().equals("<clinit>")
                || frame.getClassName().startsWith(ENTITY_FILES);
    }
}
