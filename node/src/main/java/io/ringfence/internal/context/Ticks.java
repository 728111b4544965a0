package io.ringfence.internal.context;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;

/**
 * The timer of an actor's rules. It fires each tick while something is in progress, and otherwise
 * only as often as a leader must be heard. An actor that gets a message between two firings looks
 * at the clock first.
 *
 * @param <C> what the actor takes
 */
public final class Ticks<C> {
    private final TimerScheduler<C> timers;
    private final C wake;
    private final Duration tick;
    private final Duration beat;
    private boolean calm;

    public Ticks(TimerScheduler<C> timers, C wake, GroupContext shared) {
        this.timers = timers;
        this.wake = wake;
        this.tick = shared.settings().tick();
        this.beat = Duration.ofMillis(shared.settings().leader().heartbeatMillis());
    }

    /** After a start or a restart, which ended the timers. */
    public void begin() {
        calm = false;
        timers.startTimerWithFixedDelay(wake, tick);
    }

    /** After each tick: whether nothing is under way. */
    public void passed(boolean nothingInFlight) {
        if (calm == nothingInFlight) return;
        calm = nothingInFlight;
        timers.startTimerWithFixedDelay(wake, calm ? beat : tick);
    }

    /** Whether the rules would decide by a time that is no more. */
    public boolean isOld(long thenMillis, long nowMillis) {
        return nowMillis - thenMillis >= tick.toMillis();
    }
}
