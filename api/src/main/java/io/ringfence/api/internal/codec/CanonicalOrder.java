package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.ringfence.api.internal.values.Order;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The order in which a map or a collection is written: its own if it has one, otherwise an order
 * that depends only on its contents, so that equal values have equal bytes on every JVM.
 */
final class CanonicalOrder {
    enum Rule {
        OWN,
        NATURAL,
        /** By the hash of the JSON, and then by the JSON. */
        BY_TEXT
    }

    /** Keeps only the hash of an item's JSON, because all texts may be as large as the state. */
    private record Ranked(int turn, Object key, int hash) {}

    private final boolean keepsOrder;
    private final Supplier<TypedWriter> json;

    /**
     * @param keepsOrder whether the container has an order that it does not report
     * @param json writes the keys or the elements; those that are not comparable are ordered by it
     */
    CanonicalOrder(boolean keepsOrder, Supplier<TypedWriter> json) {
        this.keepsOrder = keepsOrder;
        this.json = json;
    }

    /** The container itself, or a view of it that iterates in that order. */
    Object of(Object container) {
        if (hasOwn(container)) return container;
        Object[] items = Witness.itemsOf(container);
        int step = container instanceof Map ? 2 : 1;
        int[] unknown = new int[items.length / step];
        Arrays.fill(unknown, -1);
        return view(items, step, sort(items, sortingRule(items, step, unknown), unknown));
    }

    /** A map or a list of the elements at those positions among the {@link Witness#itemsOf}. */
    static Object view(Object[] items, int step, int[] positions) {
        if (step == 2) return new Entries(items, positions);
        Object[] elements = new Object[positions.length];
        for (int i = 0; i < elements.length; i++) elements[i] = items[positions[i]];
        return Arrays.asList(elements);
    }

    private boolean hasOwn(Object container) {
        int size =
                container instanceof Map<?, ?> map
                        ? map.size()
                        : ((Collection<?>) container).size();
        return keepsOrder || size < 2 || Order.isDefined(container);
    }

    /** The ranks are as for {@link #sort}, from a sorting in the natural order. */
    Rule ruleFor(Object container, Object[] items, int[] ranks) {
        return hasOwn(container)
                ? Rule.OWN
                : sortingRule(items, container instanceof Map ? 2 : 1, ranks);
    }

    private static Rule sortingRule(Object[] items, int step, int[] ranks) {
        Class<?> common = null;
        boolean ranked = false;
        for (int i = 0; i < ranks.length; i++) {
            // The ranked keys have one class.
            if (ranks[i] >= 0 && ranked) continue;
            ranked |= ranks[i] >= 0;
            Object key = items[i * step];
            if (key != null && key.getClass() == common) continue;
            if (!(key instanceof Comparable)) return Rule.BY_TEXT;
            Class<?> type = key instanceof Enum<?> e ? e.getDeclaringClass() : key.getClass();
            if (common != null && common != type) return Rule.BY_TEXT;
            common = type;
        }
        // A comparable element may be of a class that cannot compare all its values.
        return step == 2 || isOfJdk(items[0]) ? Rule.NATURAL : Rule.BY_TEXT;
    }

    private static boolean isOfJdk(Object value) {
        return value instanceof Enum || value.getClass().getName().startsWith("java.");
    }

    /**
     * The positions of the elements among the items, in the order of that rule.
     *
     * @param ranks for each element, its position in an earlier sorting by the same rule, or -1.
     *     Only the others are compared
     */
    int[] sort(Object[] items, Rule rule, int[] ranks) {
        int step = items.length / ranks.length;
        int rankMax = -1;
        for (int rank : ranks) rankMax = Math.max(rankMax, rank);
        int[] known = new int[rankMax + 1];
        Arrays.fill(known, -1);
        List<Ranked> added = new ArrayList<>();
        for (int i = 0; i < ranks.length; i++) {
            if (ranks[i] >= 0 && known[ranks[i]] < 0) known[ranks[i]] = i;
            else added.add(ranked(i, items[i * step], rule));
        }
        int count = 0;
        for (int turn : known) if (turn >= 0) known[count++] = turn;
        added.sort((a, b) -> compare(a, b, rule));
        int[] sorted = new int[ranks.length];
        int taken = 0;
        int size = 0;
        for (Ranked each : added) {
            int low = taken;
            for (int high = count; low < high; ) {
                int middle = (low + high) >>> 1;
                Ranked other = ranked(known[middle], items[known[middle] * step], rule);
                if (compare(other, each, rule) <= 0) low = middle + 1;
                else high = middle;
            }
            System.arraycopy(known, taken, sorted, size, low - taken);
            size += low - taken;
            taken = low;
            sorted[size++] = each.turn();
        }
        System.arraycopy(known, taken, sorted, size, count - taken);
        return sorted;
    }

    private Ranked ranked(int turn, Object key, Rule rule) {
        return new Ranked(turn, key, rule == Rule.NATURAL ? 0 : text(key).hashCode());
    }

    @SuppressWarnings("unchecked") // the natural order is for keys of one comparable class
    private int compare(Ranked a, Ranked b, Rule rule) {
        int order =
                rule == Rule.NATURAL
                        ? ((Comparable<Object>) a.key()).compareTo(b.key())
                        : Integer.compare(a.hash(), b.hash());
        // Values such as 1.0 and 1.00 compare as equal, and are different keys.
        return order == 0 ? text(a.key()).compareTo(text(b.key())) : order;
    }

    private String text(Object value) {
        try {
            return json.get().text(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage(), e);
        }
    }

    private static final class Entries extends AbstractMap<Object, Object> {
        private final List<Map.Entry<Object, Object>> entries;

        Entries(Object[] items, int[] positions) {
            entries = new ArrayList<>(positions.length);
            for (int i : positions) {
                entries.add(new SimpleImmutableEntry<>(items[2 * i], items[2 * i + 1]));
            }
        }

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<Object, Object>> iterator() {
                    return entries.iterator();
                }

                @Override
                public int size() {
                    return entries.size();
                }
            };
        }
    }
}
