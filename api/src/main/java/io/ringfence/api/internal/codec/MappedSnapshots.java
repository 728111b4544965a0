package io.ringfence.api.internal.codec;

import io.ringfence.api.SnapshotCodec;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Supplier;

/** Stores only a part of a state, and derives the rest when a snapshot is read. */
public record MappedSnapshots<S, T>(
        SnapshotCodec<T> codec, Function<S, T> stored, Function<T, S> derived)
        implements SnapshotCodec<S> {
    MappedSnapshots<S, T> with(Supplier<MissingFields> defaults) {
        return new MappedSnapshots<>(StoredDefaults.with(defaults, codec), stored, derived);
    }

    @Override
    public int version() {
        return codec.version();
    }

    @Override
    public Iterator<byte[]> encode(S state) {
        return codec.encode(stored.apply(state));
    }

    @Override
    public Iterator<byte[]> encode(S state, int version) {
        return codec.encode(stored.apply(state), version);
    }

    @Override
    public S decode(Iterator<byte[]> records) {
        return derived.apply(codec.decode(records));
    }

    @Override
    public void verify(S state, Iterator<byte[]> records) {
        codec.verify(stored.apply(state), records);
    }
}
