package io.ringfence.machines;

import java.util.Arrays;

/**
 * Writes that are not yet applied to a {@link KeyRoot}, as an immutable list. In a large tree, a
 * single write mostly waits for main memory, once for each node on its path. These writes descend
 * the tree together, level by level, so their waits overlap.
 */
final class KeyWrites implements KeyTree.Content {
    /** A longer list gains nothing, and delays the next read. */
    static final int WRITES_MAX = 32;

    private final KeyTree.Content before;
    private final String key;
    private final Object stored;
    private final int count;

    KeyWrites(KeyTree.Content before, String key, Object stored) {
        this.before = before;
        this.key = key;
        this.stored = stored;
        this.count = before instanceof KeyWrites earlier ? earlier.count + 1 : 1;
    }

    boolean isFull() {
        return count == WRITES_MAX;
    }

    @Override
    public KeyRoot root() {
        if (count == 1) return before.root().plus(key, stored);
        KeyWrites[] writes = new KeyWrites[count];
        writes[count - 1] = this;
        for (int i = count - 1; i > 0; i--) writes[i - 1] = (KeyWrites) writes[i].before;
        KeyRoot base = writes[0].before.root();
        int[][] slots = paths(base, writes);
        int[] inLeaf = slots[base.height - 1];

        // Replacements come first, because an insertion changes the paths.
        Object[] copy = base.node.clone();
        for (int i = 0; i < count; i++) {
            if (inLeaf[i] > 0) copiedLeaf(base.node, copy, slots, i)[inLeaf[i]] = writes[i].stored;
        }
        KeyRoot root = new KeyRoot(copy, base.height, base.size);
        for (int i = 0; i < count; i++) {
            if (inLeaf[i] <= 0) root = root.plus(writes[i].key, writes[i].stored);
        }
        return root;
    }

    /** The slot of each write at each depth. In a leaf, a new key has no positive slot. */
    private static int[][] paths(KeyRoot base, KeyWrites[] writes) {
        int[][] slots = new int[base.height][];
        Object[][] nodes = new Object[writes.length][];
        Arrays.fill(nodes, base.node);
        for (int depth = 0; depth < base.height - 1; depth++) {
            int[] children = new int[writes.length];
            for (int i = 0; i < writes.length; i++) {
                children[i] = KeyNodes.child(nodes[i], writes[i].key);
            }
            for (int i = 0; i < writes.length; i++) nodes[i] = (Object[]) nodes[i][children[i]];
            Prefetch.keys(nodes);
            slots[depth] = children;
        }
        int[] inLeaf = new int[writes.length];
        for (int i = 0; i < writes.length; i++) {
            inLeaf[i] = PackedKeys.find(KeyNodes.keys(nodes[i]), writes[i].key) + 1;
        }
        slots[base.height - 1] = inLeaf;
        return slots;
    }

    /** Copies the nodes on the path of that write, unless an earlier write has copied them. */
    private static Object[] copiedLeaf(Object[] root, Object[] rootCopy, int[][] slots, int write) {
        Object[] original = root;
        Object[] copy = rootCopy;
        for (int depth = 0; depth < slots.length - 1; depth++) {
            int slot = slots[depth][write];
            original = (Object[]) original[slot];
            if (copy[slot] == original) copy[slot] = original.clone();
            copy = (Object[]) copy[slot];
        }
        return copy;
    }
}
