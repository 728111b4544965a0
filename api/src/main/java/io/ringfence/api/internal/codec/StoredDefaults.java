package io.ringfence.api.internal.codec;

import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.util.function.Supplier;

/** Gives the JSON codecs the defaults that a group has stored. A user's own codec has none. */
public final class StoredDefaults {
    private StoredDefaults() {}

    public static <E> EventCodec<E> with(Supplier<MissingFields> stored, EventCodec<E> codec) {
        return codec instanceof JsonEvents<E> json
                ? new JsonEvents<>(json.event().with(stored, TypeGraph.ROOT, ReleaseTypes.EVENTS))
                : codec;
    }

    public static <S> SnapshotCodec<S> with(
            Supplier<MissingFields> stored, SnapshotCodec<S> codec) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) return mapped.with(stored);
        return codec instanceof JsonSnapshots<S> json
                ? new JsonSnapshots<>(json.state().with(stored))
                : codec;
    }
}
