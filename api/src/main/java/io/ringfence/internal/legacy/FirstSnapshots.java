package io.ringfence.internal.legacy;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.codec.JsonSnapshots;
import io.ringfence.api.internal.codec.MappedSnapshots;
import io.ringfence.api.internal.values.Difference;
import java.util.Iterator;
import java.util.List;

/** A state in the first data format: one record of JSON, in which all maps are sorted. */
final class FirstSnapshots<S> implements SnapshotCodec<S> {
    private final FirstJson<S> json;

    private FirstSnapshots(JsonSnapshots<S> current) {
        this.json = new FirstJson<>(current.state());
    }

    static <S> SnapshotCodec<S> of(SnapshotCodec<S> codec) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) return ofPart(mapped);
        return codec instanceof JsonSnapshots<S> json ? new FirstSnapshots<>(json) : codec;
    }

    private static <S, T> SnapshotCodec<S> ofPart(MappedSnapshots<S, T> mapped) {
        return new MappedSnapshots<>(of(mapped.codec()), mapped.stored(), mapped.derived());
    }

    @Override
    public int version() {
        return json.hash();
    }

    @Override
    public Iterator<byte[]> encode(S state) {
        return encode(state, 1);
    }

    @Override
    public Iterator<byte[]> encode(S state, int version) {
        return List.of(json.write(state, version)).iterator();
    }

    @Override
    public S decode(Iterator<byte[]> records) {
        return new JsonSnapshots<>(json.lenient()).decode(records);
    }

    /** See {@link OldReplay#reordered}. */
    static <S> S reordered(SnapshotCodec<S> codec, S empty, S state) {
        if (codec instanceof MappedSnapshots<S, ?> mapped) {
            return reorderedPart(mapped, empty, state);
        }
        if (!(codec instanceof JsonSnapshots<S> current)) return state;
        if (Difference.ignoringOrder(empty, state).isEmpty()) return empty;
        FirstJson<S> json = new FirstJson<>(current.state());
        try {
            if (!current.hasOrder(state)) return state;
            S restored = json.lenient().read(json.write(state, 1));
            return Difference.ignoringOrder(state, restored).isEmpty() ? restored : state;
        } catch (RuntimeException e) {
            // No replica can have restored such a state from a snapshot, so they have one order.
            return state;
        }
    }

    private static <S, T> S reorderedPart(MappedSnapshots<S, T> mapped, S empty, S state) {
        return mapped.derived()
                .apply(
                        reordered(
                                mapped.codec(),
                                mapped.stored().apply(empty),
                                mapped.stored().apply(state)));
    }
}
