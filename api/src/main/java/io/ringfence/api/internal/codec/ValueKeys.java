package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializers;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import io.ringfence.api.internal.values.Fields;
import java.io.IOException;

/**
 * Records and other values as the keys of maps. A key is a plain text if its class can be created
 * from that text again, as {@code record GuestId(String name)} can. Any other key is its JSON.
 */
final class ValueKeys {
    private ValueKeys() {}

    /** False for the types that Jackson itself, or an annotation, turns into keys. */
    static boolean applies(JavaType type, BeanDescription description) {
        if (type.isCollectionLikeType() || type.isMapLikeType() || type.isReferenceType()) {
            return true;
        }
        if (type.isEnumType() || type.isPrimitive() || type.isArrayType()) return false;
        if (type.getRawClass().getName().startsWith("java.")) return false;
        JsonDeserialize annotation = description.getClassAnnotations().get(JsonDeserialize.class);
        return (annotation == null || annotation.keyUsing() == KeyDeserializer.None.class)
                && description.findJsonKeyAccessor() == null
                && description.findJsonValueAccessor() == null;
    }

    private static boolean looksLikeJson(String text) {
        return text.startsWith("{") || text.startsWith("[");
    }

    /** Null if the class has no constructor or factory method that takes a text. */
    private static KeyDeserializer fromText(DeserializationConfig config, JavaType type)
            throws JsonMappingException {
        if (type.isContainerType() || type.isReferenceType()) return null;
        return StdKeyDeserializers.findStringBasedKeyDeserializer(config, type);
    }

    static final class Writer extends JsonSerializer<Object> {
        private record Tools(TypedWriter json, KeyDeserializer fromText) {}

        private final JavaType type;

        /** Created for the first key, when the mapper is known. */
        private volatile Tools tools;

        Writer(JavaType type) {
            this.type = type;
        }

        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            ObjectMapper mapper = (ObjectMapper) out.getCodec();
            if (tools == null) {
                KeyDeserializer fromText = fromText(mapper.getDeserializationConfig(), type);
                tools = new Tools(new TypedWriter(mapper, type), fromText);
            }
            String plain = tools.fromText() == null ? null : plain(key, mapper);
            out.writeFieldName(plain == null ? tools.json().text(key) : plain);
        }

        private String plain(Object key, ObjectMapper mapper) throws IOException {
            Fields fields = Fields.of(key.getClass());
            if (fields.accessible()
                    && fields.stored().size() == 1
                    && Fields.get(fields.stored().get(0), key) instanceof String only
                    && isReadBack(only, key, mapper)) {
                return only;
            }
            String text = key.toString();
            return isReadBack(text, key, mapper) ? text : null;
        }

        private boolean isReadBack(String text, Object key, ObjectMapper mapper)
                throws IOException {
            if (looksLikeJson(text) || NullKeys.isReserved(text)) return false;
            try {
                return key.equals(
                        tools.fromText().deserializeKey(text, JsonMappers.contextOf(mapper)));
            } catch (InvalidFormatException e) {
                // The constructor rejects the text, so the key is written as JSON.
                return false;
            }
        }
    }

    static KeyDeserializer reader(DeserializationConfig config, JavaType type, JsonDialect dialect)
            throws JsonMappingException {
        KeyDeserializer fromText = fromText(config, type);
        return dialect.valueKeys(type, new Reader(type, fromText), fromText);
    }

    static final class Reader extends KeyDeserializer {
        private final JavaType type;
        private final KeyDeserializer fromText;

        private Reader(JavaType type, KeyDeserializer fromText) {
            this.type = type;
            this.fromText = fromText;
        }

        boolean readsText() {
            return fromText != null;
        }

        @Override
        public Object deserializeKey(String text, DeserializationContext context)
                throws IOException {
            if (fromText != null && !looksLikeJson(text)) {
                return fromText.deserializeKey(text, context);
            }
            try (JsonParser in = context.getParser().getCodec().getFactory().createParser(text)) {
                in.setCodec(context.getParser().getCodec());
                return in.getCodec().readValue(in, type);
            }
        }
    }
}
