package io.ringfence.api.coordination;

import akka.actor.ActorSystem;
import java.time.Duration;

/** Time as it passes for the holder of a lease: by this process's monotonic clock, and no other. */
interface LeaseClock {
    /** Like {@link System#nanoTime}. */
    long nanos();

    /** Has work done once so much time has passed, on a thread that it must not block. */
    void after(Duration delay, Runnable work);

    /** The clock of an actor system. Timers stop when it ends. */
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
