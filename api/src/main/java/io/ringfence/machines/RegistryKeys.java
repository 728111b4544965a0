package io.ringfence.machines;

import io.ringfence.machines.RegistryReply.Value;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/** The operations that the registry needs on an immutable sorted map of type {@code S}. */
interface RegistryKeys<S extends Map<String, Value>> {
    /** For {@link Suite}. */
    RegistryKeys<KeyTree> IN_KEY_TREE =
            new RegistryKeys<>() {
                @Override
                public KeyTree plus(KeyTree keys, String key, Value value) {
                    return keys.plus(key, value);
                }

                @Override
                public KeyTree minus(KeyTree keys, String key) {
                    return keys.minus(key);
                }

                @Override
                public Iterable<Map.Entry<String, Value>> from(
                        KeyTree keys, String key, boolean inclusive) {
                    return keys.from(key, inclusive);
                }

                @Override
                public KeyTree of(KeyTree keys) {
                    return keys;
                }
            };

    /** For {@link Registry#machine}, whose signature has this type. */
    RegistryKeys<TreePMap<String, Value>> IN_TREE_MAP =
            new RegistryKeys<>() {
                @Override
                public TreePMap<String, Value> plus(
                        TreePMap<String, Value> keys, String key, Value value) {
                    return keys.plus(key, value);
                }

                @Override
                public TreePMap<String, Value> minus(TreePMap<String, Value> keys, String key) {
                    return keys.minus(key);
                }

                @Override
                public Iterable<Map.Entry<String, Value>> from(
                        TreePMap<String, Value> keys, String key, boolean inclusive) {
                    return keys.tailMap(key, inclusive).entrySet();
                }

                @Override
                public TreePMap<String, Value> of(KeyTree keys) {
                    return TreePMap.fromSortedMap(new TreeMap<>(keys));
                }
            };

    S plus(S keys, String key, Value value);

    S minus(S keys, String key);

    /** The entries starting at the key, in order. */
    Iterable<Map.Entry<String, Value>> from(S keys, String key, boolean inclusive);

    /** Converts the tree to this map type. */
    S of(KeyTree keys);
}
