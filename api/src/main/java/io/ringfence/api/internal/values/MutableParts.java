package io.ringfence.api.internal.values;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Shallow copies of the mutable objects in a state, to notice a change in place and to undo it. The
 * walk is bounded. In a large container it visits the first elements, and those whose keys occur in
 * the command or the event.
 */
final class MutableParts {
    private static final int OBJECTS_MAX = 2_000;
    private static final int ELEMENTS_MAX = 16;
    private static final int KEYS_MAX = 16;
    private static final Pattern READ_ONLY =
            Pattern.compile(".*(Immutable|Unmodifiable|Empty|Singleton|Copies).*");
    private static final ClassValue<Boolean> MUTABLE =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    return type.getPackageName().startsWith("java.util")
                            && !READ_ONLY.matcher(type.getName()).matches();
                }
            };

    /** An object, and the way to it. The way leaves out keys, because they are users' data. */
    private record Place(Object value, Place parent, String step) {
        String path() {
            return parent == null ? ValueText.typeOf(value) : parent.path() + step;
        }
    }

    private record Part(Supplier<String> name, BooleanSupplier changed, Runnable undo) {}

    private final boolean intoClasses;
    private final List<Object> keys = new ArrayList<>();
    private final Deque<Place> unvisited = new ArrayDeque<>();
    private final List<Part> parts = new ArrayList<>();
    private int objects;
    private long copied;

    /**
     * @param input a command, an event or the key of a timer
     * @param intoClasses whether the fields of classes other than records are known to be state,
     *     and not caches
     */
    MutableParts(Object state, Object input, boolean intoClasses) {
        this.intoClasses = intoClasses;
        addKeys(input);
        reach(state, null, "");
        while (!unvisited.isEmpty()) visit(unvisited.remove());
    }

    /** The number of objects that were visited or copied. */
    long cost() {
        return objects + copied;
    }

    /** Undoes all changes, and names the first. */
    Optional<String> undoChanges() {
        List<Part> changed = parts.stream().filter(part -> part.changed().getAsBoolean()).toList();
        changed.forEach(part -> part.undo().run());
        return changed.stream().findFirst().map(part -> part.name().get());
    }

    private void addKeys(Object value) {
        if (value == null
                || value instanceof Iterable<?>
                || value instanceof Map<?, ?>
                || keys.size() == KEYS_MAX) return;
        keys.add(value);
        if (hasFields(value)) {
            Fields.of(value.getClass())
                    .stored()
                    .forEach(field -> addKeys(Fields.get(field, value)));
        }
    }

    private boolean hasFields(Object value) {
        if (value instanceof Record) return Fields.of(value.getClass()).accessible();
        // The collections of other libraries may change their fields when they are read.
        boolean opaque =
                value instanceof Enum<?>
                        || value instanceof Iterable<?>
                        || value.getClass().getName().startsWith("java.")
                        || value.getClass().getName().startsWith("scala.");
        return intoClasses && !opaque && Fields.of(value.getClass()).accessible();
    }

    private void reach(Object value, Place parent, String step) {
        if (value == null
                || value instanceof String
                || value instanceof Number
                || objects == OBJECTS_MAX) return;
        objects++;
        unvisited.add(new Place(value, parent, step));
    }

    private void visit(Place place) {
        Object value = place.value();
        if (value instanceof Map<?, ?> map) visit(place, map);
        else if (value instanceof Collection<?> elements) visit(place, elements);
        else if (value instanceof Optional<?> optional) reach(optional.orElse(null), place, "");
        else if (value.getClass().isArray()) visitArray(place, value);
        else if (hasFields(value)) {
            Fields.of(value.getClass()).stored().forEach(field -> visit(place, field));
        }
    }

    private <K, V> void visit(Place place, Map<K, V> map) {
        keys.forEach(key -> reach(lookUp(map, key), place, "[]"));
        reachFirst(place, map.values());
        if (!MUTABLE.get(map.getClass())) return;
        List<K> oldKeys = new ArrayList<>(map.keySet());
        List<V> oldValues = new ArrayList<>(map.values());
        Runnable undo =
                () -> {
                    map.clear();
                    for (int i = 0; i < oldKeys.size(); i++) {
                        map.put(oldKeys.get(i), oldValues.get(i));
                    }
                };
        keep(
                place,
                map.size(),
                () -> differ(oldKeys, map.keySet()) || differ(oldValues, map.values()),
                undo);
    }

    private static Object lookUp(Map<?, ?> map, Object key) {
        try {
            return map.get(key);
        } catch (RuntimeException e) {
            // The comparator of a sorted map rejects a key of another type.
            return null;
        }
    }

    private <T> void visit(Place place, Collection<T> elements) {
        reachFirst(place, elements);
        if (!MUTABLE.get(elements.getClass())) return;
        List<T> old = new ArrayList<>(elements);
        Runnable undo =
                () -> {
                    // The result of Arrays.asList cannot be cleared.
                    if (elements instanceof List<T> list && list.size() == old.size()) {
                        Collections.copy(list, old);
                    } else {
                        elements.clear();
                        elements.addAll(old);
                    }
                };
        keep(place, old.size(), () -> differ(old, elements), undo);
    }

    private void visitArray(Place place, Object array) {
        if (array instanceof Object[] elements) reachFirst(place, Arrays.asList(elements));
        int length = Array.getLength(array);
        Object old = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, old, 0, length);
        keep(
                place,
                length,
                () -> !Objects.deepEquals(old, array),
                () -> System.arraycopy(old, 0, array, 0, length));
    }

    private void visit(Place owner, Field field) {
        Object old = Fields.get(field, owner.value());
        String step = "." + field.getName();
        reach(old, owner, step);
        if (Modifier.isFinal(field.getModifiers())) return;
        parts.add(
                new Part(
                        () -> "the field " + owner.path() + step,
                        () -> !Objects.equals(old, Fields.get(field, owner.value())),
                        () -> Fields.set(field, owner.value(), old)));
    }

    private void reachFirst(Place container, Collection<?> elements) {
        Iterator<?> each = elements.iterator();
        for (int i = 0; i < ELEMENTS_MAX && each.hasNext(); i++) {
            reach(each.next(), container, "[]");
        }
    }

    private void keep(Place place, int size, BooleanSupplier changed, Runnable undo) {
        copied += size;
        parts.add(
                new Part(
                        () -> "the " + ValueText.typeOf(place.value()) + " " + place.path(),
                        changed,
                        undo));
    }

    private static boolean differ(List<?> old, Collection<?> now) {
        if (old.size() != now.size()) return true;
        Iterator<?> earlier = old.iterator();
        for (Object each : now) if (!Objects.equals(earlier.next(), each)) return true;
        return false;
    }
}
