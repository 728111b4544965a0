package io.ringfence.machines;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.Optional;

/** The reply of a registry. */
public sealed interface RegistryReply extends SuiteReply {
    /** The value is stored, and this is its version. */
    record Stored(Index version) implements RegistryReply {}

    /** Nothing changed. Contains the key's current version, or empty if there is no such key. */
    record ConditionFailed(Optional<Index> current) implements RegistryReply {}

    /** The key was deleted. Contains its last version. */
    record Deleted(Index version) implements RegistryReply {}

    /** There is no such key. */
    record NotFound() implements RegistryReply {}

    record Value(Index version, Payload bytes) implements RegistryReply {}

    /**
     * Keys in order.
     *
     * @param more whether there are more keys after the last of these
     */
    record Listing(List<Item> items, boolean more) implements RegistryReply {
        public Listing {
            items = List.copyOf(items);
        }
    }

    /**
     * For watches: a key after a write.
     *
     * @param value empty when the key was deleted
     */
    record Changed(String key, Optional<Value> value) implements RegistryReply {}

    /**
     * For watches: the changes that one entry made to several keys, in order. Keys of expired or
     * released leases come first, and can follow again when the command writes them.
     *
     * @param changes at least two. A single one is a {@link Changed}
     */
    record ChangedTogether(List<Changed> changes) implements RegistryReply {
        public ChangedTogether {
            changes = List.copyOf(changes);
            if (changes.size() < 2) {
                throw new IllegalArgumentException(
                        "changes that came together are two at least, but were " + changes.size());
            }
        }
    }

    /** Combines the changes of one entry into one reply; empty if there are none. */
    static Optional<RegistryReply> together(List<Changed> changes) {
        if (changes.isEmpty()) return Optional.empty();
        return Optional.of(changes.size() == 1 ? changes.get(0) : new ChangedTogether(changes));
    }

    /**
     * The keys in a change that a watch received.
     *
     * @throws IllegalArgumentException if the reply is not a change
     */
    static List<Changed> changes(SuiteReply reply) {
        if (reply instanceof Changed change) return List.of(change);
        if (reply instanceof ChangedTogether several) return several.changes();
        throw new IllegalArgumentException("no watch of a registry is told " + reply);
    }

    /** A key in a listing; {@code bytes} is the size of its value. */
    record Item(String key, Index version, int bytes) {}
}
