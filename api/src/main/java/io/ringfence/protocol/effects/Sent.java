package io.ringfence.protocol.effects;

import io.ringfence.protocol.Payload;
import java.util.Optional;

/**
 * A command that an entry stores for a partition.
 *
 * @param outbox see {@link Envelope#outboxTo}, {@link Envelope#HELD} and {@link Envelope#PARKED}
 * @param failure present for a received command that was rejected, which becomes a dead letter
 */
public record Sent(String outbox, Payload command, Optional<DeadLetter.Cause> failure) {
    private static final int ERROR_CODE_POINTS_MAX = 512;

    public static Sent to(int partition, Payload command) {
        return new Sent(Envelope.outboxTo(partition), command, Optional.empty());
    }

    public static Sent held(Payload command) {
        return new Sent(Envelope.HELD, command, Optional.empty());
    }

    public static Sent parked(Payload command, String error) {
        return new Sent(Envelope.PARKED, command, Optional.of(cause(error)));
    }

    /** The cause of a parked command, with a text of limited length. */
    public static DeadLetter.Cause cause(String error) {
        int kept = Math.min(ERROR_CODE_POINTS_MAX, error.codePointCount(0, error.length()));
        return new DeadLetter.Cause(1, error.substring(0, error.offsetByCodePoints(0, kept)));
    }
}
