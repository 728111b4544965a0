package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.concurrent.TimeUnit;

/**
 * Until when a holder may act under its lease, on its own monotonic clock. The time is measured
 * from before the request was sent. The lease starts later, with its entry, so a slow response only
 * shortens the holder's time. The holder gives up 1% of the TTL, because clocks drift.
 *
 * <p>This is not a guarantee: a process can be paused between the check and its action, and its
 * clock can stop or drift further. The resource must check the token.
 *
 * @param untilNanos on the scale of {@link System#nanoTime}
 */
public record LeaseTerm(EntryId token, long untilNanos) {
    private static final int DRIFT_DIVISOR = 100;

    /** Computes the term of a grant whose request was sent after {@code sentNanos}. */
    public static LeaseTerm of(long sentNanos, LeaseReply.Granted granted) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(granted.expiresInMillis());
        return new LeaseTerm(granted.token(), sentNanos + nanos - nanos / DRIFT_DIVISOR);
    }

    public boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= 0;
    }

    /** The later of two terms with one token. Renewing with the same TTL never shortens a lease. */
    LeaseTerm longer(LeaseTerm other) {
        return untilNanos - other.untilNanos >= 0 ? this : other;
    }
}
