package io.ringfence.testkit;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Creates an ordinary value of a type that the generator did not produce. A field takes the value
 * of a generated field with the same name, or else with the same type, so that the value is likely
 * to be valid and to refer to something in the state.
 */
final class Samples {
    /** Bounds the size of a value of a recursive type. */
    private static final int NESTING_MAX = 4;

    private final Map<String, Object> generated = new HashMap<>();
    private final Set<Class<?>> inProgress = new HashSet<>();

    Samples(List<?> commands) {
        commands.forEach(this::remember);
    }

    private void remember(Object value) {
        if (value == null) return;
        Optional<Shape> shape = Shape.of(value.getClass());
        if (shape.isEmpty()) return;
        List<Object> values = shape.get().values(value);
        for (int i = 0; i < values.size(); i++) {
            Field field = shape.get().fields().get(i);
            String type = field.getGenericType().getTypeName();
            generated.putIfAbsent(type + " " + field.getName(), values.get(i));
            generated.putIfAbsent(type, values.get(i));
            remember(values.get(i));
        }
    }

    /** Empty when no such value can be created. */
    Optional<Object> of(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw == Object.class) return Optional.of("any");
        List<?> simple = EdgeValues.of(raw);
        if (!simple.isEmpty()) return Optional.of(simple.get(0));
        if (raw == Optional.class) return Optional.of(Optional.empty());
        if (type.isMapLikeType()) return Containers.of(raw, Map.of());
        if (type.isContainerType()) {
            return Containers.of(raw, of(type.getContentType()).stream().toList());
        }
        for (JavaType subtype : subtypes(type)) {
            List<Object> values = ofExactly(subtype);
            if (!values.isEmpty()) return Optional.of(values.get(0));
        }
        return Optional.empty();
    }

    /** One value of each permitted subtype of a sealed type, or one value of any other class. */
    List<Object> ofEachSubtype(JavaType type) {
        List<Object> values = new ArrayList<>();
        for (JavaType subtype : subtypes(type)) values.addAll(ofExactly(subtype));
        return values;
    }

    /** The type itself, and all types that it permits, directly or not. */
    private static List<JavaType> subtypes(JavaType type) {
        List<JavaType> subtypes = new ArrayList<>(List.of(type));
        if (type.getRawClass().isSealed() && !type.isEnumType()) {
            for (Class<?> permitted : type.getRawClass().getPermittedSubclasses()) {
                subtypes.addAll(subtypes(narrowed(type, permitted)));
            }
        }
        return subtypes;
    }

    /** The constants of an enum, or one instance of a class. Never nests a class in itself. */
    private List<Object> ofExactly(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw.isEnum()) return List.copyOf(EdgeValues.of(raw));
        if (inProgress.size() >= NESTING_MAX || !inProgress.add(raw)) return List.of();
        Optional<Object> value = Shape.of(raw).flatMap(shape -> create(type, shape));
        inProgress.remove(raw);
        return value.stream().toList();
    }

    private Optional<Object> create(JavaType type, Shape shape) {
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < shape.fields().size(); i++) {
            Field field = shape.fields().get(i);
            JavaType fieldType = shape.type(type, i);
            Optional<Object> value = generated(field).or(() -> of(fieldType));
            if (value.isEmpty()) return Optional.empty();
            values.add(value.get());
        }
        return shape.create(values);
    }

    private Optional<Object> generated(Field field) {
        // The name of a type variable says nothing about the type of a value.
        if (field.getDeclaringClass().getTypeParameters().length > 0) return Optional.empty();
        String type = field.getGenericType().getTypeName();
        Object sameName = generated.get(type + " " + field.getName());
        return Optional.ofNullable(sameName != null ? sameName : generated.get(type));
    }

    /** The subclass, with the type arguments that follow from the declared type. */
    static JavaType narrowed(JavaType declared, Class<?> subclass) {
        TypeFactory types = TypeFactory.defaultInstance();
        if (subclass.getTypeParameters().length == 0) return types.constructType(subclass);
        try {
            return types.constructSpecializedType(declared, subclass);
        } catch (IllegalArgumentException e) {
            // The subclass has other type arguments than the declared type.
            return types.constructType(subclass);
        }
    }
}
