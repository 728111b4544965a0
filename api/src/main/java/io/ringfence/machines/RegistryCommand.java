package io.ringfence.machines;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;

/**
 * A command or query of a registry. The constructors throw {@link IllegalArgumentException} if a
 * key or value is invalid.
 */
public sealed interface RegistryCommand extends SuiteCommand {
    /** The maximum length of a key, in UTF-8 bytes. The minimum is 1. */
    int KEY_BYTES_MAX = 512;

    /** The maximum number of keys in one listing. */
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
     * @param prefix only keys with this prefix; empty for all
     * @param after only keys after this one; empty for the first page
     * @param limit the maximum number of keys in the reply, 1 to {@link #LISTING_MAX}
     */
    record ListKeys(String prefix, String after, int limit) implements RegistryCommand {
        public ListKeys {
            Names.checkListing(prefix, after, limit, LISTING_MAX);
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

    /** Throws {@link IllegalArgumentException} if the key is invalid. */
    static void checkKey(String key) {
        Names.check("key", key, KEY_BYTES_MAX);
    }
}
