package io.ringfence.internal.replica.entity.store;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The values that were last read from one table, and the ids that it lacks. Thread-safe. */
final class EntityCache {
    /** These stay however large they are, because decisions are about to read them. */
    private static final int VALUES_MIN = 8;

    private static final int OVERHEAD_BYTES = 128;

    /** What a table has for an id. */
    static final class Value {
        private final byte[] bytes;
        private final int sizeBytes;

        Value(String id, byte[] bytes) {
            this.bytes = bytes;
            this.sizeBytes = OVERHEAD_BYTES + id.length() + (bytes == null ? 0 : bytes.length);
        }

        /** Null if there is no such entity. */
        byte[] bytes() {
            return bytes;
        }

        int sizeBytes() {
            return sizeBytes;
        }
    }

    private final Map<String, Value> values = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** Null if the id is not cached. */
    synchronized Value get(String id) {
        return values.get(id);
    }

    synchronized void put(String id, Value value, long bytesMax) {
        if (values.put(id, value) == null) bytes += value.sizeBytes;
        Iterator<Value> oldest = values.values().iterator();
        while (bytes > bytesMax && values.size() > VALUES_MIN) {
            bytes -= oldest.next().sizeBytes;
            oldest.remove();
        }
    }
}
