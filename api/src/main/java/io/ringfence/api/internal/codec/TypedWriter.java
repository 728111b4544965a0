package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;

/**
 * Writes values as their declared type. Jackson's own writer forgets the parameters of a generic
 * sealed type, such as {@code Either<Shape, String>}, when a value of it is the root of the JSON.
 */
final class TypedWriter {
    private final ObjectWriter writer;
    private final JavaType type;
    private final boolean generic;

    TypedWriter(ObjectMapper mapper, JavaType type) {
        this.type = type;
        this.generic = type.hasGenericTypes() && type.getRawClass().isSealed();
        this.writer = generic ? mapper.writer() : mapper.writerFor(type);
    }

    byte[] bytes(Object value) throws JsonProcessingException {
        return writer.writeValueAsBytes(root(value));
    }

    byte[] bytes(Object value, Set<OmittedFields.Name> without) throws JsonProcessingException {
        return writer.withAttribute(OmittedFields.Name.class, without)
                .writeValueAsBytes(root(value));
    }

    String text(Object value) throws JsonProcessingException {
        return writer.writeValueAsString(root(value));
    }

    void write(Object value, JsonGenerator out) throws IOException {
        writer.writeValue(out, root(value));
    }

    /** The observer may be null. */
    void write(Object value, OutputStream out, ContainerWriter.Observer observer)
            throws IOException {
        try (CallAttribute<ContainerWriter.Observer> attribute = new CallAttribute<>(observer)) {
            writer.withAttribute(ContainerWriter.Observer.class, attribute)
                    .writeValue(out, root(value));
        }
    }

    void write(Object value, Shell shell) throws IOException {
        try (CallAttribute<Shell> attribute = new CallAttribute<>(shell)) {
            writer.withAttribute(Shell.class, attribute).writeValue(shell, root(value));
        }
    }

    private Object root(Object value) {
        if (!generic || value == null) return value;
        return new JsonSerializable.Base() {
            @Override
            public void serialize(JsonGenerator out, SerializerProvider provider)
                    throws IOException {
                provider.findValueSerializer(
                                provider.constructSpecializedType(type, value.getClass()), null)
                        .serializeWithType(value, out, provider, provider.findTypeSerializer(type));
            }

            @Override
            public void serializeWithType(
                    JsonGenerator out, SerializerProvider provider, TypeSerializer typed)
                    throws IOException {
                serialize(out, provider);
            }
        };
    }
}
