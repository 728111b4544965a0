package io.ringfence.internal.context;

import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;

/**
 * The timer that drives an actor's rules. It fires every tick while work is in flight, and
 * otherwise only at the heartbeat interval. An actor that receives a message in between updates the
 * time of its rules first.
 *
 * @param <C> the actor's message type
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

    /** Call after each start of the actor, because a restart cancels its timers. */
    public void begin() {
        calm = false;
        timers.startTimerWithFixedDelay(wake, tick);
    }

    /** Call after each tick, to adjust the interval. */
    public void passed(boolean nothingInFlight) {
        if (calm == nothingInFlight) return;
        calm = nothingInFlight;
        timers.startTimerWithFixedDelay(wake, calm ? beat : tick);
    }

    /** Whether the time known to the rules is at least one tick old. */
    public boolean isOld(long thenMillis, long nowMillis) {
        return nowMillis - thenMillis >= tick.toMillis();
    }
}
