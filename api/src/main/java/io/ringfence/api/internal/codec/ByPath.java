package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import java.util.HashMap;
import java.util.Map;

/** Passes something from the writer of a container to its reader, by its path in the JSON. */
final class ByPath<T> {
    private final Map<String, T> all = new HashMap<>();
    private int depthMax = -1;

    /** For the container that has just been written. */
    void put(JsonGenerator out, T value) {
        JsonStreamContext place = out.getOutputContext();
        depthMax = Math.max(depthMax, place.getNestingDepth());
        all.put(place.pathAsPointer().toString(), value);
    }

    /** For the container that starts at the parser's token; null if nothing was put. */
    T take(JsonParser in) {
        JsonStreamContext place = in.getParsingContext().getParent();
        if (all.isEmpty() || place == null || place.getNestingDepth() > depthMax) return null;
        return all.remove(place.pathAsPointer().toString());
    }
}
