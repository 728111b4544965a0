package io.ringfence.api.internal.values;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/**
 * The instance fields of a class, those of its superclasses first.
 *
 * @param stored the fields that make up the value
 * @param unstored the fields that are transient, synthetic, Kotlin's delegates, or have Jackson's
 *     {@code JsonIgnore}
 * @param accessible false when a module hides one of the stored fields, as the JDK does
 * @param hasEquals whether the class overrides {@code equals}
 */
public record Fields(
        List<Field> stored, List<Field> unstored, boolean accessible, boolean hasEquals) {
    private static final ClassValue<Fields> ALL =
            new ClassValue<>() {
                @Override
                protected Fields computeValue(Class<?> type) {
                    return find(type);
                }
            };

    public static Fields of(Class<?> type) {
        return ALL.get(type);
    }

    private static Fields find(Class<?> type) {
        List<Field> all = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            all.addAll(0, List.of(each.getDeclaredFields()));
        }
        all.removeIf(field -> Modifier.isStatic(field.getModifiers()));
        List<Field> stored = all.stream().filter(Fields::isStored).toList();
        all.removeAll(stored);
        boolean accessible = stored.stream().allMatch(Field::trySetAccessible);
        return new Fields(stored, List.copyOf(all), accessible, overridesEquals(type));
    }

    private static boolean isStored(Field field) {
        if (Modifier.isTransient(field.getModifiers()) || field.isSynthetic()) return false;
        if (isDelegate(field)) return false;
        for (Annotation annotation : field.getAnnotations()) {
            if (annotation.annotationType().getSimpleName().equals("JsonIgnore")) return false;
        }
        return true;
    }

    /**
     * Whether it implements a property such as {@code by lazy}. A user's own class may hold data.
     */
    public static boolean isDelegate(Field field) {
        return field.getName().endsWith("$delegate")
                && field.getType().getName().startsWith("kotlin.");
    }

    private static boolean overridesEquals(Class<?> type) {
        if (type.isInterface() || type.isPrimitive()) return false;
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("every class has equals", e);
        }
    }

    /** The value of a stored field of an accessible class. */
    public static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException(field + " is not accessible", e);
        }
    }

    /** Sets a stored field, except of a record. */
    static void set(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalArgumentException(field + " is not accessible", e);
        }
    }
}
