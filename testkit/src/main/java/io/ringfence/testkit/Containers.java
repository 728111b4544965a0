package io.ringfence.testkit;

import io.ringfence.api.HashTrieMap;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Creates arrays, collections and maps of a declared type, in the given order where the type
 * allows. The methods return empty for a type that is unknown here, or that rejects the elements.
 */
final class Containers {
    private Containers() {}

    @SuppressWarnings("JdkObsolete") // a field may be declared as a LinkedList
    static Optional<Object> of(Class<?> type, List<?> elements) {
        if (type.isArray()) return Optional.of(array(type.getComponentType(), elements));
        if (type == PSet.class) return first(type, Stream.of(() -> HashTreePSet.from(elements)));
        return first(
                type,
                Stream.of(
                        () -> new ArrayList<>(elements),
                        () -> new LinkedHashSet<>(elements),
                        () -> new ArrayDeque<>(elements),
                        () -> new LinkedList<>(elements),
                        () -> new TreeSet<>(elements),
                        () -> TreePVector.from(elements),
                        () -> ConsPStack.from(elements),
                        () -> OrderedPSet.from(elements),
                        () -> TreePSet.fromSortedSet(new TreeSet<>(elements))));
    }

    static Optional<Object> of(Class<?> type, Map<?, ?> entries) {
        if (type == PMap.class) return first(type, Stream.of(() -> HashTreePMap.from(entries)));
        return first(
                type,
                Stream.of(
                        () -> new LinkedHashMap<>(entries),
                        () -> new TreeMap<>(entries),
                        () -> OrderedPMap.from(entries),
                        () -> HashTrieMap.from(entries),
                        () -> TreePMap.fromSortedMap(new TreeMap<>(entries))));
    }

    /** Empty unless the declared type is a sorted set. */
    static Optional<Object> descending(Class<?> type, Collection<?> elements) {
        if (!SortedSet.class.isAssignableFrom(type)) return Optional.empty();
        Supplier<TreeSet<Object>> set =
                () -> {
                    TreeSet<Object> sorted = new TreeSet<>(Collections.reverseOrder());
                    sorted.addAll(elements);
                    return sorted;
                };
        return first(type, Stream.of(set::get, () -> TreePSet.fromSortedSet(set.get())));
    }

    /** Empty unless the declared type is a sorted map. */
    static Optional<Object> descending(Class<?> type, Map<?, ?> entries) {
        if (!SortedMap.class.isAssignableFrom(type)) return Optional.empty();
        Supplier<TreeMap<Object, Object>> map =
                () -> {
                    TreeMap<Object, Object> sorted = new TreeMap<>(Collections.reverseOrder());
                    sorted.putAll(entries);
                    return sorted;
                };
        return first(type, Stream.of(map::get, () -> TreePMap.fromSortedMap(map.get())));
    }

    /** The elements of an array, a collection or an optional; a map's keys and values. */
    static List<Object> elements(Object container) {
        List<Object> elements = new ArrayList<>();
        if (container instanceof Collection<?> collection) {
            elements.addAll(collection);
        } else if (container instanceof Optional<?> optional) {
            optional.ifPresent(elements::add);
        } else if (container instanceof Map<?, ?> map) {
            map.forEach((key, value) -> Collections.addAll(elements, key, value));
        } else if (container != null && container.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(container); i++) {
                elements.add(Array.get(container, i));
            }
        }
        return elements;
    }

    private static Object array(Class<?> component, List<?> elements) {
        Object array = Array.newInstance(component, elements.size());
        for (int i = 0; i < elements.size(); i++) Array.set(array, i, elements.get(i));
        return array;
    }

    private static Optional<Object> first(Class<?> type, Stream<Supplier<Object>> candidates) {
        return candidates
                .map(Containers::created)
                .flatMap(Optional::stream)
                .filter(type::isInstance)
                .findFirst();
    }

    private static Optional<Object> created(Supplier<Object> candidate) {
        try {
            return Optional.of(candidate.get());
        } catch (RuntimeException e) {
            // This kind of collection rejects null, or elements that are not comparable.
            return Optional.empty();
        }
    }
}
