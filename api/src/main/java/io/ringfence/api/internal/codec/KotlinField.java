package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.protocol.TypeShape;
import java.util.List;
import java.util.Optional;

/** A field of a Kotlin class in a release's shape: its default, and whether it can be added. */
record KotlinField(
        JsonType<?> root, BeanDescription owner, KotlinClass.Property property, JavaType type) {
    MissingFields.Place place() {
        return new MissingFields.Place(root.form(), property.field());
    }

    /** For {@link TypeShape#defaults}; empty if it is blank, not constant, or has no JSON. */
    Optional<String> defaultJson() {
        if (!KotlinFields.isCreated(owner)) return Optional.empty();
        if (owner.findDefaultConstructor() != null
                && !KotlinFields.isRequired(property, root.form())) {
            Object initial = Fields.get(property.field(), owner.instantiateBean(true));
            if (!isBlank(initial)) return json(initial).map(text -> TypeShape.PRESET + text);
        }
        return constant().filter(one -> !isBlank(one.get(0))).flatMap(one -> json(one.get(0)));
    }

    /** Why data without this field cannot be read as its declaration says, and what to do. */
    Optional<String> whyNotAdded() {
        if (property.lateinit() || constant().filter(one -> isBlank(one.get(0))).isPresent()) {
            return Optional.empty();
        }
        if (property.parameter() < 0) {
            return Optional.of(
                    "is not a parameter of the primary constructor, so older data would not get its"
                        + " initial value: make it one with a constant default, or compute it with"
                        + " get() or by lazy");
        }
        boolean hasDefault = KotlinClass.of(owner.getBeanClass()).hasDefault(property);
        if (!hasDefault && !property.nonNull()) return Optional.empty();
        if (!KotlinFields.isCreated(owner)) {
            return Optional.of(
                    "belongs to a class that a Jackson annotation creates, which ignores defaults:"
                            + " make it nullable with the default null");
        }
        if (!hasDefault) {
            return Optional.of(
                    "is not nullable and has no default, so older data has no value for it: give it"
                            + " a constant default, or make it nullable");
        }
        if (constant().isPresent() && defaultJson().isPresent()) return Optional.empty();
        return Optional.of(
                "has a default that is not constant, so replicas could read older data differently:"
                        + " use a constant, or make it nullable with the default null");
    }

    /** Whether a client leaves the field out of a command while it is blank. */
    boolean isOmittedByClients() {
        return !KotlinFields.isRequired(property, root.form())
                && defaultJson().isEmpty()
                && !KotlinFields.hasOtherDefault(owner.getBeanClass(), property, this::isBlank);
    }

    private Optional<List<Object>> constant() {
        return KotlinClass.of(owner.getBeanClass()).constantDefault(property);
    }

    private boolean isBlank(Object value) {
        return OmittedFields.isBlank(type, root.form()).test(value);
    }

    private Optional<String> json(Object value) {
        try {
            return Optional.of(
                    new TypedWriter(root.as(MissingFields.Use.WHOLE_REPLY).mapper(), type)
                            .text(value));
        } catch (JsonProcessingException e) {
            // Only an annotation of the field can write the value, so the field cannot be added.
            return Optional.empty();
        }
    }
}
