package io.ringfence.internal.replica.context;

import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.Moment;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The only source of time and random numbers for rules and actors. Called on actor threads, from
 * several at once.
 */
public interface GroupClock {
    /** The current time, with fresh random bits. */
    Local.Tick tick();

    /** The monotonic clock alone, in milliseconds. */
    long nowMillis();

    /** Both clocks. Cheaper than a tick, whose random bits come from the operating system. */
    default Moment moment() {
        Local.Tick now = tick();
        return new Moment(now.nowMillis(), now.wallMillis());
    }

    /** A lease read, stamped with the current time. */
    default Local.LeaseRead leaseRead(long request) {
        Moment now = moment();
        return new Local.LeaseRead(request, now.nowMillis(), now.wallMillis());
    }

    /** The system's clocks and random numbers. The monotonic clock starts at zero. */
    static GroupClock system() {
        return new SystemClock();
    }

    /** This clock with the wall clock shifted forwards, or backwards if negative. */
    default GroupClock withWallAhead(Duration by) {
        return by.isZero() ? this : new Shifted(this, by.toMillis());
    }

    record Shifted(GroupClock delegate, long aheadMillis) implements GroupClock {
        @Override
        public Local.Tick tick() {
            Local.Tick tick = delegate.tick();
            long wallMillis = tick.wallMillis() + aheadMillis;
            return new Local.Tick(tick.nowMillis(), wallMillis, tick.chance());
        }

        @Override
        public Moment moment() {
            Moment now = delegate.moment();
            return new Moment(now.nowMillis(), now.wallMillis() + aheadMillis);
        }

        @Override
        public long nowMillis() {
            return delegate.nowMillis();
        }
    }

    final class SystemClock implements GroupClock {
        private final SecureRandom random = new SecureRandom();
        private final long origin = System.nanoTime();

        private SystemClock() {}

        @Override
        public Local.Tick tick() {
            return new Local.Tick(nowMillis(), System.currentTimeMillis(), random.nextLong());
        }

        @Override
        public Moment moment() {
            return new Moment(nowMillis(), System.currentTimeMillis());
        }

        @Override
        public long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - origin);
        }
    }
}
