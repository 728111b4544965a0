package io.ringfence.testkit;

import com.fasterxml.jackson.databind.JavaType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Derives the variants of one command, field by field, in the same order each time. */
final class Variants {
    /** Bounds the work for recursive types. */
    private static final int DEPTH_MAX = 6;

    /** Overflows a count of one byte. */
    private static final int MANY_ELEMENTS = 300;

    private final Samples samples;

    /** The sealed types whose subtypes were varied: once is enough, also for a recursive type. */
    private final Set<JavaType> expanded = new HashSet<>();

    private Variants(Samples samples) {
        this.samples = samples;
    }

    /** The variants have the class of the command, unless the command is a simple value. */
    static List<Variant> of(Object command, JavaType declared, Samples samples) {
        return new Variants(samples).ofValue(command, declared, 0);
    }

    /** The variants of a field or an element, which may be null or of another subtype. */
    private List<Variant> ofPart(Object value, JavaType declared, int depth) {
        List<Variant> variants = new ArrayList<>();
        if (depth > DEPTH_MAX) return variants;
        if (value != null) {
            variants.addAll(ofValue(value, declared, depth));
            if (!declared.isPrimitive()) variants.add(Variant.of(null));
        }
        for (Object other : alternatives(value, declared)) {
            variants.add(Variant.of(other));
            variants.addAll(ofValue(other, declared, depth));
        }
        return variants;
    }

    private List<Object> alternatives(Object value, JavaType declared) {
        Class<?> raw = declared.getRawClass();
        if (raw.isSealed() && !raw.isEnum() && expanded.add(declared)) {
            return samples.ofEachSubtype(declared).stream()
                    .filter(other -> value == null || other.getClass() != value.getClass())
                    .toList();
        }
        return value == null ? samples.of(declared).stream().toList() : List.of();
    }

    private List<Variant> ofValue(Object value, JavaType declared, int depth) {
        Class<?> actual = value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass();
        if (!EdgeValues.of(actual).isEmpty()) return ofSimple(value, actual);
        if (declared.isMapLikeType()) return ofMap((Map<?, ?>) value, declared, depth);
        if (declared.isContainerType()) return ofCollection(value, declared, depth);
        if (value instanceof Optional<?> optional) return ofOptional(optional, declared, depth);
        return Shape.of(actual)
                .map(shape -> ofFields(value, shape, Samples.narrowed(declared, actual), depth))
                .orElse(List.of());
    }

    private static List<Variant> ofSimple(Object value, Class<?> type) {
        List<Variant> variants = new ArrayList<>();
        for (Object edge : EdgeValues.of(type)) variants.add(Variant.of(edge));
        if (value instanceof String string) {
            for (String like : EdgeValues.like(string)) variants.add(Variant.of(like));
        }
        for (Object each : EdgeValues.colliding(type)) {
            variants.add(new Variant(each, "", each, true));
        }
        variants.removeIf(variant -> !variant.colliding() && variant.value().equals(value));
        return variants;
    }

    private List<Variant> ofFields(Object value, Shape shape, JavaType type, int depth) {
        List<Variant> variants = new ArrayList<>();
        List<Object> values = shape.values(value);
        for (int i = 0; i < values.size(); i++) {
            int field = i;
            variants.addAll(
                    within(
                            ofPart(values.get(i), shape.type(type, i), depth + 1),
                            "." + shape.fields().get(i).getName(),
                            part -> shape.create(replaced(values, field, part))));
        }
        return variants;
    }

    private List<Variant> ofOptional(Optional<?> optional, JavaType declared, int depth) {
        List<Variant> parts =
                ofPart(optional.orElse(null), declared.containedTypeOrUnknown(0), depth + 1);
        // The null part becomes the empty optional.
        return parts.stream()
                .map(part -> part.value() == null ? Variant.of(Optional.empty()) : present(part))
                .toList();
    }

    private static Variant present(Variant part) {
        return new Variant(Optional.of(part.value()), part.path(), part.field(), part.colliding());
    }

    private List<Variant> ofCollection(Object collection, JavaType declared, int depth) {
        Class<?> raw = declared.getRawClass();
        List<Object> elements = Containers.elements(collection);
        if (elements.isEmpty()) samples.of(declared.getContentType()).ifPresent(elements::add);
        if (elements.isEmpty()) return List.of();
        Object first = elements.get(0);
        List<Variant> parts = ofPart(first, declared.getContentType(), depth + 1);
        List<Object> several = several(first, parts);
        List<Variant> variants =
                asVariants(
                        Stream.of(
                                Containers.of(raw, List.of()),
                                Containers.of(raw, several),
                                Containers.of(raw, reversed(several)),
                                Containers.descending(raw, several),
                                Containers.of(raw, Collections.nCopies(MANY_ELEMENTS, first))));
        variants.addAll(
                within(parts, "[0]", part -> Containers.of(raw, replaced(elements, 0, part))));
        return variants;
    }

    private List<Variant> ofMap(Map<?, ?> map, JavaType declared, int depth) {
        Class<?> raw = declared.getRawClass();
        List<Object> entry = Containers.elements(map);
        if (entry.isEmpty()) {
            samples.of(declared.getKeyType()).ifPresent(entry::add);
            samples.of(declared.getContentType()).ifPresent(entry::add);
        }
        if (entry.size() < 2) return List.of();
        Object key = entry.get(0);
        Object value = entry.get(1);
        List<Variant> keys = ofPart(key, declared.getKeyType(), depth + 1);
        List<Object> several = several(key, keys);
        List<Variant> variants =
                asVariants(
                        Stream.of(
                                Containers.of(raw, Map.of()),
                                Containers.of(raw, map(several, value)),
                                Containers.of(raw, map(reversed(several), value)),
                                Containers.descending(raw, map(several, value))));
        variants.addAll(
                within(keys, "[key]", k -> Containers.of(raw, Collections.singletonMap(k, value))));
        variants.addAll(
                within(
                        ofPart(value, declared.getContentType(), depth + 1),
                        "[value]",
                        v -> Containers.of(raw, Collections.singletonMap(key, v))));
        return variants;
    }

    /** Up to three ordinary elements, to put in different orders. */
    private static List<Object> several(Object first, List<Variant> parts) {
        return Stream.concat(Stream.of(first), parts.stream().map(Variant::value))
                .filter(each -> !Shape.containsNull(each))
                .limit(3)
                .toList();
    }

    private static Map<Object, Object> map(List<Object> keys, Object value) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object key : keys) map.put(key, value);
        return map;
    }

    private static List<Variant> asVariants(Stream<Optional<Object>> containers) {
        return new ArrayList<>(containers.flatMap(Optional::stream).map(Variant::of).toList());
    }

    private static List<Variant> within(
            List<Variant> parts, String step, Function<Object, Optional<Object>> enclose) {
        return parts.stream().flatMap(part -> part.within(step, enclose).stream()).toList();
    }

    private static List<Object> replaced(List<Object> values, int index, Object value) {
        List<Object> copy = new ArrayList<>(values);
        copy.set(index, value);
        return copy;
    }

    static <T> List<T> reversed(List<T> values) {
        List<T> copy = new ArrayList<>(values);
        Collections.reverse(copy);
        return copy;
    }
}
