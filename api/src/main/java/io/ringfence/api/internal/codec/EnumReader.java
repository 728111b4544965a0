package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;

/**
 * Reads a constant by its name. Once a constant has a body, its enum is sealed, and all constants
 * are written as {@code {"Enum":"NAME"}}: both forms are read, so that a release may add bodies.
 * The name of the class is ignored, because it is no part of the shape, and may change.
 */
final class EnumReader extends DelegatingDeserializer {
    EnumReader(JsonDeserializer<?> byName) {
        super(byName);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> byName) {
        return new EnumReader(byName);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        if (!in.isExpectedStartObjectToken()) return super.deserialize(in, context);
        if (in.nextFieldName() == null) return context.handleUnexpectedToken(handledType(), in);
        in.nextToken();
        Object constant = super.deserialize(in, context);
        if (in.nextToken() == JsonToken.END_OBJECT) return constant;
        return context.handleUnexpectedToken(handledType(), in);
    }
}
