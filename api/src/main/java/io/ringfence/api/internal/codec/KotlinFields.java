package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.ringfence.api.internal.codec.MissingFields.Use;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.api.internal.values.KotlinClass.Property;
import io.ringfence.protocol.internal.TypeShape;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The fields of Kotlin classes in one mapper: when each is left out, and its stored default. */
record KotlinFields(JsonMappers mappers, JsonForm form, MissingFields missing) {
    /** By their names in the JSON. Empty for other classes, and if Jackson has Kotlin's module. */
    static Map<String, Property> of(MapperConfig<?> config, BeanDescription type) {
        KotlinClass kotlin = KotlinClass.of(type.getBeanClass());
        if (kotlin == null
                || config.getAnnotationIntrospector().allIntrospectors().stream()
                        .anyMatch(each -> each.getClass().getName().contains(".module.kotlin."))) {
            return Map.of();
        }
        Map<String, Property> properties = new HashMap<>();
        for (BeanPropertyDefinition each : type.findProperties()) {
            for (Field field : Fields.of(type.getBeanClass()).stored()) {
                if (!field.getName().equals(each.getInternalName())) continue;
                properties.put(each.getName(), kotlin.property(field));
            }
        }
        return properties;
    }

    /** Whether {@link KotlinInstances} creates the class. An annotation may say otherwise. */
    static boolean isCreated(BeanDescription type) {
        if (KotlinClass.of(type.getBeanClass()).primary() == null && !Instances.isBlank(type)) {
            return false;
        }
        var info = type.getClassInfo();
        if (info.hasAnnotation(JsonDeserialize.class) || type.getObjectIdInfo() != null) {
            return false;
        }
        for (BeanPropertyDefinition each : type.findProperties()) {
            if (each.hasConstructorParameter() && !type.isRecordType()) return false;
            if (each.hasField()
                    && Stream.of(JsonUnwrapped.class, JacksonInject.class, JsonBackReference.class)
                            .anyMatch(each.getField()::hasAnnotation)) {
                return false;
            }
        }
        return Stream.concat(info.getConstructors().stream(), info.getFactoryMethods().stream())
                .noneMatch(each -> each.hasAnnotation(JsonCreator.class));
    }

    /** Whether the field is never left out as blank, so that only an older release can lack it. */
    static boolean isRequired(Property property, JsonForm form) {
        Class<?> raw = property.field().getType();
        return property.nonNull()
                && !raw.isPrimitive()
                && Optionals.emptyOf(raw) == null
                && !form.readsMissingAsEmpty(raw);
    }

    /** The JSON of the default that the group has stored; null if it has none. */
    String stored(Property property) {
        return missing.defaults().get(new MissingFields.Place(form, property.field()));
    }

    /** A new instance for each call, because it may be mutable. */
    Object read(String stored, JavaType type) {
        String json = stored.startsWith(TypeShape.PRESET) ? stored.substring(1) : stored;
        try {
            // The default may name a field that has been retired since.
            return mappers.current(form, missing.in(Use.STORED))
                    .readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "the stored default " + json + " cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * The values for which the field is left out.
     *
     * @param unshaped those outside a group
     */
    Predicate<Object> omitted(
            BeanDescription owner, Property property, JavaType type, Predicate<Object> unshaped) {
        if (missing.use() == Use.WHOLE_REPLY) return any -> false;
        String stored = stored(property);
        if (stored != null && stored.startsWith(TypeShape.PRESET)) {
            return value -> value == null && stored.equals(TypeShape.PRESET + "null");
        }
        if (stored != null) return isDefault(stored, type);
        Predicate<Object> blank = OmittedFields.isBlank(type, form);
        if (missing.use() == Use.COMMAND
                && hasOtherDefault(owner.getBeanClass(), property, blank)) {
            return any -> false;
        }
        return missing.shaped() ? blank : unshaped;
    }

    /**
     * Whether no annotation may leave the field out. The reader of a command, a reply or an export
     * would take a default that the writer does not know. Stored JSON is read back instead.
     */
    boolean isAlwaysWritten(AnnotatedField field) {
        if (form != JsonForm.WHOLE && missing.use() == Use.STORED) return false;
        KotlinClass kotlin = KotlinClass.of(field.getDeclaringClass());
        Property property = kotlin == null ? null : kotlin.property(field.getAnnotated());
        Predicate<Object> blank = OmittedFields.isBlank(field.getType(), form);
        return property != null && hasOtherDefault(field.getDeclaringClass(), property, blank);
    }

    /** The mapper is still being built, so the stored default is read at the first test. */
    Predicate<Object> isDefault(String stored, JavaType type) {
        Map<String, Optional<Object>> once = new ConcurrentHashMap<>();
        return value -> {
            Object expected =
                    once.computeIfAbsent(stored, json -> Optional.ofNullable(read(json, type)))
                            .orElse(null);
            return Objects.deepEquals(value, expected)
                    && Difference.between(value, expected).isEmpty();
        };
    }

    /** Whether the field declares a default that may not be blank. */
    static boolean hasOtherDefault(Class<?> owner, Property property, Predicate<Object> blank) {
        KotlinClass kotlin = KotlinClass.of(owner);
        Optional<List<Object>> constant = kotlin.constantDefault(property);
        return kotlin.hasDefault(property)
                && constant.filter(one -> blank.test(one.get(0))).isEmpty();
    }
}
