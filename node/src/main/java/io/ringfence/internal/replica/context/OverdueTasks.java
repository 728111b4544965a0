package io.ringfence.internal.replica.context;

import io.ringfence.EffectsStatus.OverdueTask;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The runs of leader tasks that have not returned although their epoch has ended. Thread-safe. */
public final class OverdueTasks {
    private record Run(String name, long endedNanos) {}

    private final List<Run> runs = new CopyOnWriteArrayList<>();

    /**
     * @param endedNanos when the epoch ended, by {@link System#nanoTime}
     * @return what to run when the task has returned
     */
    public Runnable add(String name, long endedNanos) {
        Run run = new Run(name, endedNanos);
        runs.add(run);
        return () -> runs.remove(run);
    }

    /** Of the oldest run; 0 without one. */
    public long ageMillis() {
        return status().stream().mapToLong(OverdueTask::ageMillis).max().orElse(0);
    }

    /** The oldest first. */
    public List<OverdueTask> status() {
        long now = System.nanoTime();
        return runs.stream()
                .map(
                        r ->
                                new OverdueTask(
                                        r.name, TimeUnit.NANOSECONDS.toMillis(now - r.endedNanos)))
                .toList();
    }
}
