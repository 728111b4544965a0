package io.ringfence.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The state machine for systems that come without one: a map. A command is the key's length, the
 * key, and a value; a query has no value.
 */
public final class KeyValue {
    private static final byte[] NONE = {};

    private final Map<String, byte[]> values = new ConcurrentHashMap<>();

    public static byte[] put(String key, byte[] value) {
        byte[] name = key.getBytes(UTF_8);
        return ByteBuffer.allocate(1 + name.length + value.length)
                .put((byte) name.length)
                .put(name)
                .put(value)
                .array();
    }

    public static byte[] get(String key) {
        return put(key, NONE);
    }

    public void apply(byte[] command) {
        byte[] value = new byte[command.length - 1 - command[0]];
        System.arraycopy(command, 1 + command[0], value, 0, value.length);
        values.put(key(command), value);
    }

    /** The value, or an empty array if the key is absent. */
    public byte[] query(byte[] query) {
        return values.getOrDefault(key(query), NONE);
    }

    /** For systems that send commands and queries over the same channel. */
    public static boolean isQuery(byte[] command) {
        return command.length == 1 + command[0];
    }

    private static String key(byte[] command) {
        return new String(command, 1, command[0], UTF_8);
    }
}
