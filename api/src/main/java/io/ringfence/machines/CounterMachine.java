package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterCommand.CompareAndSet;
import io.ringfence.machines.CounterCommand.Get;
import io.ringfence.machines.CounterReply.Mismatch;
import io.ringfence.machines.CounterReply.Value;
import java.util.Iterator;
import java.util.List;

/** The state machine of {@link AtomicCounter}. */
final class CounterMachine implements StateMachine<Long, CounterCommand, CounterReply> {

    @Override
    public Long empty() {
        return 0L;
    }

    @Override
    public Codec<CounterCommand, CounterReply> codec() {
        return AtomicCounter.codec();
    }

    @Override
    public SnapshotCodec<Long> snapshots() {
        return new Snapshots();
    }

    @Override
    public Applied<Long, CounterReply> apply(Long state, Context context, CounterCommand command) {
        if (command instanceof Add c) return changed(add(state, c.delta()));
        if (command instanceof CompareAndSet c) {
            return state == c.expected()
                    ? changed(c.value())
                    : new Applied<>(state, new Mismatch(state));
        }
        return new Applied<>(state, query(state, command));
    }

    private static long add(long state, long delta) {
        try {
            return Math.addExact(state, delta);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    state + " and " + delta + " have no sum in 64 bits", e);
        }
    }

    private static Applied<Long, CounterReply> changed(long value) {
        return new Applied<>(value, new Value(value));
    }

    @Override
    public boolean mayGrow(CounterCommand command) {
        return false;
    }

    @Override
    public CounterReply query(Long state, CounterCommand query) {
        if (query instanceof Get) return new Value(state);
        throw new IllegalArgumentException("a change is not a query: submit it");
    }

    private static final class Snapshots implements SnapshotCodec<Long> {
        @Override
        public Iterator<byte[]> encode(Long state) {
            CounterProto.Kept kept = CounterProto.Kept.newBuilder().setValue(state).build();
            return List.of(kept.toByteArray()).iterator();
        }

        @Override
        public Long decode(Iterator<byte[]> records) {
            return ProtoValues.parse(CounterProto.Kept.parser(), records.next(), "no counter")
                    .getValue();
        }
    }
}
