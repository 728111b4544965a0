package io.ringfence.machines;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The nodes of a {@link KeyTree}. A node is one immutable array: its {@link PackedKeys}, followed
 * by one value per key in a leaf, or by one more child than keys in an inner node. Leaves are on
 * level 1. A separator key is the inclusive lower bound of the child to its right.
 */
final class KeyNodes {
    static final int KEYS_MAX = 24;

    /** A node with fewer keys is merged with a sibling. */
    static final int KEYS_MIN = KEYS_MAX / 4;

    private KeyNodes() {}

    static Object[] node(List<String> keys, List<?> contents) {
        Object[] node = new Object[1 + contents.size()];
        node[0] = PackedKeys.of(keys);
        System.arraycopy(contents.toArray(), 0, node, 1, contents.size());
        return node;
    }

    static char[] keys(Object[] node) {
        return (char[]) node[0];
    }

    static int count(Object[] node) {
        return PackedKeys.count(keys(node));
    }

    private static List<Object> contents(Object[] node) {
        return Arrays.asList(node).subList(1, node.length);
    }

    /** The slot of the child whose range contains the key. */
    static int child(Object[] node, String key) {
        int found = PackedKeys.find(keys(node), key);
        return found >= 0 ? found + 2 : -found;
    }

    static Object[] replaced(Object[] node, int slot, Object content) {
        Object[] copy = node.clone();
        copy[slot] = content;
        return copy;
    }

    static Object[] inserted(Object[] node, int position, String key, int slot, Object content) {
        Object[] more = Arrays.copyOf(node, node.length + 1);
        System.arraycopy(node, slot, more, slot + 1, node.length - slot);
        more[0] = PackedKeys.with(keys(node), position, key);
        more[slot] = content;
        return more;
    }

    static Object[] removed(Object[] node, int position, int slot) {
        Object[] fewer = Arrays.copyOf(node, node.length - 1);
        System.arraycopy(node, slot + 1, fewer, slot, fewer.length - slot);
        fewer[0] = PackedKeys.without(keys(node), position);
        return fewer;
    }

    /** Puts the child, which is on that level, into the slot. An overfull child is split. */
    static Object[] withChild(Object[] parent, int slot, Object[] child, int level) {
        // The length is known without reading the keys.
        if (child.length <= KEYS_MAX + (level == 1 ? 1 : 2)) return replaced(parent, slot, child);
        List<String> keys = PackedKeys.toList(keys(child));
        List<Object> contents = contents(child);
        int half = keys.size() / 2;
        int right = level == 1 ? half : half + 1;
        Object[] upper =
                node(keys.subList(right, keys.size()), contents.subList(right, contents.size()));
        Object[] more = inserted(parent, slot - 1, keys.get(half), slot + 1, upper);
        more[slot] = node(keys.subList(0, half), contents.subList(0, right));
        return more;
    }

    /** Merges or rebalances the child in the slot, which is on that level, with a sibling. */
    static Object[] merged(Object[] parent, int slot, int level) {
        int left = slot == 1 ? 1 : slot - 1;
        Object[] lower = (Object[]) parent[left];
        Object[] upper = (Object[]) parent[left + 1];
        List<String> keys = PackedKeys.toList(keys(lower));
        if (level > 1) keys.add(PackedKeys.at(keys(parent), left - 1));
        keys.addAll(PackedKeys.toList(keys(upper)));
        List<Object> contents = new ArrayList<>(contents(lower));
        contents.addAll(contents(upper));
        return withChild(removed(parent, left - 1, left + 1), left, node(keys, contents), level);
    }
}
