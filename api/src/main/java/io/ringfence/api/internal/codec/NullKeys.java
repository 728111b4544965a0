package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualKeyDeserializer;
import com.fasterxml.jackson.databind.deser.ResolvableDeserializer;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Encodes a null map key, which a state gets when a client omits a field, as NUL followed by {@code
 * null}. A string key of that form, with one or more NULs, is escaped by one more NUL.
 */
final class NullKeys {
    private static final String NAME = "\0null";
    private static final Pattern RESERVED = Pattern.compile("\0++null");

    private NullKeys() {}

    static boolean isReserved(String name) {
        return name.endsWith(NAME) && RESERVED.matcher(name).matches();
    }

    /** Writes null keys and string keys. */
    static final class Writer extends JsonSerializer<Object> {
        @Override
        public void serialize(Object key, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            String text = (String) key;
            if (text == null) out.writeFieldName(NAME);
            else out.writeFieldName(isReserved(text) ? "\0" + text : text);
        }
    }

    static final class Reader extends KeyDeserializer implements ContextualKeyDeserializer {
        private final KeyDeserializer keys;

        Reader(KeyDeserializer keys) {
            this.keys = keys;
        }

        /** The reader of all other keys. */
        KeyDeserializer keys() {
            return keys;
        }

        @Override
        public KeyDeserializer createContextual(
                DeserializationContext context, BeanProperty property) throws JsonMappingException {
            if (keys instanceof ResolvableDeserializer resolvable) resolvable.resolve(context);
            return keys instanceof ContextualKeyDeserializer contextual
                    ? new Reader(contextual.createContextual(context, property))
                    : this;
        }

        @Override
        public Object deserializeKey(String name, DeserializationContext context)
                throws IOException {
            if (!isReserved(name)) return keys.deserializeKey(name, context);
            return name.equals(NAME) ? null : keys.deserializeKey(name.substring(1), context);
        }
    }
}
