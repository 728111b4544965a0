package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.ValueText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * The large maps and collections of a state, by their places in its JSON. While a snapshot is
 * checked, each of their elements is decoded, compared with the state's, and dropped, and the
 * state's own container takes the place of the decoded one. So the check needs no second state.
 *
 * <p>For one use: first the state is written to this stream, and then the snapshot is read.
 */
final class LargeContainers extends OutputStream
        implements ContainerWriter.Observer, ContainerReader.Observer {
    private static final int LARGE_BYTES = 64 * 1024;

    private final Object state;
    private final OutputStream out;

    private final ByPath<Comparison> large = new ByPath<>();
    private long bytes;

    /**
     * @param out gets all that is written to this stream
     */
    LargeContainers(Object state, OutputStream out) {
        this.state = state;
        this.out = out;
    }

    /**
     * @throws IllegalArgumentException with the difference, if there is one
     */
    void requireSame(Object written, Object read) {
        Optional<String> difference = Difference.between(written, read);
        if (difference.isPresent()) throw new IllegalArgumentException(difference.get());
    }

    /** Receives the decoded elements of one container. */
    private final class Comparison implements ContainerReader.Sink {
        private final Object container;
        private final Iterator<?> expected;

        /**
         * @param inOrder the same contents in the order of the JSON
         */
        private Comparison(Object container, Object inOrder) {
            this.container = container;
            this.expected =
                    inOrder instanceof Map<?, ?> map
                            ? map.entrySet().iterator()
                            : ((Collection<?>) inOrder).iterator();
        }

        /** Whether reading into that container would give one like the state's own. */
        @Override
        public boolean canStandFor(Object empty) {
            return empty != null && Difference.behaveAlike(container, empty);
        }

        @Override
        public void accept(Object key, Object value) {
            if (!expected.hasNext()) throw differs("more elements");
            Object next = expected.next();
            if (!(container instanceof Map)) {
                requireSame(next, value);
            } else {
                requireSame(((Map.Entry<?, ?>) next).getKey(), key);
                requireSame(((Map.Entry<?, ?>) next).getValue(), value);
            }
        }

        /** The state's own container. */
        @Override
        public Object end(Object empty, ContainerReader.Filler filler) {
            if (expected.hasNext()) throw differs("fewer elements");
            return container;
        }

        private IllegalArgumentException differs(String how) {
            return new IllegalArgumentException(
                    ValueText.of(container) + " is read back with " + how);
        }
    }

    @Override
    public Runnable writing(Object container, Object inOrder, JsonGenerator json) {
        long from = bytes + json.getOutputBuffered();
        return () -> {
            if (bytes + json.getOutputBuffered() - from < LARGE_BYTES) return;
            large.put(json, new Comparison(container, inOrder));
        };
    }

    @SuppressWarnings("ReferenceEquality") // the containers are those of that very object
    boolean belongTo(Object value) {
        return value == state;
    }

    @Override
    public ContainerReader.Sink at(JsonParser in) {
        return large.take(in);
    }

    @Override
    public void write(int oneByte) throws IOException {
        out.write(oneByte);
        bytes++;
    }

    @Override
    public void write(byte[] some, int offset, int length) throws IOException {
        out.write(some, offset, length);
        bytes += length;
    }
}
