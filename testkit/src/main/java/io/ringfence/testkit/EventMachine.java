package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.legacy.OldFormats;

/** An event-sourced state machine as a follower runs it: it only applies events. */
record EventMachine<S, E>(
        EventSourced<S, ?, E, ?> machine, EventCodec<E> events, SnapshotCodec<S> snapshots)
        implements StateMachine<S, E, String> {
    private static final String APPLIED = "applied";

    EventMachine(EventSourced<S, ?, E, ?> machine) {
        this(machine, machine.events(), machine.snapshots());
    }

    static <S, C, E, R> MachineSource<S, E, String> source(EventSourcedSource<S, C, E, R> source) {
        return () -> new EventMachine<>(source.machine());
    }

    @Override
    public S empty() {
        return machine.empty();
    }

    @Override
    public Applied<S, String> apply(S state, Context context, E event) {
        return new Applied<>(machine.apply(state, event), APPLIED);
    }

    @Override
    public int version() {
        return machine.version();
    }

    @Override
    public Codec<E, String> codec() {
        return new Events<>(events);
    }

    Codec<E, String> codec(int format) {
        return new Events<>(OldFormats.events(format, events));
    }

    /** Events have no replies. */
    private record Events<E>(EventCodec<E> events) implements Codec<E, String> {
        @Override
        public byte[] encodeCommand(E event) {
            return events.encode(event);
        }

        @Override
        public E decodeCommand(byte[] bytes) {
            return events.decode(bytes);
        }

        @Override
        public byte[] encodeReply(String reply) {
            return new byte[0];
        }

        @Override
        public String decodeReply(byte[] bytes) {
            return APPLIED;
        }
    }
}
