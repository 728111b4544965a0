package io.ringfence.internal.replica.context;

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
    private final Duration heartbeat;
    private boolean idle;

    public Ticks(TimerScheduler<C> timers, C wake, GroupContext shared) {
        this.timers = timers;
        this.wake = wake;
        this.tick = shared.settings().tick();
        this.heartbeat = Duration.ofMillis(shared.settings().leader().heartbeatMillis());
    }

    /** Call after each start of the actor, because a restart cancels its timers. */
    public void start() {
        idle = false;
        timers.startTimerWithFixedDelay(wake, tick);
    }

    /** Call after each tick, to adjust the interval. */
    public void afterTick(boolean nothingInFlight) {
        if (idle == nothingInFlight) return;
        idle = nothingInFlight;
        timers.startTimerWithFixedDelay(wake, idle ? heartbeat : tick);
    }

    /** Whether the time known to the rules is at least one tick old. */
    public boolean isStale(long thenMillis, long nowMillis) {
        return nowMillis - thenMillis >= tick.toMillis();
    }
}
