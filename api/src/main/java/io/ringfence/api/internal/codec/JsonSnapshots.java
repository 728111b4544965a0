package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.ObjectReader;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.values.Order;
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
 * Encodes a state as one JSON text, split into records of 1 MiB. Releases whose states have
 * different fields do not compare their digests.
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

    @Override
    public int version() {
        if (shape < 0) shape = state.shape();
        return shape;
    }

    @Override
    public Iterator<byte[]> encode(S value) {
        return new RecordPipe(
                out -> {
                    LargeContainers large = new LargeContainers(value, out);
                    state.write(value, large, large);
                    encoded.set(new SoftReference<>(large));
                });
    }

    /**
     * The same records as {@link #encode}, without a thread if the state fits into one record. For
     * the testkit, which encodes small states many thousand times.
     */
    public Iterator<byte[]> encodeSmall(S value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.write(value, out, null);
        if (out.size() > RecordPipe.RECORD_BYTES) return encode(value);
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
            large = new LargeContainers(value, OutputStream.nullOutputStream());
            state.write(value, large, large);
        }
        try (CallAttribute<ContainerReader.Observer> attribute = new CallAttribute<>(large)) {
            ObjectReader comparing =
                    state.reader().withAttribute(ContainerReader.Observer.class, attribute);
            large.requireSame(value, read(comparing, records));
        }
    }

    /** Whether the state has a map or a set with a defined order. */
    public boolean hasOrder(S value) {
        AtomicBoolean found = new AtomicBoolean();
        ContainerWriter.Observer observer =
                (container, inOrder, out) -> {
                    boolean keyed = container instanceof Map || container instanceof Set;
                    if (keyed && Order.isDefined(container)) found.set(true);
                    return null;
                };
        state.write(value, OutputStream.nullOutputStream(), observer);
        return found.get();
    }
}
