package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.protocol.internal.TypeShape;
import java.util.Collections;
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
        Optional<List<Object>> preset = preset();
        if (preset.isPresent()) {
            return json(preset.get().get(0)).map(text -> TypeShape.PRESET + text);
        }
        return constant().filter(one -> !isBlank(one.get(0))).flatMap(one -> json(one.get(0)));
    }

    /** What a constructor without parameters gives the field; empty if that is blank. */
    private Optional<List<Object>> preset() {
        if (owner.findDefaultConstructor() == null
                || KotlinFields.isRequired(property, root.form())) {
            return Optional.empty();
        }
        Object initial = Fields.get(property.field(), owner.instantiateBean(true));
        // The constructor of the plugin no-arg initializes nothing.
        if (isBlank(initial) || (initial == null && property.nonNull())) return Optional.empty();
        return Optional.of(Collections.singletonList(initial));
    }

    /** Why data without this field cannot be read as its declaration says, and what to do. */
    Optional<String> whyNotAdded() {
        if (property.lateinit()) return Optional.empty();
        if (property.parameter() < 0) {
            return Optional.of(
                    "is not a parameter of the primary constructor, so older data would not get its"
                        + " initial value: make it one with a constant default, or compute it with"
                        + " get() or by lazy");
        }
        KotlinClass kotlin = KotlinClass.of(owner.getBeanClass());
        boolean hasDefault = kotlin.hasDefault(property);
        boolean blank =
                hasDefault
                        ? constant().filter(one -> isBlank(one.get(0))).isPresent()
                        : !property.nonNull();
        if (!KotlinFields.isCreated(owner)) {
            if (blank) return Optional.empty();
            return Optional.of(
                    "belongs to a class that a Jackson annotation creates, which ignores defaults:"
                            + " make it nullable with the default null");
        }
        if (!hasDefault && !blank) {
            return Optional.of(
                    "is not nullable and has no default, so older data has no value for it: give it"
                            + " a constant default, or make it nullable");
        }
        Optional<String> varying = kotlin.whyNotConstant(property);
        if (varying.isPresent()) {
            return Optional.of(
                    "has a default that is not known to be constant (it "
                            + varying.get()
                            + "), so replicas could read older data differently: use a constant, or"
                            + " make it nullable with the default null");
        }
        List<Object> declared = constant().orElse(Collections.singletonList(null));
        if (preset().isPresent() && Difference.between(preset().get(), declared).isPresent()) {
            return Optional.of(
                    "gets another value from the constructor without parameters than its default:"
                            + " give it the same value in both");
        }
        if (blank || defaultJson().isPresent()) return Optional.empty();
        return Optional.of(
                "has a default that cannot be written as JSON without the field's annotations: make"
                        + " it nullable with the default null");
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
