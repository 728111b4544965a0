package io.ringfence.api.internal.codec;

import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.protocol.types.TypeGraph;
import java.util.function.Supplier;

/** Converts the default JSON codecs to a data format. A user's own codec has only one format. */
public final class JsonFormat {
    /** The format of groups in which no other has been activated. */
    public static final int FIRST = 0;

    private JsonFormat() {}

    public static <E> EventCodec<E> in(int format, EventCodec<E> codec) {
        return codec instanceof JsonEvents<E> json ? json.in(format) : codec;
    }

    public static <S> SnapshotCodec<S> in(int format, SnapshotCodec<S> codec) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) return mapped.in(format);
        return codec instanceof JsonSnapshots<S> json ? json.in(format) : codec;
    }

    /** The codec with the defaults that a group has stored. */
    public static <E> EventCodec<E> with(Supplier<MissingFields> stored, EventCodec<E> codec) {
        return codec instanceof JsonEvents<E> json
                ? new JsonEvents<>(json.event().with(stored, TypeGraph.ROOT, ReleaseTypes.EVENTS))
                : codec;
    }

    /** The codec with the defaults that a group has stored. */
    public static <S> SnapshotCodec<S> with(
            Supplier<MissingFields> stored, SnapshotCodec<S> codec) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) return mapped.with(stored);
        return codec instanceof JsonSnapshots<S> json
                ? new JsonSnapshots<>(json.state().with(stored))
                : codec;
    }

    /**
     * The state with which a group leaves the first data format. Snapshots of that format lose the
     * order of maps and sets, so replicas that restored different snapshots have different orders,
     * which later formats would show as different digests. Therefore each replica takes the order
     * that it would have after a restart from such a snapshot.
     */
    public static <S> S upgraded(StateMachine<S, ?, ?> machine, S state) {
        return upgraded(machine.snapshots(), machine.empty(), state);
    }

    static <S> S upgraded(SnapshotCodec<S> codec, S empty, S state) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) return mapped.upgraded(empty, state);
        if (!(codec instanceof JsonSnapshots<S> json)) return state;
        return Difference.ignoringOrder(empty, state).isEmpty() ? empty : json.upgraded(state);
    }
}
