package io.ringfence.api.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A clock that the test advances. */
final class ManualClock implements LeaseClock {
    /** Close to overflow, which {@code System.nanoTime} may be too. */
    private long nanos = Long.MAX_VALUE - Duration.ofSeconds(30).toNanos();

    private final List<Due> due = new ArrayList<>();

    private record Due(long nanos, Runnable work) {}

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public void after(Duration delay, Runnable work) {
        due.add(new Due(nanos + delay.toNanos(), work));
    }

    /** Advances the clock, and runs each task at its due time. */
    void pass(Duration time) {
        long end = nanos + time.toNanos();
        while (true) {
            Due next = due.stream().min(Comparator.comparing(d -> d.nanos - nanos)).orElse(null);
            if (next == null || next.nanos - end > 0) break;
            due.remove(next);
            if (next.nanos - nanos > 0) nanos = next.nanos;
            next.work.run();
        }
        nanos = end;
    }

    /** Simulates a process pause: advances the clock without running the tasks that are due. */
    void pause(Duration time) {
        nanos += time.toNanos();
    }
}
