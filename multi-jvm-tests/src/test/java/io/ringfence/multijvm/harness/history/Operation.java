package io.ringfence.multijvm.harness.history;

import java.util.Locale;

/**
 * One request of a client, and its result.
 *
 * @param invokedNanos taken before it was sent, on a clock that all clients of a history share
 * @param returnedNanos taken after its response arrived; {@code NEVER} if the outcome is unknown
 */
public record Operation(
        String client,
        String key,
        Call call,
        Result result,
        long invokedNanos,
        long returnedNanos) {
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (returnedNanos < invokedNanos) {
            throw new IllegalArgumentException("returned before it was invoked: " + call);
        }
        if (result instanceof Result.Open != (returnedNanos == NEVER)) {
            throw new IllegalArgumentException("open means never returned: " + call);
        }
    }

    public static Operation open(
            String client, String key, Call call, String reason, long invokedNanos) {
        return new Operation(client, key, call, new Result.Open(reason), invokedNanos, NEVER);
    }

    public boolean isOpen() {
        return returnedNanos == NEVER;
    }

    /** A copy with another result. */
    public Operation answering(Result other) {
        return new Operation(client, key, call, other, invokedNanos, returnedNanos);
    }

    /** The operation as seen at that time: open if it had not returned yet. */
    Operation asOf(long nanos) {
        return returnedNanos <= nanos
                ? this
                : open(client, key, call, "not returned", invokedNanos);
    }

    @Override
    public String toString() {
        String returned = isOpen() ? "..." : millis(returnedNanos);
        return "%12s to %12s ms  %-10s %-8s %s -> %s"
                .formatted(millis(invokedNanos), returned, client, key, call, result);
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / 1e6);
    }
}
