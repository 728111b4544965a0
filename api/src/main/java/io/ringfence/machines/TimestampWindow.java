package io.ringfence.machines;

import io.ringfence.api.Reservation;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import java.time.Duration;
import java.util.Optional;

/**
 * The timestamps that a leader has reserved with a command of its epoch, and not issued yet: from
 * {@code next} up to {@code end}, exclusive. They are valid only while the oracle's state equals
 * {@code end}. Otherwise higher timestamps have been issued, and these must be discarded.
 *
 * @param aheadMicros how far ahead of the clock a full window ends
 */
record TimestampWindow(long next, long end, long aheadMicros)
        implements Reservation<Long, TimestampCommand, TimestampReply> {
    /**
     * The surplus to reserve when timestamps run ahead of the clock. It is small enough for the
     * clock to catch up, however often half a window is discarded.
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
            long missing = fullWindowEnd(Math.addExact(from, take.count()), now) - from;
            return Optional.of(new Use<>(Optional.empty(), this, Optional.of(reserve(missing))));
        }
        // Refill once less than half is left, so that later requests need not wait.
        long missing = fullWindowEnd(after, now) - end;
        boolean due = missing > end - after;
        return Optional.of(
                new Use<>(
                        Optional.of(new Taken(first, take.count())),
                        new TimestampWindow(after, end, aheadMicros),
                        due ? Optional.of(reserve(missing)) : Optional.empty()));
    }

    /** The end of a full window that starts at {@code after}. */
    private long fullWindowEnd(long after, long now) {
        return Math.max(Math.addExact(now, aheadMicros), Math.addExact(after, SPARE));
    }

    private static TimestampCommand reserve(long count) {
        return new Take((int) Math.min(count, TimestampCommand.COUNT_MAX));
    }

    /** Extends this window if the reserved range is adjacent, and otherwise replaces it. */
    @Override
    public TimestampWindow plus(TimestampReply reserved) {
        if (!(reserved instanceof Taken taken)) {
            throw new AssertionError("the oracle answered " + reserved);
        }
        long from = taken.first() == end ? next : taken.first();
        return new TimestampWindow(from, taken.first() + taken.count(), aheadMicros);
    }
}
