package io.ringfence.api.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Time that passes when a test says so. */
final class ManualClock implements LeaseClock {
    /** About to turn negative, as nanoseconds of this clock may be. */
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

    /** What is due on the way is done, each at its time. */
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

    /** This process gets no time meanwhile: what was due is late, and not yet done. */
    void pause(Duration time) {
        nanos += time.toNanos();
    }
}
