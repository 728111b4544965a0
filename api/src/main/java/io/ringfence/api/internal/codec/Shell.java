package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.ringfence.api.internal.values.Difference;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The JSON of a value whose large containers have only their changed elements. Jackson writes and
 * reads it like any other, and a {@link Draft} represents each of those containers. For one use.
 */
final class Shell extends ByteArrayOutputStream implements ContainerReader.Observer {
    /** A smaller container is written again as a whole. */
    private static final int SPAN_BYTES_MIN = 256;

    private final List<Span.Placed> bases;
    private final Deque<Draft> open = new ArrayDeque<>();
    private final Deque<Draft> outermost = new ArrayDeque<>();
    private final ByPath<Draft> unread = new ByPath<>();

    /** For each container that was written, the span that has been read back and compared. */
    private final IdentityHashMap<Object, Span> compared = new IdentityHashMap<>(4);

    private int copiedBytes;

    /**
     * @param bases the spans of the earlier value
     */
    Shell(Span.Placed[] bases) {
        super(512);
        this.bases = new ArrayList<>(List.of(bases));
    }

    /** Fails if Jackson has written or read a container in an unusual way. */
    static void require(boolean usual) {
        if (!usual) throw new IllegalArgumentException("the value cannot be written in parts");
    }

    List<Span.Placed> bases() {
        return bases;
    }

    Draft open(Span.Place place, Object container, CanonicalOrder order) {
        open.push(new Draft(this, place, container, order, open.peek()));
        return open.peek();
    }

    int position(JsonGenerator out) {
        return count + out.getOutputBuffered();
    }

    /** Called when the innermost open container has been written. */
    void close(JsonGenerator out) {
        Draft draft = open.pop();
        boolean small = draft.end - draft.begin < SPAN_BYTES_MIN;
        if (small && !draft.keepsElements() && draft.inner.isEmpty()) return;
        (open.isEmpty() ? outermost : open.peek().inner).add(draft);
        unread.put(out, draft);
        copiedBytes += draft.copiedBytes();
    }

    /** The whole JSON after that prefix, with the unchanged elements from the earlier bytes. */
    Assembly assemble(byte[] prefix, byte[] earlier) {
        Assembly whole = new Assembly(buf, earlier, prefix, prefix.length + count + copiedBytes);
        whole.build(count, outermost);
        return whole;
    }

    @Override
    public ContainerReader.Sink at(JsonParser in) {
        return unread.take(in);
    }

    void readAs(Object written, Span read) {
        compared.put(written, read);
    }

    /** As {@link Difference#require}, without comparing the elements of a span a second time. */
    void requireSame(Object written, Object read) {
        Difference.require(written, read, this::isCompared);
    }

    private boolean isCompared(Object written, Object read) {
        Span span = compared.get(written);
        return span != null && span.isStillIn(read);
    }

    /** See {@link Draft#assumeRead}. */
    void assumeRead() {
        outermost.forEach(Draft::assumeRead);
    }

    /** The outermost spans of the value that has been read back. */
    Span.Placed[] spans() {
        Span.Placed[] spans = new Span.Placed[outermost.size()];
        int next = 0;
        for (Draft each : outermost) spans[next++] = each.placed();
        return spans;
    }
}
