package io.ringfence.api.coordination;

import akka.actor.ActorSystem;
import java.time.Duration;

/** The lease holder's time, which comes only from this process's monotonic clock. */
interface LeaseClock {
    /** Like {@link System#nanoTime}. */
    long nanos();

    /** Schedules the work, which must not block. */
    void after(Duration delay, Runnable work);

    /** The clock of an actor system. Its timers stop when the system terminates. */
    static LeaseClock of(ActorSystem system) {
        return new LeaseClock() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public void after(Duration delay, Runnable work) {
                if (system.whenTerminated().isCompleted()) return;
                system.scheduler().scheduleOnce(delay, work, system.dispatcher());
            }
        };
    }
}
