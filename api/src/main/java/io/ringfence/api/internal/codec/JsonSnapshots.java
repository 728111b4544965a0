package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.ObjectReader;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.Order;
import io.ringfence.protocol.format.Feature;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Encodes a state as one JSON text, split into records of 1 MiB; the first data format uses one
 * record. Releases whose states have different fields do not compare their digests.
 */
public final class JsonSnapshots<S> implements SnapshotCodec<S> {
    private final JsonType<S> state;

    /** The containers of the last encoded state, so that verifying need not write it again. */
    private final AtomicReference<Reference<LargeContainers>> encoded = new AtomicReference<>();

    /** Computed on first use; negative until then. */
    private volatile int shape = -1;

    public JsonSnapshots(JsonType<S> state) {
        this.state = state;
    }

    public JsonType<S> state() {
        return state;
    }

    JsonSnapshots<S> in(int format) {
        return new JsonSnapshots<>(state.in(format));
    }

    @Override
    public int version() {
        if (shape < 0) shape = state.shape();
        return shape;
    }

    @Override
    public Iterator<byte[]> encode(S value) {
        return encode(value, 1);
    }

    @Override
    public Iterator<byte[]> encode(S value, int version) {
        JsonType<S> type = state.forVersion(version);
        if (type.isFirstFormat()) return List.of(type.write(value)).iterator();
        return new RecordPipe(
                out -> {
                    LargeContainers large = new LargeContainers(value, true, out);
                    type.write(value, large, large);
                    encoded.set(new SoftReference<>(large));
                });
    }

    /**
     * The same records as {@link #encode}, without a thread if the state fits into one record. For
     * the testkit, which encodes small states many thousand times.
     */
    public Iterator<byte[]> encodeSmall(S value, int version) {
        JsonType<S> type = state.forVersion(version);
        if (type.isFirstFormat()) return encode(value, version);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        type.write(value, out, null);
        if (out.size() > RecordPipe.RECORD_BYTES) return encode(value, version);
        return List.of(out.toByteArray()).iterator();
    }

    @Override
    public S decode(Iterator<byte[]> records) {
        return read(state.storedReader(), records);
    }

    private S read(ObjectReader reader, Iterator<byte[]> records) {
        RecordInput input = new RecordInput(records);
        try {
            return state.read(reader, input);
        } catch (IllegalArgumentException e) {
            input.rethrowFailure();
            throw e;
        }
    }

    @Override
    public void verify(S value, Iterator<byte[]> records) {
        Reference<LargeContainers> last = encoded.getAndSet(null);
        LargeContainers large = last == null ? null : last.get();
        if (large == null || !large.belongTo(value)) {
            boolean keepsOrder = !state.isFirstFormat();
            large = new LargeContainers(value, keepsOrder, OutputStream.nullOutputStream());
            state.in(Feature.ORDERED_JSON.format()).write(value, large, large);
        }
        try (CallAttribute<LargeContainers> attribute = new CallAttribute<>(large)) {
            ObjectReader comparing = state.reader().withAttribute(LargeContainers.class, attribute);
            large.requireSame(value, read(comparing, records));
        }
    }

    /** See {@link JsonFormat#upgraded}. */
    S upgraded(S value) {
        JsonType<S> first = state.in(JsonFormat.FIRST);
        try {
            if (!hasOrder(value)) return value;
            S restored = first.read(first.write(value));
            return Difference.ignoringOrder(value, restored).isEmpty() ? restored : value;
        } catch (RuntimeException e) {
            // No replica can have restored such a state from a snapshot, so they have one order.
            return value;
        }
    }

    /** Whether the state has a map or a set whose order the first data format may have lost. */
    private boolean hasOrder(S value) {
        AtomicBoolean found = new AtomicBoolean();
        ContainerWriter.Observer observer =
                (container, inOrder, out) -> {
                    boolean keyed = container instanceof Map || container instanceof Set;
                    if (keyed && Order.isDefined(container)) found.set(true);
                    return null;
                };
        state.in(Feature.ORDERED_JSON.format())
                .write(value, OutputStream.nullOutputStream(), observer);
        return found.get();
    }
}
