package io.ringfence.protocol.internal.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers distinct values, so that the search compares and stores numbers. */
final class Table<T> {
    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<T> values = new ArrayList<>();

    int number(T value) {
        return number(value, value);
    }

    /** The first value with an equal key stands for all later ones. */
    int number(Object key, T value) {
        Integer known = numbers.putIfAbsent(key, values.size());
        if (known != null) return known;
        values.add(value);
        return values.size() - 1;
    }

    T get(int number) {
        return values.get(number);
    }
}
