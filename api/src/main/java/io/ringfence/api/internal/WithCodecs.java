package io.ringfence.api.internal;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A user's state machine with other codecs. */
record WithCodecs<S, C, R>(
        StateMachine<S, C, R> machine, Codec<C, R> codec, SnapshotCodec<S> snapshots)
        implements StateMachine<S, C, R> {
    @Override
    public S empty() {
        return machine.empty();
    }

    @Override
    public Applied<S, R> apply(S state, Context context, C command) {
        return machine.apply(state, context, command);
    }

    @Override
    public int version() {
        return machine.version();
    }

    @Override
    public Set<String> retired() {
        return machine.retired();
    }

    @Override
    public R query(S state, Context context, C query) {
        return machine.query(state, context, query);
    }

    @Override
    public R query(S state, C query) {
        return machine.query(state, query);
    }

    @Override
    public boolean mayGrow(C command) {
        return machine.mayGrow(command);
    }

    @Override
    public Optional<Reservation<S, C, R>> reservation(Duration ahead) {
        return machine.reservation(ahead);
    }

    @Override
    public Optional<R> change(S before, Context context, C command, Applied<S, R> applied) {
        return machine.change(before, context, command, applied);
    }

    @Override
    public Function<R, Optional<R>> watched(C query) {
        return machine.watched(query);
    }
}
