package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import java.io.OutputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The large maps and collections of a state, by their places in its JSON. While a snapshot is
 * checked, each of their elements is decoded, compared with the state's, and dropped, and the
 * state's own container takes the place of the decoded one. So the check needs no second state.
 *
 * <p>For one thread, which first writes the state to this stream, and then reads the snapshot.
 */
final class LargeContainers extends OutputStream implements ContainerWriter.Observer {
    private static final int LARGE_BYTES = 64 * 1024;

    private final Map<String, Written> large = new HashMap<>();
    private int depthMax = -1;
    private long bytes;

    /**
     * @param inOrder the same contents in the order of the JSON
     */
    record Written(Object container, Object inOrder) {
        /** Whether reading would give a container like this one, were the elements kept. */
        boolean canStandFor(Object empty) {
            return empty != null && Difference.behaveAlike(container, empty);
        }

        Comparison compare() {
            return new Comparison(this);
        }
    }

    /** Takes the decoded elements of one container, in the order of the JSON. */
    static final class Comparison implements BiConsumer<Object, Object> {
        private final Object container;
        private final Iterator<?> expected;

        private Comparison(Written written) {
            container = written.container();
            expected =
                    written.inOrder() instanceof Map<?, ?> map
                            ? map.entrySet().iterator()
                            : ((Collection<?>) written.inOrder()).iterator();
        }

        @Override
        public void accept(Object key, Object value) {
            if (!expected.hasNext()) throw miscounted("more");
            Object next = expected.next();
            if (container instanceof Map && next instanceof Map.Entry<?, ?> entry) {
                Difference.require(entry.getKey(), key);
                Difference.require(entry.getValue(), value);
            } else {
                Difference.require(next, value);
            }
        }

        private IllegalArgumentException miscounted(String how) {
            return new IllegalArgumentException(
                    ValueText.of(container) + " is read back with " + how + " elements");
        }

        Object end() {
            if (expected.hasNext()) throw miscounted("fewer");
            return container;
        }
    }

    @Override
    public Runnable writing(Object container, Object inOrder, JsonGenerator out) {
        long from = bytes + out.getOutputBuffered();
        return () -> {
            if (bytes + out.getOutputBuffered() - from < LARGE_BYTES) return;
            JsonStreamContext place = out.getOutputContext();
            depthMax = Math.max(depthMax, place.getNestingDepth());
            large.put(place.pathAsPointer().toString(), new Written(container, inOrder));
        };
    }

    /** The large container that starts at the parser's token; null for any other. */
    Written at(JsonParser in) {
        JsonStreamContext place = in.getParsingContext().getParent();
        if (place == null || place.getNestingDepth() > depthMax) return null;
        return large.remove(place.pathAsPointer().toString());
    }

    @Override
    public void write(int oneByte) {
        bytes++;
    }

    @Override
    public void write(byte[] some, int offset, int length) {
        bytes += length;
    }
}
