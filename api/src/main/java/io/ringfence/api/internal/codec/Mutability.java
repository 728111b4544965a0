package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.ringfence.api.internal.values.Fields;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Collection;
import java.util.Currency;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.pcollections.PCollection;
import org.pcollections.PMap;

/**
 * How the instances of a class can be changed in place.
 *
 * @param variable the fields that are not final
 * @param reaching the fields whose values may be mutable
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record Mutability(Sort sort, Field[] variable, Field[] reaching) {
    enum Sort {
        /** Nothing that an instance refers to can change. */
        CONSTANT,
        /** An {@link Optional}, or a persistent map or collection. */
        PERSISTENT,
        /** Any other map or collection, or an array. */
        CONTAINER,
        FIELDS,
        /** A change cannot be noticed, or the JSON may depend on more than the instance. */
        OPAQUE
    }

    private static final Field[] NONE = {};

    private static final Set<Class<?>> CONSTANTS =
            Set.of(
                    String.class,
                    Boolean.class,
                    Character.class,
                    Byte.class,
                    Short.class,
                    Integer.class,
                    Long.class,
                    Float.class,
                    Double.class,
                    BigInteger.class,
                    BigDecimal.class,
                    UUID.class,
                    URI.class,
                    Currency.class,
                    Locale.class,
                    OptionalInt.class,
                    OptionalLong.class,
                    OptionalDouble.class);

    private static final Pattern CONTAINERS =
            Pattern.compile("(java\\.util|kotlinx?\\.collections)\\..*");
    private static final Pattern PERSISTENT =
            Pattern.compile("java\\.util\\.ImmutableCollections.*|kotlinx\\..*(?<!Builder)");

    /** With these, the JSON of an element depends on that element alone. */
    private static final Set<String> PLAIN_ANNOTATIONS =
            Set.of(
                    "JsonAlias",
                    "JsonCreator",
                    "JsonEnumDefaultValue",
                    "JsonIgnore",
                    "JsonIgnoreProperties",
                    "JsonInclude",
                    "JsonProperty",
                    "JsonSubTypes",
                    "JsonTypeInfo",
                    "JsonTypeName",
                    "JsonValue");

    private static final ClassValue<Mutability> ALL =
            new ClassValue<>() {
                @Override
                protected Mutability computeValue(Class<?> type) {
                    return find(type, new HashSet<>());
                }
            };

    static Mutability of(Class<?> type) {
        return ALL.get(type);
    }

    private static Mutability find(Class<?> type, Set<Class<?>> enclosing) {
        Sort sort = sortOf(type);
        if (sort != Sort.FIELDS) return new Mutability(sort, NONE, NONE);
        enclosing.add(type);
        var stored = Fields.of(type).stored();
        Field[] variable =
                stored.stream()
                        .filter(field -> !Modifier.isFinal(field.getModifiers()))
                        .toArray(Field[]::new);
        Field[] reaching =
                stored.stream()
                        .filter(field -> !isConstant(field.getType(), enclosing))
                        .toArray(Field[]::new);
        enclosing.remove(type);
        boolean constant = variable.length == 0 && reaching.length == 0;
        return new Mutability(constant ? Sort.CONSTANT : Sort.FIELDS, variable, reaching);
    }

    private static boolean isConstant(Class<?> declared, Set<Class<?>> enclosing) {
        if (declared.isPrimitive() || sortOf(declared) == Sort.CONSTANT) return true;
        return Modifier.isFinal(declared.getModifiers())
                && !enclosing.contains(declared)
                && find(declared, enclosing).sort() == Sort.CONSTANT;
    }

    private static Sort sortOf(Class<?> type) {
        if (type.isArray()) return Sort.CONTAINER;
        if (CONSTANTS.contains(type)
                || Enum.class.isAssignableFrom(type)
                || type.getPackageName().equals("java.time")) return Sort.CONSTANT;
        if (type == Optional.class
                || PMap.class.isAssignableFrom(type)
                || PCollection.class.isAssignableFrom(type)) return Sort.PERSISTENT;
        if (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type)) {
            if (!CONTAINERS.matcher(type.getName()).matches()) return Sort.OPAQUE;
            return PERSISTENT.matcher(type.getName()).matches() ? Sort.PERSISTENT : Sort.CONTAINER;
        }
        if (type.getName().startsWith("java.")) return Sort.OPAQUE;
        Fields fields = Fields.of(type);
        boolean plain =
                fields.accessible()
                        && fields.unstored().stream().allMatch(Mutability::isLazy)
                        && Annotations.of(type).allMatch(Mutability::isPlain);
        return plain ? Sort.FIELDS : Sort.OPAQUE;
    }

    private static boolean isLazy(Field unstored) {
        return unstored.getType().getName().equals("kotlin.Lazy");
    }

    private static boolean isPlain(Annotation annotation) {
        Class<? extends Annotation> type = annotation.annotationType();
        if (annotation instanceof JsonDeserialize reader) return reader.builder() != Void.class;
        return type.isAnnotationPresent(JacksonAnnotation.class)
                ? PLAIN_ANNOTATIONS.contains(type.getSimpleName())
                : !type.isAnnotationPresent(JacksonAnnotationsInside.class);
    }
}
