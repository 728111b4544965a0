package io.ringfence.machines;

import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys of a registry with their values, as an immutable map in the order of the keys. It is a
 * B+tree: a write copies one small array on each of a few levels, and shares all else. Consecutive
 * writes are applied to the tree together, at the latest when the map is read.
 */
public final class KeyTree extends AbstractMap<String, Value> {
    /** A tree, possibly with writes that are not applied to it yet. */
    sealed interface Content permits KeyRoot, KeyWrites {
        /** The tree with all writes. */
        KeyRoot root();
    }

    static final KeyTree EMPTY = new KeyTree(KeyRoot.EMPTY);

    /** A value up to this size is stored in one array together with its version. */
    private static final int INLINE_BYTES_MAX = 1_024;

    /** Only ever replaced by an equal tree, so no lock is needed. */
    private volatile Content content;

    private KeyTree(Content content) {
        this.content = content;
    }

    private static Object stored(Value value) {
        if (value.bytes().size() > INLINE_BYTES_MAX) return value;
        byte[] stored = new byte[Long.BYTES + value.bytes().size()];
        ByteBuffer.wrap(stored).putLong(0, value.version().value());
        value.bytes().copyTo(stored, Long.BYTES);
        return stored;
    }

    private static Value value(Object stored) {
        if (!(stored instanceof byte[] bytes)) return (Value) stored;
        Payload payload = Payload.slice(bytes, Long.BYTES, bytes.length - Long.BYTES);
        return new Value(Index.of(ByteBuffer.wrap(bytes).getLong(0)), payload);
    }

    private KeyRoot root() {
        Content before = content;
        KeyRoot root = before.root();
        if (root != before) content = root;
        return root;
    }

    @Override
    public int size() {
        return root().size;
    }

    int height() {
        return root().height;
    }

    @Override
    public boolean containsKey(Object key) {
        return key instanceof String name && root().get(name) != null;
    }

    @Override
    public Value get(Object key) {
        Object stored = key instanceof String name ? root().get(name) : null;
        return stored == null ? null : value(stored);
    }

    KeyTree plus(String key, Value value) {
        KeyWrites writes = new KeyWrites(content, key, stored(value));
        return new KeyTree(writes.isFull() ? writes.root() : writes);
    }

    KeyTree minus(String key) {
        return containsKey(key) ? new KeyTree(root().minus(key)) : this;
    }

    @Override
    public Set<Map.Entry<String, Value>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Value>> iterator() {
                return new Cursor(root(), "", true);
            }

            @Override
            public int size() {
                return KeyTree.this.size();
            }
        };
    }

    /** The entries starting at the key, in order. */
    Iterable<Map.Entry<String, Value>> from(String key, boolean inclusive) {
        return () -> new Cursor(root(), key, inclusive);
    }

    private static final class Cursor implements Iterator<Map.Entry<String, Value>> {
        /** The path to the next entry, from its leaf upwards. */
        private final Object[][] nodes;

        private final int[] slots;
        private final int height;

        Cursor(KeyRoot root, String key, boolean inclusive) {
            height = root.height;
            nodes = new Object[height][];
            slots = new int[height];
            Object[] node = root.node;
            for (int depth = height - 1; depth > 0; depth--) {
                nodes[depth] = node;
                slots[depth] = KeyNodes.child(node, key);
                node = (Object[]) node[slots[depth]];
            }
            int found = PackedKeys.find(KeyNodes.keys(node), key);
            nodes[0] = node;
            slots[0] = found < 0 ? -found : found + (inclusive ? 1 : 2);
        }

        @Override
        public boolean hasNext() {
            if (slots[0] < nodes[0].length) return true;
            int depth = 1;
            while (depth < height && slots[depth] + 1 == nodes[depth].length) depth++;
            if (depth == height) return false;
            slots[depth]++;
            for (; depth > 0; depth--) {
                nodes[depth - 1] = (Object[]) nodes[depth][slots[depth]];
                slots[depth - 1] = 1;
            }
            return true;
        }

        @Override
        public Map.Entry<String, Value> next() {
            if (!hasNext()) throw new NoSuchElementException();
            int slot = slots[0]++;
            return Map.entry(
                    PackedKeys.at(KeyNodes.keys(nodes[0]), slot - 1), value(nodes[0][slot]));
        }
    }

    /** Bulk-loads a tree of full nodes from keys in ascending order, as in a snapshot. */
    static final class Builder {
        private final List<String> firstKeys = new ArrayList<>();
        private final List<Object[]> leaves = new ArrayList<>();
        private final List<String> keys = new ArrayList<>();
        private final List<Object> values = new ArrayList<>();
        private final SortedMap<String, Value> unordered = new TreeMap<>();
        private int size;

        void add(String key, Value value) {
            if (size > 0 && key.compareTo(keys.get(keys.size() - 1)) <= 0) {
                unordered.put(key, value);
                return;
            }
            if (keys.size() == KeyNodes.KEYS_MAX) endLeaf();
            keys.add(key);
            values.add(stored(value));
            size++;
        }

        private void endLeaf() {
            firstKeys.add(keys.get(0));
            leaves.add(KeyNodes.node(keys, values));
            keys.clear();
            values.clear();
        }

        KeyTree build() {
            if (size == 0) return EMPTY;
            endLeaf();
            KeyTree tree = above(firstKeys, leaves, 1);
            for (Map.Entry<String, Value> each : unordered.entrySet()) {
                tree = tree.plus(each.getKey(), each.getValue());
            }
            return tree;
        }

        /** Spreads the nodes of a level evenly, so that each has a sibling. */
        private KeyTree above(List<String> first, List<Object[]> nodes, int level) {
            if (nodes.size() == 1) return new KeyTree(new KeyRoot(nodes.get(0), level, size));
            List<String> parentKeys = new ArrayList<>();
            List<Object[]> parents = new ArrayList<>();
            long count = ((long) nodes.size() + KeyNodes.KEYS_MAX) / (KeyNodes.KEYS_MAX + 1);
            for (int i = 0; i < count; i++) {
                int from = (int) ((long) nodes.size() * i / count);
                int to = (int) (nodes.size() * (i + 1L) / count);
                parentKeys.add(first.get(from));
                parents.add(KeyNodes.node(first.subList(from + 1, to), nodes.subList(from, to)));
            }
            return above(parentKeys, parents, level + 1);
        }
    }
}
