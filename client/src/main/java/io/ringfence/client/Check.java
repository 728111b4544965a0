package io.ringfence.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Consumer;

/** A condition of a {@link Transaction}. */
public final class Check {
    private final Consumer<ObjectNode> fields;

    private Check(Consumer<ObjectNode> fields) {
        this.fields = fields;
    }

    /** The key has that version. */
    public static Check version(String key, long version) {
        return new Check(json -> json.put("key", key).put("version", version));
    }

    /** There is no such key. */
    public static Check absent(String key) {
        return new Check(json -> json.put("key", key).put("absent", true));
    }

    /** The key has that value. */
    public static Check value(String key, byte[] value) {
        byte[] bytes = value.clone();
        return new Check(json -> json.put("key", key).put("valueBase64", bytes));
    }

    /** The key has that value, as UTF-8. */
    public static Check value(String key, String value) {
        return value(key, Utf8.bytes(value));
    }

    /** The token holds the lease. */
    public static Check held(String lease, EntryId token) {
        return new Check(json -> json.put("lease", lease).put("token", token.toString()));
    }

    void write(ObjectNode json) {
        fields.accept(json);
    }
}
