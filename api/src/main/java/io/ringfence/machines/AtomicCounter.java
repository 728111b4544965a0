package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;

/**
 * A signed 64-bit counter that starts at 0. Each counter needs its own group. An addition that
 * would overflow is rejected as {@code Failed}, and changes nothing.
 *
 * <pre>{@code
 * var visits = Ringfence.get(system)
 *         .init(Group.of("visits", AtomicCounter.machine()).withVoters("r1", "r2", "r3"));
 * visits.submit(new Add(1), Duration.ofSeconds(3));
 * visits.query(new Get(), Duration.ofSeconds(3));
 * }</pre>
 */
public final class AtomicCounter {
    private static final StateMachine<Long, CounterCommand, CounterReply> MACHINE =
            new CounterMachine();
    private static final Codec<CounterCommand, CounterReply> CODEC = new CounterCodec();

    private AtomicCounter() {}

    /** For nodes with a replica. */
    public static StateMachine<Long, CounterCommand, CounterReply> machine() {
        return MACHINE;
    }

    /** For services without a replica. */
    public static Codec<CounterCommand, CounterReply> codec() {
        return CODEC;
    }
}
