package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.protocol.internal.types.Absence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Leaves out the fields that are null, 0, false or empty, so that a release without such a field
 * reads the value. A field is left out only if a missing field is read as that same value.
 */
final class OmittedFields {
    /** A field by its name in the JSON. A writer's attribute may name those to leave out. */
    record Name(Class<?> owner, String field) {}

    /** Among those names, it leaves out blank fields also where a builder reads another value. */
    static final Name DESPITE_BUILDERS = new Name(Object.class, "");

    private OmittedFields() {}

    static List<BeanPropertyWriter> of(
            SerializationConfig config,
            BeanDescription type,
            List<BeanPropertyWriter> fields,
            KotlinFields kotlin) {
        JsonForm form = kotlin.form();
        if (form == JsonForm.WHOLE) {
            Set<Name> hidden = kotlin.missing().omitted().keySet();
            fields.removeIf(each -> hidden.contains(new Name(type.getBeanClass(), each.getName())));
            return fields;
        }
        Map<String, KotlinClass.Property> properties = KotlinFields.of(config, type);
        boolean ofKotlin = !properties.isEmpty() && KotlinFields.isCreated(type);
        Set<String> parameters = new HashSet<>();
        for (BeanPropertyDefinition property : type.findProperties()) {
            if (property.hasConstructorParameter()) parameters.add(property.getName());
        }
        boolean blank =
                type.isRecordType()
                        || (parameters.isEmpty() && Instances.isBlank(type))
                        || (ofKotlin && type.findDefaultConstructor() == null);
        boolean constructed = !blank && parameters.isEmpty() && type.getType().isConcrete();
        Object initial = constructed ? type.instantiateBean(true) : null;
        boolean built =
                config.getAnnotationIntrospector().findPOJOBuilder(type.getClassInfo()) != null;
        List<BeanPropertyWriter> writers = new ArrayList<>();
        for (BeanPropertyWriter field : fields) {
            if (isDecided(field)) {
                writers.add(field);
                continue;
            }
            String added =
                    kotlin.missing().omitted().get(new Name(type.getBeanClass(), field.getName()));
            if (added != null && kotlin.missing().use() != MissingFields.Use.WHOLE_REPLY) {
                writers.add(
                        new Omitting(
                                field, kotlin.isDefault(added, field.getType()), any -> false));
                continue;
            }
            Predicate<Object> omitted =
                    blank || parameters.contains(field.getName())
                            ? isBlank(field.getType(), form)
                            : isInitial(field, initial, form);
            if (ofKotlin && properties.containsKey(field.getName())) {
                omitted =
                        kotlin.omitted(
                                type, properties.get(field.getName()), field.getType(), omitted);
            }
            Predicate<Object> misread =
                    built ? isMisread(type.getType(), field, kotlin) : any -> false;
            writers.add(new Omitting(field, omitted, misread));
        }
        return writers;
    }

    /** Whether the JSON contains the field when it has that value. */
    static boolean isWritten(BeanPropertyWriter field, Object value) {
        return !(field instanceof Omitting omitting && omitting.omits(value));
    }

    /** Whether the builder reads another value for the missing field than that blank one. */
    private static Predicate<Object> isMisread(
            JavaType owner, BeanPropertyWriter field, KotlinFields kotlin) {
        boolean collection = kotlin.form().readsMissingAsEmpty(field.getType().getRawClass());
        return value -> {
            // The mapper is still being built when this predicate is created.
            var absent =
                    kotlin.mappers().absentValues(kotlin.form()).of(owner).get(field.getName());
            return switch (absent == null ? Absence.UNKNOWN : absent.absence()) {
                case INITIAL -> true;
                case NULL -> value != null;
                case BLANK -> value == null && collection;
                case UNKNOWN, KOTLIN -> false;
            };
        };
    }

    private static boolean isDecided(BeanPropertyWriter field) {
        JsonInclude annotation = field.getAnnotation(JsonInclude.class);
        return field.getClass() != BeanPropertyWriter.class
                || (annotation != null && annotation.value() != JsonInclude.Include.USE_DEFAULTS);
    }

    /** What a missing field is read as where no initializer gives it a value. */
    static Predicate<Object> isBlank(JavaType type, JsonForm form) {
        Class<?> raw = type.getRawClass();
        if (raw.isPrimitive()) return ClassUtil.defaultValue(raw)::equals;
        if (Optionals.emptyOf(raw) != null) return Optionals.emptyOf(raw)::equals;
        if (!form.readsMissingAsEmpty(raw)) return Objects::isNull;
        if (KotlinCollections.isDeclared(raw)) {
            return value -> isEmpty(value) && !KotlinCollections.isHashed(value);
        }
        boolean any = ContainerKind.admitsAnyCollection(type);
        Object empty = ContainerKind.persistentEmpty(raw);
        ContainerKind kind = empty == null ? ContainerKind.PLAIN : ContainerKind.of(empty, false);
        return value -> isEmpty(value) && ContainerKind.of(value, any) == kind;
    }

    /**
     * @param initial an instance from the constructor without parameters; null if there is none
     */
    private static Predicate<Object> isInitial(
            BeanPropertyWriter field, Object initial, JsonForm form) {
        field.getMember().fixAccess(true);
        Object value = initial == null ? null : field.getMember().getValue(initial);
        if (value == null) return Objects::isNull;
        Predicate<Object> blank = isBlank(field.getType(), form);
        return blank.test(value) ? blank : any -> false;
    }

    static boolean isEmpty(Object container) {
        return container instanceof Map<?, ?> map
                ? map.isEmpty()
                : container instanceof Collection<?> elements && elements.isEmpty();
    }

    private static final class Omitting extends BeanPropertyWriter {
        private final Predicate<Object> omitted;
        private final Predicate<Object> misread;

        Omitting(BeanPropertyWriter field, Predicate<Object> omitted, Predicate<Object> misread) {
            super(field);
            this.misread = misread;
            this.omitted = omitted;
        }

        private Omitting(Omitting field, PropertyName name) {
            super(field, name);
            this.omitted = field.omitted;
            this.misread = field.misread;
        }

        boolean omits(Object value) {
            return omitted.test(value) && !misread.test(value);
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new Omitting(this, name);
        }

        @Override
        public void serializeAsField(Object owner, JsonGenerator out, SerializerProvider provider)
                throws Exception {
            if (provider.getAttribute(Name.class) instanceof Set<?> names) {
                if (names.contains(new Name(owner.getClass(), getName()))) return;
                if (names.contains(DESPITE_BUILDERS) && omitted.test(get(owner))) return;
            }
            if (!omits(get(owner))) super.serializeAsField(owner, out, provider);
        }
    }
}
