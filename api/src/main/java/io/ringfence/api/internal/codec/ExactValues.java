package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.ringfence.api.internal.values.ValueText;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads an operator's JSON so that each value means what it says. Jackson's own settings against
 * coercions would also reject missing fields, {@code 1200.0}, and enums that are written as
 * numbers.
 */
final class ExactValues extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1;

    private final transient Supplier<ObjectMapper> writer;

    ExactValues(Supplier<ObjectMapper> writer) {
        this.writer = writer;
    }

    /** A misspelled name would otherwise leave its field blank. */
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription type, BeanDeserializerBuilder builder) {
        builder.setIgnoreUnknownProperties(false);
        return builder;
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription description, JsonDeserializer<?> found) {
        Class<?> type = description.getBeanClass();
        if (ExactScalars.reads(type) && ClassUtil.isJacksonStdImpl(found)) return new Scalar(found);
        boolean isText = found instanceof FromStringDeserializer || JdkValues.isReader(found);
        return isText ? new Text(found) : found;
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config,
            JavaType type,
            BeanDescription description,
            JsonDeserializer<?> found) {
        return found instanceof EnumReader ? new Constant(found, writer) : found;
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription description,
            JsonDeserializer<?> found) {
        boolean isOwn = type.getContentType().isPrimitive() && ClassUtil.isJacksonStdImpl(found);
        return isOwn ? new Primitives(found) : found;
    }

    /** Two texts for one integer would be one key, and one of their values would be lost. */
    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer found) {
        if (!ExactScalars.isInteger(type.getRawClass())) return found;
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context)
                    throws IOException {
                Object key = found.deserializeKey(text, context);
                if (key == null || key.toString().equals(text)) return key;
                throw refusal(context.getParser(), ExactScalars.expected(type.getRawClass()));
            }
        };
    }

    private static JsonMappingException refusal(JsonParser in, String expected) throws IOException {
        String found =
                switch (in.currentToken()) {
                    case START_OBJECT -> "an object";
                    case START_ARRAY -> "an array";
                    case VALUE_STRING, FIELD_NAME -> ValueText.of(in.getText());
                    default -> in.getTextLength() > 40 ? "this number" : in.getText();
                };
        return JsonMappingException.from(in, found + " is not " + expected);
    }

    private static final class Scalar extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        Scalar(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Scalar(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            Object value = ExactScalars.read(handledType(), in.currentToken(), in.getText());
            if (value != null) return value;
            throw refusal(in, ExactScalars.expected(handledType()));
        }

        @Override
        public Object getNullValue(DeserializationContext context) throws JsonMappingException {
            if (!handledType().isPrimitive()) return null;
            throw JsonMappingException.from(
                    context, "null is not " + ExactScalars.expected(handledType()));
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            return _delegatee.getAbsentValue(context);
        }
    }

    /** A time, a UUID, or another class that is read from a text. */
    private static final class Text extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        Text(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Text(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            Object value = null;
            JsonMappingException cause = null;
            if (in.hasToken(JsonToken.VALUE_STRING)) {
                try (TokenBuffer text = new TokenBuffer(in)) {
                    text.writeString(PostgresTimes.iso(handledType(), in.getText()));
                    value = super.deserialize(text.asParserOnFirstToken(), context);
                } catch (JsonMappingException e) {
                    cause = e;
                }
            }
            if (value != null) return value;
            JsonMappingException refusal =
                    refusal(
                            in,
                            "a valid "
                                    + handledType().getSimpleName()
                                    + PostgresTimes.example(handledType()));
            if (cause != null) refusal.addSuppressed(cause);
            throw refusal;
        }
    }

    /** Jackson reads a number, also in quotes, as the position of a constant. */
    private static final class Constant extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        private final transient Supplier<ObjectMapper> writer;

        Constant(JsonDeserializer<?> byName, Supplier<ObjectMapper> writer) {
            super(byName);
            this.writer = writer;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> byName) {
            return new Constant(byName, writer);
        }

        @Override
        public JsonDeserializer<?> createContextual(
                DeserializationContext context, BeanProperty property) throws JsonMappingException {
            Constant contextual = (Constant) super.createContextual(context, property);
            JsonFormat.Shape shape =
                    findFormatOverrides(context, property, handledType()).getShape();
            return shape.isNumeric() ? contextual._delegatee : contextual;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            if (in.isExpectedStartObjectToken()) return super.deserialize(in, context);
            String text = in.getText();
            try {
                Object constant = super.deserialize(in, context);
                boolean isName = text.chars().anyMatch(Character::isLetter);
                if (constant != null && (isName || written(constant).equals(text))) return constant;
            } catch (MismatchedInputException e) {
                JsonMappingException refusal = refusal(in, expected());
                refusal.addSuppressed(e);
                throw refusal;
            }
            throw refusal(in, expected());
        }

        private String expected() {
            return "one of "
                    + Arrays.stream(handledType().getEnumConstants()).map(this::written).toList();
        }

        private String written(Object constant) {
            var json = writer.get().valueToTree(constant);
            return (json.isObject() ? json.elements().next() : json).asText();
        }
    }

    /** Jackson's readers of such arrays convert the elements themselves. */
    private static final class Primitives extends DelegatingDeserializer {
        private static final long serialVersionUID = 1;

        Primitives(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Primitives(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            Class<?> type = handledType().getComponentType();
            if (!in.isExpectedStartArrayToken()) {
                boolean isText =
                        in.hasToken(JsonToken.VALUE_STRING)
                                && (type == byte.class || type == char.class);
                if (isText) return super.deserialize(in, context);
                throw refusal(in, "an array");
            }
            List<Object> elements = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) elements.add(context.readValue(in, type));
            Object array = Array.newInstance(type, elements.size());
            for (int i = 0; i < elements.size(); i++) Array.set(array, i, elements.get(i));
            return array;
        }
    }
}
