package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import java.util.Arrays;
import java.util.List;

/**
 * Tells Jackson what the compiler knows: the values of a sealed type are those of its permitted
 * types, which the JSON names by their simple names. Jackson's annotations take precedence.
 */
public class SealedTypes extends JacksonAnnotationIntrospector {
    private static final JsonTypeInfo.Value BY_NAME =
            JsonTypeInfo.Value.construct(
                    JsonTypeInfo.Id.NAME, JsonTypeInfo.As.WRAPPER_OBJECT, null, null, false, true);

    @Override
    public JsonTypeInfo.Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated type) {
        JsonTypeInfo.Value annotated = super.findPolymorphicTypeInfo(config, type);
        return annotated == null && isNamed(config, type) ? BY_NAME : annotated;
    }

    /** Whether the values of the type are wrapped in an object that names their class. */
    boolean isNamed(MapperConfig<?> config, Annotated type) {
        return isSealed(type);
    }

    @Override
    public List<NamedType> findSubtypes(Annotated type) {
        List<NamedType> annotated = super.findSubtypes(type);
        if (annotated != null || !isSealed(type)) return annotated;
        return Arrays.stream(type.getRawType().getPermittedSubclasses())
                .map(permitted -> new NamedType(permitted, permitted.getSimpleName()))
                .toList();
    }

    /** Later JDKs seal classes such as {@code ZoneId}, and their JSON must not depend on that. */
    private static boolean isSealed(Annotated type) {
        return type.getAnnotated() instanceof Class<?> named
                && named.isSealed()
                && (named.isEnum() || !named.getName().startsWith("java."));
    }
}
