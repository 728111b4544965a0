package io.ringfence.testkit;

import io.ringfence.testkit.VariedCheck.Progress;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs a {@link VariedCheck} on a thread of its own, because an extreme number may send a state
 * machine into a loop that never ends.
 *
 * @param cpuTimeMax the limit for one command. It is CPU time, so a busy host does not exceed it
 */
record Watchdog(Duration cpuTimeMax) {
    static final Watchdog DEFAULT = new Watchdog(Duration.ofSeconds(30));

    private static final long POLL_MILLIS = 100;

    void run(VariedCheck<?, ?, ?> check) {
        FutureTask<Void> task = new FutureTask<>(check::run, null);
        Thread thread = new Thread(task, "ringfence-machine-check");
        thread.setDaemon(true);
        thread.start();
        try {
            watch(check, thread);
            task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) throw cause;
            if (e.getCause() instanceof Error cause) throw cause;
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the check was interrupted", e);
        } finally {
            task.cancel(true);
        }
    }

    private void watch(VariedCheck<?, ?, ?> check, Thread thread) throws InterruptedException {
        long entry = 0;
        long startNanos = 0;
        while (thread.isAlive()) {
            long cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
            Progress progress = check.progress();
            if (progress.at().number() != entry) {
                entry = progress.at().number();
                startNanos = cpuNanos;
            } else if (cpuNanos - startNanos > cpuTimeMax.toNanos()) {
                String what = "still running after " + cpuTimeMax.toSeconds() + " s of CPU time";
                Violation violation = new Violation(Property.COMMANDS_FINISH, progress.at(), what);
                violation.setStackTrace(thread.getStackTrace());
                throw violation.with(progress.input());
            }
            thread.join(POLL_MILLIS);
        }
    }
}
