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
 * B+tree: a write copies one small array on each of a few levels, and shares all else.
 */
public final class KeyTree extends AbstractMap<String, Value> {
    static final KeyTree EMPTY = new KeyTree(new Object[] {PackedKeys.NONE}, 1, 0);

    /** A value up to this size is one array, together with its version. */
    private static final int INLINE_BYTES_MAX = 1_024;

    private final Object[] root;
    private final int height;
    private final int size;

    private KeyTree(Object[] root, int height, int size) {
        this.root = root;
        this.height = height;
        this.size = size;
    }

    static KeyTree of(SortedMap<String, Value> all) {
        KeyTree tree = EMPTY;
        for (Map.Entry<String, Value> each : all.entrySet())
            tree = tree.plus(each.getKey(), each.getValue());
        return tree;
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

    @Override
    public int size() {
        return size;
    }

    int height() {
        return height;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public Value get(Object key) {
        if (!(key instanceof String name)) return null;
        Object[] node = root;
        for (int level = height; level > 1; level--)
            node = (Object[]) node[KeyNodes.child(node, name)];
        int found = PackedKeys.find(KeyNodes.keys(node), name);
        return found < 0 ? null : value(node[found + 1]);
    }

    KeyTree plus(String key, Value value) {
        int[] newSize = {size};
        return balanced(plus(root, height, key, stored(value), newSize), height, newSize[0]);
    }

    private static Object[] plus(Object[] node, int level, String key, Object stored, int[] size) {
        if (level > 1) {
            int slot = KeyNodes.child(node, key);
            return KeyNodes.withChild(
                    node,
                    slot,
                    plus((Object[]) node[slot], level - 1, key, stored, size),
                    level - 1);
        }
        int found = PackedKeys.find(KeyNodes.keys(node), key);
        if (found >= 0) return KeyNodes.replaced(node, found + 1, stored);
        size[0]++;
        return KeyNodes.inserted(node, -found - 1, key, -found, stored);
    }

    KeyTree minus(String key) {
        return containsKey(key) ? balanced(minus(root, height, key), height, size - 1) : this;
    }

    private static Object[] minus(Object[] node, int level, String key) {
        if (level == 1) {
            int found = PackedKeys.find(KeyNodes.keys(node), key);
            return KeyNodes.removed(node, found, found + 1);
        }
        int slot = KeyNodes.child(node, key);
        Object[] child = minus((Object[]) node[slot], level - 1, key);
        Object[] parent = KeyNodes.replaced(node, slot, child);
        return KeyNodes.count(child) < KeyNodes.KEYS_MIN
                ? KeyNodes.merged(parent, slot, level - 1)
                : parent;
    }

    /** The tree gets another level when its root is too full, and loses one with an only child. */
    private static KeyTree balanced(Object[] root, int height, int size) {
        if (KeyNodes.count(root) > KeyNodes.KEYS_MAX) {
            Object[] above = {PackedKeys.NONE, root};
            return new KeyTree(KeyNodes.withChild(above, 1, root, height), height + 1, size);
        }
        if (height > 1 && KeyNodes.count(root) == 0)
            return new KeyTree((Object[]) root[1], height - 1, size);
        return new KeyTree(root, height, size);
    }

    @Override
    public Set<Map.Entry<String, Value>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Value>> iterator() {
                return new Cursor("", true);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    /** The entries from that key on, in order. */
    Iterable<Map.Entry<String, Value>> from(String key, boolean inclusive) {
        return () -> new Cursor(key, inclusive);
    }

    private final class Cursor implements Iterator<Map.Entry<String, Value>> {
        /** The path to the next entry, from its leaf upwards. */
        private final Object[][] nodes = new Object[height][];

        private final int[] slots = new int[height];

        Cursor(String key, boolean inclusive) {
            Object[] node = root;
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

    /** Builds a tree of full nodes from keys in ascending order, as a snapshot has them. */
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
            for (Map.Entry<String, Value> each : unordered.entrySet())
                tree = tree.plus(each.getKey(), each.getValue());
            return tree;
        }

        /** Spreads the nodes of a level evenly, so that each has a sibling. */
        private KeyTree above(List<String> first, List<Object[]> nodes, int level) {
            if (nodes.size() == 1) return new KeyTree(nodes.get(0), level, size);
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
