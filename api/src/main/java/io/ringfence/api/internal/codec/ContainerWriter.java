package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import java.io.IOException;
import java.util.Map;

/** Writes a map or a collection in its {@link CanonicalOrder}, and names its kind if need be. */
final class ContainerWriter extends ContainerSerializer<Object> implements ContextualSerializer {
    /** Notified of each container that is written. */
    interface Observer {
        /** Called before the container is written; the result, unless null, is run afterwards. */
        Runnable writing(Object container, Object inOrder, JsonGenerator out);
    }

    private final JsonSerializer<Object> elements;
    private final boolean anyCollection;

    private final JavaType type;

    /** Whether a collection of kotlinx is declared, and is therefore read back as one. */
    private final boolean ofKotlin;

    /** Created on first use, when the mapper is known. */
    private volatile TypedWriter keyWriter;

    @SuppressWarnings("unchecked") // it gets only containers of the kind that it was made for
    ContainerWriter(JsonSerializer<?> elements, JavaType type, boolean anyCollection) {
        super(Object.class);
        this.elements = (JsonSerializer<Object>) elements;
        this.type = type;
        this.ofKotlin = KotlinCollections.isDeclared(type.getRawClass());
        this.anyCollection = anyCollection;
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
            throws JsonMappingException {
        return new ContainerWriter(
                provider.handleSecondaryContextualization(elements, property),
                type,
                property != null && ContainerKind.admitsAnyCollection(property.getType()));
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        Object inOrder = inOrder(value, out);
        Observer observer = CallAttribute.of(provider, Observer.class);
        Runnable written = observer == null ? null : observer.writing(value, inOrder, out);
        ContainerKind kind =
                ofKotlin && KotlinCollections.isHashed(value)
                        ? ContainerKind.HASHED
                        : ContainerKind.of(value, anyCollection);
        if (kind == ContainerKind.PLAIN) {
            elements.serialize(inOrder, out, provider);
        } else if (value instanceof Map) {
            out.writeStartArray();
            out.writeString(kind.label());
            elements.serialize(inOrder, out, provider);
            out.writeEndArray();
        } else {
            out.writeStartObject();
            out.writeFieldName(kind.label());
            elements.serialize(inOrder, out, provider);
            out.writeEndObject();
        }
        if (written != null) written.run();
    }

    private Object inOrder(Object container, JsonGenerator out) {
        if (ofKotlin && KotlinCollections.keepsOrder(container)) return container;
        return CanonicalOrder.of(container, () -> keyWriter(out));
    }

    private TypedWriter keyWriter(JsonGenerator out) {
        JavaType keys = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
        if (keyWriter == null) keyWriter = new TypedWriter((ObjectMapper) out.getCodec(), keys);
        return keyWriter;
    }

    /** An annotation makes the JSON name the container's class, which implies its kind. */
    @Override
    public void serializeWithType(
            Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer typed)
            throws IOException {
        JsonSerializer<?> plain = elements;
        if (!(plain instanceof MapSerializer entries)) {
            elements.serializeWithType(value, out, provider, typed);
            return;
        }
        WritableTypeId id = typed.writeTypePrefix(out, typed.typeId(value, JsonToken.START_OBJECT));
        entries.serializeWithoutTypeInfo((Map<?, ?>) inOrder(value, out), out, provider);
        typed.writeTypeSuffix(out, id);
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
        return elements.isEmpty(provider, value);
    }

    @Override
    public JavaType getContentType() {
        return elements instanceof ContainerSerializer<?> c ? c.getContentType() : null;
    }

    @Override
    public JsonSerializer<?> getContentSerializer() {
        return elements instanceof ContainerSerializer<?> c ? c.getContentSerializer() : null;
    }

    @Override
    public boolean hasSingleElement(Object value) {
        return false;
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer typed) {
        if (!(elements instanceof ContainerSerializer<?> container)) return this;
        return new ContainerWriter(container.withValueTypeSerializer(typed), type, anyCollection);
    }
}
