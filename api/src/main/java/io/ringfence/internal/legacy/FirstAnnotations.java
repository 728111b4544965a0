package io.ringfence.internal.legacy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.introspect.Annotated;
import io.ringfence.api.internal.codec.JsonForm;
import io.ringfence.api.internal.codec.SealedTypes;

/** Defines which fields the first data format omits. Released bytes depend on every line. */
final class FirstAnnotations extends SealedTypes {
    private final JsonForm form;

    FirstAnnotations(JsonForm form) {
        this.form = form;
    }

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated property) {
        JsonInclude.Value annotated = super.findPropertyInclusion(property);
        boolean decided = annotated.getValueInclusion() != JsonInclude.Include.USE_DEFAULTS;
        if (form == JsonForm.WHOLE || decided) return annotated;
        return JsonInclude.Value.construct(inclusion(property), JsonInclude.Include.ALWAYS);
    }

    private JsonInclude.Include inclusion(Annotated property) {
        if (form.readsMissingAsEmpty(property.getRawType())) return JsonInclude.Include.NON_EMPTY;
        return property.getRawType().isPrimitive()
                ? JsonInclude.Include.NON_DEFAULT
                : JsonInclude.Include.NON_NULL;
    }

    @Override
    public JsonSetter.Value findSetterInfo(Annotated property) {
        JsonSetter.Value annotated = super.findSetterInfo(property);
        boolean decided = annotated.getValueNulls() != Nulls.DEFAULT;
        if (decided || !form.readsMissingAsEmpty(property.getRawType())) return annotated;
        return annotated.withValueNulls(Nulls.AS_EMPTY);
    }
}
