package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import io.ringfence.api.internal.values.Fields;
import java.lang.reflect.Field;

/** What the current data format assumes of types that have no annotations. */
final class CurrentAnnotations extends SealedTypes {
    private static final JsonInclude.Value ALWAYS =
            JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);

    private final transient KotlinFields kotlin;

    CurrentAnnotations(KotlinFields kotlin) {
        this.kotlin = kotlin;
    }

    /** {@link OmittedFields} decides on each field that has no annotation of its own. */
    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated property) {
        JsonInclude.Value annotated = super.findPropertyInclusion(property);
        boolean decided = annotated.getValueInclusion() != JsonInclude.Include.USE_DEFAULTS;
        if (!decided) return ALWAYS;
        return property instanceof AnnotatedField field && kotlin.isAlwaysWritten(field)
                ? ALWAYS
                : annotated;
    }

    @Override
    public boolean hasIgnoreMarker(AnnotatedMember member) {
        return (member.getMember() instanceof Field field && Fields.isDelegate(field))
                || super.hasIgnoreMarker(member);
    }

    /** An enum whose constants have bodies is sealed. {@link EnumReader} reads its wrapper. */
    @Override
    boolean isNamed(MapperConfig<?> config, Annotated type) {
        boolean readsEnum = config instanceof DeserializationConfig && type.getRawType().isEnum();
        return !readsEnum && super.isNamed(config, type);
    }
}
