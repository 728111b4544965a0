package io.ringfence.machines;

/** One version of the B+tree of a {@link KeyTree}. Its values are opaque, and never null. */
final class KeyRoot implements KeyTree.Content {
    static final KeyRoot EMPTY = new KeyRoot(new Object[] {PackedKeys.NONE}, 1, 0);

    final Object[] node;
    final int height;
    final int size;

    KeyRoot(Object[] node, int height, int size) {
        this.node = node;
        this.height = height;
        this.size = size;
    }

    @Override
    public KeyRoot root() {
        return this;
    }

    /** Returns null if the key is absent. */
    Object get(String key) {
        Object[] below = node;
        for (int level = height; level > 1; level--) {
            below = (Object[]) below[KeyNodes.child(below, key)];
        }
        int found = PackedKeys.find(KeyNodes.keys(below), key);
        return found < 0 ? null : below[found + 1];
    }

    KeyRoot plus(String key, Object stored) {
        int[] newSize = {size};
        return balanced(plus(node, height, key, stored, newSize), height, newSize[0]);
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

    /** The key must be present. */
    KeyRoot minus(String key) {
        return balanced(minus(node, height, key), height, size - 1);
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

    /** Adds a level if the root is overfull, and removes one if the root has a single child. */
    private static KeyRoot balanced(Object[] root, int height, int size) {
        if (KeyNodes.count(root) > KeyNodes.KEYS_MAX) {
            Object[] above = {PackedKeys.NONE, root};
            return new KeyRoot(KeyNodes.withChild(above, 1, root, height), height + 1, size);
        }
        if (height > 1 && KeyNodes.count(root) == 0) {
            return new KeyRoot((Object[]) root[1], height - 1, size);
        }
        return new KeyRoot(root, height, size);
    }
}
