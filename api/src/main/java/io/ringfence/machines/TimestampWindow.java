package io.ringfence.machines;

import io.ringfence.api.Reservation;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import java.time.Duration;
import java.util.Optional;

/**
 * The timestamps that a leader took for itself, by a command of its epoch, and has not given yet.
 * They are those from {@code next} up to {@code end}, if the oracle's state still is {@code end}:
 * else somebody was given greater ones since, and nobody may be given these any more.
 *
 * @param aheadMicros how far ahead of the clock it ends when it was filled
 */
record TimestampWindow(long next, long end, long aheadMicros)
        implements Reservation<Long, TimestampCommand, TimestampReply> {
    /**
     * What is reserved beyond the need when timestamps run ahead of the clock. It is so little that
     * the clock catches up, however often half a window is given up.
     */
    static final int SPARE = 1_000;

    static TimestampWindow none(Duration ahead) {
        return new TimestampWindow(0, 0, TimestampMachine.micros(ahead.toMillis()));
    }

    @Override
    public Optional<Use<Long, TimestampCommand, TimestampReply>> use(
            Long state, long timeMillis, TimestampCommand query) {
        if (!(query instanceof Take take)) throw new AssertionError("no rule for " + query);
        long now = TimestampMachine.micros(timeMillis);
        long first = Math.max(next, now);
        long after = Math.addExact(first, take.count());
        if (state != end || after > end) {
            long from = Math.max(state, now);
            long missing = filled(Math.addExact(from, take.count()), now) - from;
            return Optional.of(new Use<>(Optional.empty(), this, Optional.of(reserve(missing))));
        }
        // Before half of it is left, for who comes meanwhile is not to wait.
        long missing = filled(after, now) - end;
        boolean due = missing > end - after;
        return Optional.of(
                new Use<>(
                        Optional.of(new Taken(first, take.count())),
                        new TimestampWindow(after, end, aheadMicros),
                        due ? Optional.of(reserve(missing)) : Optional.empty()));
    }

    /** The end of a full window that starts there. */
    private long filled(long after, long now) {
        return Math.max(Math.addExact(now, aheadMicros), Math.addExact(after, SPARE));
    }

    private static TimestampCommand reserve(long count) {
        return new Take((int) Math.min(count, TimestampCommand.COUNT_MAX));
    }

    /**
     * A window that continues the rest of the last one is joined with it. Otherwise the rest is
     * given up.
     */
    @Override
    public TimestampWindow plus(TimestampReply reserved) {
        if (!(reserved instanceof Taken taken)) {
            throw new AssertionError("the oracle answered " + reserved);
        }
        long from = taken.first() == end ? next : taken.first();
        return new TimestampWindow(from, taken.first() + taken.count(), aheadMicros);
    }
}
