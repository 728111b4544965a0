package io.ringfence.testkit;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a record, or of a class with a constructor that takes all its fields in order, such
 * as a Kotlin data class.
 */
record Shape(List<Field> fields, Constructor<?> constructor) {
    private static final ClassValue<Optional<Shape>> SHAPES =
            new ClassValue<>() {
                @Override
                protected Optional<Shape> computeValue(Class<?> type) {
                    return find(type);
                }
            };

    /** Empty for any other class. */
    static Optional<Shape> of(Class<?> type) {
        return SHAPES.get(type);
    }

    private static Optional<Shape> find(Class<?> type) {
        if (Modifier.isAbstract(type.getModifiers()) || Enum.class.isAssignableFrom(type)) {
            return Optional.empty();
        }
        if (!type.isRecord() && type.getSuperclass() != Object.class && !isSubtypeOfSealed(type)) {
            return Optional.empty();
        }
        List<Field> fields =
                Arrays.stream(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> !Fields.isDelegate(field))
                        .toList();
        if (!fields.stream().allMatch(Field::trySetAccessible)) return Optional.empty();
        Object[] types = fields.stream().map(Field::getType).toArray();
        KotlinClass kotlin = KotlinClass.of(type);
        return Arrays.stream(type.getDeclaredConstructors())
                .filter(each -> Arrays.equals(each.getParameterTypes(), types))
                // A private constructor of a class may rely on validation in its callers.
                .filter(
                        each ->
                                type.isRecord()
                                        || !Modifier.isPrivate(each.getModifiers())
                                        || (kotlin != null && kotlin.hasValueClass()))
                .filter(Constructor::trySetAccessible)
                .findFirst()
                .map(constructor -> new Shape(fields, constructor));
    }

    private static boolean isSubtypeOfSealed(Class<?> type) {
        return type.getSuperclass() != null && type.getSuperclass().isSealed();
    }

    /** Whether a command is null, or has a null in any field or collection. */
    static boolean containsNull(Object value) {
        if (value == null) return true;
        if (value instanceof byte[]) return false;
        List<Object> parts =
                of(value.getClass())
                        .map(shape -> shape.values(value))
                        .orElseGet(() -> Containers.elements(value));
        return parts.stream().anyMatch(Shape::containsNull);
    }

    /** The declared type of a field, with the type arguments of its owner filled in. */
    JavaType type(JavaType owner, int field) {
        return TypeFactory.defaultInstance()
                .resolveMemberType(fields.get(field).getGenericType(), owner.getBindings());
    }

    List<Object> values(Object owner) {
        List<Object> values = new ArrayList<>();
        try {
            for (Field field : fields) values.add(field.get(owner));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read the fields of " + owner.getClass(), e);
        }
        return values;
    }

    /** Empty when the constructor rejects the values. */
    Optional<Object> create(List<Object> values) {
        try {
            KotlinClass kotlin = KotlinClass.of(constructor.getDeclaringClass());
            for (int i = 0; kotlin != null && i < fields.size(); i++) {
                KotlinClass.Property property = kotlin.property(fields.get(i));
                if (property != null && !property.check(values.get(i))) return Optional.empty();
            }
            return Optional.of(constructor.newInstance(values.toArray()));
        } catch (InvocationTargetException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + constructor, e);
        }
    }
}
