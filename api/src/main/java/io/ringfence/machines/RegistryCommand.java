package io.ringfence.machines;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;

/**
 * A command or query of a registry. The constructors throw {@link IllegalArgumentException}, if a
 * key or value is invalid.
 */
public sealed interface RegistryCommand extends SuiteCommand {
    /** The longest key, in bytes of UTF-8; the shortest has one. */
    int KEY_BYTES_MAX = 512;

    /** The most keys in one listing. */
    int LISTING_MAX = 1_000;

    /** Stores a value. The reply is {@code Stored} or {@code ConditionFailed}. */
    record Put(String key, Payload value, Condition condition) implements RegistryCommand {
        public Put {
            checkKey(key);
        }

        public Put(String key, byte[] value) {
            this(key, Payload.wrap(value.clone()), Condition.NONE);
        }
    }

    /** Removes a key. The reply is {@code Deleted}, {@code NotFound} or {@code ConditionFailed}. */
    record Delete(String key, Condition condition) implements RegistryCommand {
        public Delete {
            checkKey(key);
        }
    }

    /** A query for one key. The reply is {@code Value} or {@code NotFound}. */
    record Get(String key) implements RegistryCommand {
        public Get {
            checkKey(key);
        }
    }

    /**
     * A query for keys in order. The reply is {@code Listing}.
     *
     * @param prefix of the keys; empty for all
     * @param after only keys after this one; empty for the first page
     * @param limit the maximum number of keys in the reply, 1 to {@link #LISTING_MAX}
     */
    record ListKeys(String prefix, String after, int limit) implements RegistryCommand {
        public ListKeys {
            Names.checkBounds(prefix, after);
            if (limit < 1 || limit > LISTING_MAX) {
                throw new IllegalArgumentException(
                        "a listing has a limit of 1 to " + LISTING_MAX + ", but was " + limit);
            }
        }
    }

    /** The condition for a write. */
    sealed interface Condition {
        Condition NONE = new None();

        record None() implements Condition {}

        /** The key has exactly this version. */
        record IfVersion(Index version) implements Condition {}

        /** There is no such key. */
        record IfAbsent() implements Condition {}
    }

    /**
     * @throws IllegalArgumentException if the key is invalid
     */
    static void checkKey(String key) {
        Names.check("key", key, KEY_BYTES_MAX);
    }
}
