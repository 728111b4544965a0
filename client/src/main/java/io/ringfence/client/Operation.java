package io.ringfence.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Consumer;

/** An operation on one key in a {@link Transaction}. */
public final class Operation {
    private final Consumer<ObjectNode> fields;

    private Operation(Consumer<ObjectNode> fields) {
        this.fields = fields;
    }

    public static Operation put(String key, byte[] value) {
        byte[] bytes = value.clone();
        return new Operation(json -> json.put("put", key).put("valueBase64", bytes));
    }

    /** Writes text as UTF-8. */
    public static Operation put(String key, String value) {
        return put(key, Utf8.bytes(value));
    }

    public static Operation delete(String key) {
        return new Operation(json -> json.put("delete", key));
    }

    /** Reads the key; {@link TransactionResult#value} returns the result. */
    public static Operation get(String key) {
        return new Operation(json -> json.put("get", key));
    }

    void write(ObjectNode json) {
        fields.accept(json);
    }
}
