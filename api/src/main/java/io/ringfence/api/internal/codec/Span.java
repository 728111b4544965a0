package io.ringfence.api.internal.codec;

import java.util.Arrays;
import java.util.IdentityHashMap;

/**
 * A large map or collection of a decoded value, with the place of each element in the JSON. An
 * entry of a map counts as one element.
 *
 * @param items as {@link Witness#itemsOf}, in the order of the JSON
 * @param starts from the first element on. The last one follows the closing bracket
 * @param iterated the positions of the elements, in the order in which the container that was
 *     written had them; null if that is the order of the JSON
 * @param witnesses of each element; null if all are null
 * @param nested the spans within each element; null if there are none, and likewise for an element
 * @param witness of the container and its elements
 */
@SuppressWarnings({"ArrayRecordComponent", "ReferenceEquality"}) // elements have an identity
record Span(
        Place place,
        Object container,
        CanonicalOrder.Rule order,
        Object[] items,
        int[] starts,
        int[] iterated,
        Witness[] witnesses,
        Placed[][] nested,
        Witness witness) {
    static final Placed[] NONE = {};

    /** After this many elements that are not where they are expected, an index is quicker. */
    private static final int SEARCHES_MAX = 8;

    /**
     * An element has the same JSON in all containers with an equal place.
     *
     * @param declared the field, and the types of the keys and the elements
     * @param depth in the JSON, whose limit a copied element must not exceed
     */
    record Place(Object declared, int depth, boolean isMap) {
        int itemsPerElement() {
            return isMap ? 2 : 1;
        }
    }

    /** A span whose first element has that offset in the JSON of what contains it. */
    record Placed(Span span, int offset) {}

    int size() {
        return starts.length - 1;
    }

    /** The position of each of those elements in this span, or -1. Compares identities. */
    int[] positionsOf(Object[] others) {
        int step = place.itemsPerElement();
        int size = size();
        int[] positions = new int[others.length / step];
        IdentityHashMap<Object, Integer> index = null;
        for (int i = 0, next = 0, searches = 0; i < positions.length; i++) {
            Object key = others[i * step];
            int found = next;
            if (next == size || items[position(next) * step] != key) {
                if (++searches == SEARCHES_MAX) index = index();
                found = index == null ? search(key, next) : index.getOrDefault(key, -1);
            }
            int position = found < 0 ? -1 : position(found);
            if (found >= 0) next = found + 1;
            boolean same = step == 1 || found < 0 || items[2 * position + 1] == others[2 * i + 1];
            positions[i] = same ? position : -1;
        }
        return positions;
    }

    private int position(int turn) {
        return iterated == null ? turn : iterated[turn];
    }

    private int search(Object key, int from) {
        int step = place.itemsPerElement();
        for (int turn = from, end = size(); turn < end; turn++) {
            if (items[position(turn) * step] == key) return turn;
        }
        for (int turn = 0; turn < from; turn++) {
            if (items[position(turn) * step] == key) return turn;
        }
        return -1;
    }

    private IdentityHashMap<Object, Integer> index() {
        IdentityHashMap<Object, Integer> index = new IdentityHashMap<>(size());
        for (int turn = 0; turn < size(); turn++) {
            index.put(items[position(turn) * place.itemsPerElement()], turn);
        }
        return index;
    }

    /** Whether that is the container, with the same elements. Does not look into them. */
    boolean isStillIn(Object other) {
        return other == container && (Witness.isPersistent(other) || witness.matchesCopy());
    }

    /** Whether there are as many items as in this span, and this span has each of them. */
    boolean hasExactly(Object[] others) {
        return others.length == items.length
                && Arrays.stream(positionsOf(others)).allMatch(position -> position >= 0);
    }

    /**
     * Whether those items start or end like this span, and so are likely to be its next version.
     */
    boolean resembles(Object[] others) {
        int step = place.itemsPerElement();
        return others.length > 0
                && items.length > 0
                && (others[0] == items[position(0) * step]
                        || others[others.length - step] == items[position(size() - 1) * step]);
    }
}
