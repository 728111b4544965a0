package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.ringfence.api.internal.values.ValueText;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Says why an operator's JSON does not fit its type, in words that name no setting of Jackson. */
final class Mismatches {
    private Mismatches() {}

    static String describe(JsonProcessingException e) {
        if (!(e instanceof JsonMappingException)) return JsonSource.problem(e);
        if (!(e instanceof MismatchedInputException mismatch)) return e.getOriginalMessage();
        if (e instanceof UnrecognizedPropertyException unknown) {
            Collection<Object> known =
                    Objects.requireNonNullElse(unknown.getKnownPropertyIds(), List.of());
            return "%s has no field %s, but %s"
                    .formatted(
                            unknown.getReferringClass().getSimpleName(),
                            ValueText.of(unknown.getPropertyName()),
                            known.stream().map(Object::toString).sorted().toList());
        }
        if (e instanceof InvalidTypeIdException subtype && subtype.getTypeId() != null) {
            return "%s has no subtype %s"
                    .formatted(
                            subtype.getBaseType().getRawClass().getSimpleName(),
                            ValueText.of(subtype.getTypeId()));
        }
        Class<?> type = mismatch.getTargetType();
        if (type == null || e.getOriginalMessage().startsWith("Missing required")) {
            return e.getOriginalMessage().replaceFirst("(?s)[;:,] [^;:,]*Feature.*", "");
        }
        String found =
                e instanceof InvalidFormatException value
                        ? ValueText.of(value.getValue())
                        : "the value";
        return found + " is not " + expected(type);
    }

    private static String expected(Class<?> type) {
        if (type == byte[].class) return "valid Base64";
        if (type.isArray() || Collection.class.isAssignableFrom(type)) return "an array";
        if (Map.class.isAssignableFrom(type)) return "an object";
        return "a valid " + type.getSimpleName() + ", as export prints it";
    }
}
