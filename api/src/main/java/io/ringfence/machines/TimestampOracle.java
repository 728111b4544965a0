package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;

/**
 * Issues timestamps that strictly increase, also across leaders. A request that starts after
 * another one has completed gets a higher timestamp.
 *
 * <p>A timestamp is the replicated clock in microseconds since the Unix epoch, or the last issued
 * or reserved timestamp plus one, whichever is higher. It is accurate to about a second, as long as
 * at most a million are taken per second and no leader's clock was ahead. Until the year 2255 it is
 * below 2^53, and exact in languages that have no integers.
 *
 * <p>For a query, the leader issues timestamps from a reserved range, and writes nothing. A
 * submitted command takes them with a log entry. Both can be mixed. The state is the lowest
 * timestamp that is neither issued nor reserved.
 */
public final class TimestampOracle {
    private static final StateMachine<Long, TimestampCommand, TimestampReply> MACHINE =
            new TimestampMachine();
    private static final Codec<TimestampCommand, TimestampReply> CODEC = new TimestampCodec();

    private TimestampOracle() {}

    /** For nodes with a replica. */
    public static StateMachine<Long, TimestampCommand, TimestampReply> machine() {
        return MACHINE;
    }

    /** For services without a replica. */
    public static Codec<TimestampCommand, TimestampReply> codec() {
        return CODEC;
    }
}
