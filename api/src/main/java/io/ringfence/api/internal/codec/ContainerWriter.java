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
import java.lang.reflect.Member;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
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

    /** Null for the root, and until the writer is made for a field. */
    private final BeanProperty property;

    /** Whether a collection of kotlinx is declared, and is therefore read back as one. */
    private final boolean ofKotlin;

    /** See {@link Span.Place}. Null if the reader of such a container takes no {@link Draft}. */
    private final Object declared;

    /** Created on first use, when the mapper is known. */
    private volatile TypedWriter keyWriter;

    @SuppressWarnings("unchecked") // it gets only containers of the kind that it was made for
    ContainerWriter(JsonSerializer<?> elements, JavaType type, BeanProperty property) {
        super(Object.class);
        this.elements = (JsonSerializer<Object>) elements;
        this.type = type;
        this.ofKotlin = KotlinCollections.isDeclared(type.getRawClass());
        this.property = property;
        this.anyCollection =
                property != null && ContainerKind.admitsAnyCollection(property.getType());
        boolean ofEnums =
                type.isTypeOrSubTypeOf(EnumMap.class) || type.isTypeOrSubTypeOf(EnumSet.class);
        Member field =
                property == null || property.getMember() == null
                        ? null
                        : property.getMember().getMember();
        this.declared =
                ofEnums ? null : Arrays.asList(field, type.getKeyType(), type.getContentType());
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
            throws JsonMappingException {
        return new ContainerWriter(
                provider.handleSecondaryContextualization(elements, property), type, property);
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        Shell shell = declared == null ? null : CallAttribute.of(provider, Shell.class);
        Draft draft =
                shell == null ? null : shell.open(place(value, out), value, order(value, out));
        Object inOrder = draft == null ? order(value, out).of(value) : draft.changes();
        Observer observer = CallAttribute.of(provider, Observer.class);
        Runnable written = observer == null ? null : observer.writing(value, inOrder, out);
        ContainerKind kind =
                ofKotlin && KotlinCollections.isHashed(value)
                        ? ContainerKind.HASHED
                        : ContainerKind.of(value, anyCollection);
        boolean named = kind != ContainerKind.PLAIN;
        if (named && value instanceof Map) {
            out.writeStartArray();
            out.writeString(kind.label());
        } else if (named) {
            out.writeStartObject();
            out.writeFieldName(kind.label());
        }
        if (draft != null) draft.begin = shell.position(out);
        elements.serialize(inOrder, out, provider);
        if (draft != null) draft.end = shell.position(out);
        if (named && value instanceof Map) out.writeEndArray();
        else if (named) out.writeEndObject();
        if (draft != null) shell.close(out);
        if (written != null) written.run();
    }

    private Span.Place place(Object container, JsonGenerator out) {
        return new Span.Place(
                declared, out.getOutputContext().getNestingDepth(), container instanceof Map);
    }

    private CanonicalOrder order(Object container, JsonGenerator out) {
        return new CanonicalOrder(
                ofKotlin && KotlinCollections.keepsOrder(container), () -> keyWriter(out));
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
        entries.serializeWithoutTypeInfo((Map<?, ?>) order(value, out).of(value), out, provider);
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
        return new ContainerWriter(container.withValueTypeSerializer(typed), type, property);
    }
}
