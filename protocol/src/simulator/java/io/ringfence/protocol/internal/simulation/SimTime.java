package io.ringfence.protocol.internal.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;

/** The virtual clock and the event queue of a discrete-event simulation. */
final class SimTime {
    private record Event(long atMillis, long number, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::number));
    private final LongConsumer elapsed;
    private long millis;
    private long scheduled;

    /** {@code elapsed} receives each advance of the clock, in milliseconds. */
    SimTime(LongConsumer elapsed) {
        this.elapsed = elapsed;
    }

    long millis() {
        return millis;
    }

    void in(long delayMillis, Runnable task) {
        events.add(new Event(millis + delayMillis, scheduled++, task));
    }

    /**
     * Runs the next event. If none is due by {@code untilMillis}, advances the clock to that time
     * and returns false.
     */
    boolean step(long untilMillis) {
        Event next = events.peek();
        if (next == null || next.atMillis() > untilMillis) {
            advanceTo(untilMillis);
            return false;
        }
        events.remove();
        advanceTo(next.atMillis());
        next.task().run();
        return true;
    }

    private void advanceTo(long atMillis) {
        if (atMillis > millis) elapsed.accept(atMillis - millis);
        millis = atMillis;
    }

    void pass(long moreMillis) {
        long until = millis + moreMillis;
        while (step(until)) {}
    }
}
