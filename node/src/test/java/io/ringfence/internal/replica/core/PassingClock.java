package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.protocol.internal.message.Local;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The system clock, which a test can advance. */
public final class PassingClock implements GroupClock {
    private final GroupClock system = GroupClock.system();
    private final AtomicLong passedMillis = new AtomicLong();

    public void pass(Duration time) {
        passedMillis.addAndGet(time.toMillis());
    }

    @Override
    public Local.Tick tick() {
        Local.Tick tick = system.tick();
        long passed = passedMillis.get();
        return new Local.Tick(tick.nowMillis() + passed, tick.wallMillis() + passed, tick.chance());
    }

    @Override
    public long nowMillis() {
        return system.nowMillis() + passedMillis.get();
    }
}
