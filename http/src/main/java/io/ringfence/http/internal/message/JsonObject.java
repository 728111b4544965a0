package io.ringfence.http.internal.message;

import java.util.LinkedHashMap;
import java.util.Optional;

/** The fields of a JSON object, in the order in which they were added. */
public final class JsonObject extends LinkedHashMap<String, Object> {
    public static JsonObject with(String name, Object value) {
        return new JsonObject().and(name, value);
    }

    /** Adds a field. An {@code Optional} is written as its value, or as null. */
    public JsonObject and(String name, Object value) {
        put(name, value instanceof Optional<?> optional ? optional.orElse(null) : value);
        return this;
    }
}
