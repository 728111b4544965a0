package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import java.util.Optional;

/**
 * A command that an entry stores for a partition.
 *
 * @param outbox see {@link Envelope#outboxTo}, {@link Envelope#HELD} and {@link Envelope#PARKED}
 * @param failure present for a received command that was rejected, which becomes a dead letter
 * @param pair a hash of the sender's key and the receiver's. Messages with equal pairs keep their
 *     order. Entries record it from data format 6 on
 */
public record Sent(String outbox, Payload command, Optional<DeadLetter.Cause> failure, long pair) {
    /** The pair of a message whose sender's key is unknown. */
    public static final long NO_PAIR = 0;

    private static final int ERROR_CODE_POINTS_MAX = 512;

    public static Sent to(int partition, Payload command) {
        return new Sent(Envelope.outboxTo(partition), command, Optional.empty(), NO_PAIR);
    }

    public static Sent held(Payload command) {
        return new Sent(Envelope.HELD, command, Optional.empty(), NO_PAIR);
    }

    public static Sent parked(Payload command, String error) {
        return new Sent(Envelope.PARKED, command, Optional.of(cause(error)), NO_PAIR);
    }

    public Sent withPair(long keys) {
        return new Sent(outbox, command, failure, keys);
    }

    /** The cause of a parked command, with a text of limited length. */
    public static DeadLetter.Cause cause(String error) {
        int kept = Math.min(ERROR_CODE_POINTS_MAX, error.codePointCount(0, error.length()));
        return new DeadLetter.Cause(1, error.substring(0, error.offsetByCodePoints(0, kept)));
    }
}
