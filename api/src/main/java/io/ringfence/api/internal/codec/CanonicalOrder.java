package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.ringfence.api.internal.values.Order;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The order in which a map or a collection is written: its own if it has one, otherwise an order
 * that depends only on its contents, so that equal values have equal bytes on every JVM.
 */
final class CanonicalOrder {
    private CanonicalOrder() {}

    /**
     * The container itself, or a view of it that iterates in that order.
     *
     * @param json writes the keys or the elements; those that are not comparable are ordered by it
     */
    static Object of(Object container, Supplier<TypedWriter> json) {
        if (container instanceof Map<?, ?> map) {
            if (map.size() < 2 || Order.isDefined(map)) return map;
            List<Map.Entry<Object, Object>> entries = new ArrayList<>(map.size());
            // Some maps reuse one entry object.
            map.forEach((k, v) -> entries.add(new AbstractMap.SimpleImmutableEntry<>(k, v)));
            sort(entries, Map.Entry::getKey, isComparable(entries, Map.Entry::getKey), json);
            return new Entries(entries);
        }
        Collection<?> collection = (Collection<?>) container;
        if (collection.size() < 2 || Order.isDefined(collection)) return collection;
        List<Object> elements = new ArrayList<>(collection);
        // A comparable element may be of a class that cannot compare all its values.
        boolean natural = isComparable(elements, element -> element) && isOfJdk(elements.get(0));
        sort(elements, element -> element, natural, json);
        return elements;
    }

    private static <T> boolean isComparable(List<T> items, Function<T, Object> key) {
        Class<?> common = null;
        for (T item : items) {
            Object value = key.apply(item);
            if (!(value instanceof Comparable)) return false;
            Class<?> type = value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass();
            if (common != null && common != type) return false;
            common = type;
        }
        return true;
    }

    private static boolean isOfJdk(Object value) {
        return value instanceof Enum || value.getClass().getName().startsWith("java.");
    }

    /** Keeps only the hash of each item's JSON, because all texts may be as large as the state. */
    private static <T> void sort(
            List<T> items, Function<T, Object> key, boolean natural, Supplier<TypedWriter> json) {
        Comparator<T> byText = Comparator.comparing(item -> text(key.apply(item), json.get()));
        if (natural) {
            // Values such as 1.0 and 1.00 compare as equal, and are different keys.
            items.sort(
                    (a, b) -> {
                        int order = compare(key.apply(a), key.apply(b));
                        return order == 0 ? byText.compare(a, b) : order;
                    });
            return;
        }
        record Ranked<V>(int hash, V item) {}
        List<Ranked<T>> ranked = new ArrayList<>(items.size());
        items.forEach(
                item ->
                        ranked.add(
                                new Ranked<>(text(key.apply(item), json.get()).hashCode(), item)));
        ranked.sort(
                Comparator.<Ranked<T>>comparingInt(Ranked::hash)
                        .thenComparing(Ranked::item, byText));
        for (int i = 0; i < items.size(); i++) items.set(i, ranked.get(i).item());
    }

    @SuppressWarnings("unchecked") // both are of one comparable class
    private static int compare(Object a, Object b) {
        return ((Comparable<Object>) a).compareTo(b);
    }

    private static String text(Object value, TypedWriter json) {
        try {
            return json.text(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage(), e);
        }
    }

    private static final class Entries extends AbstractMap<Object, Object> {
        private final List<Map.Entry<Object, Object>> entries;

        Entries(List<Map.Entry<Object, Object>> entries) {
            this.entries = entries;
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
