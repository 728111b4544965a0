package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.type.TypeModifier;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Writes an {@code Optional} as its content, and an empty one as null or a missing field. */
final class Optionals {
    private static final List<Object> EMPTY =
            List.of(
                    Optional.empty(),
                    OptionalInt.empty(),
                    OptionalLong.empty(),
                    OptionalDouble.empty());

    private Optionals() {}

    /** The empty value of a kind of optional; null for any other type. */
    static Object emptyOf(Class<?> type) {
        for (Object empty : EMPTY) {
            if (empty.getClass() == type) return empty;
        }
        return null;
    }

    static void addTo(Module.SetupContext context) {
        context.addTypeModifier(new AsReference());
        context.addSerializers(
                new Serializers.Base() {
                    @Override
                    public JsonSerializer<?> findReferenceSerializer(
                            SerializationConfig config,
                            ReferenceType type,
                            BeanDescription description,
                            TypeSerializer typed,
                            JsonSerializer<Object> content) {
                        if (emptyOf(type.getRawClass()) == null) return null;
                        return new Writer(type, typed, content);
                    }
                });
        context.addDeserializers(
                new Deserializers.Base() {
                    @Override
                    public JsonDeserializer<?> findReferenceDeserializer(
                            ReferenceType type,
                            DeserializationConfig config,
                            BeanDescription description,
                            TypeDeserializer typed,
                            JsonDeserializer<?> content) {
                        if (emptyOf(type.getRawClass()) == null) return null;
                        return new Reader(type, typed, content);
                    }
                });
    }

    private static Object contentOf(Object optional) {
        if (optional instanceof OptionalInt o) return o.isPresent() ? o.getAsInt() : null;
        if (optional instanceof OptionalLong o) return o.isPresent() ? o.getAsLong() : null;
        if (optional instanceof OptionalDouble o) return o.isPresent() ? o.getAsDouble() : null;
        return ((Optional<?>) optional).orElse(null);
    }

    private static final class AsReference extends TypeModifier {
        private static final Map<Class<?>, Class<?>> NUMBERS =
                Map.of(
                        OptionalInt.class, Integer.class,
                        OptionalLong.class, Long.class,
                        OptionalDouble.class, Double.class);

        @Override
        public JavaType modifyType(
                JavaType type, Type jdkType, TypeBindings bindings, TypeFactory types) {
            if (type.isReferenceType() || emptyOf(type.getRawClass()) == null) return type;
            Class<?> number = NUMBERS.get(type.getRawClass());
            return ReferenceType.upgradeFrom(
                    type,
                    number == null ? type.containedTypeOrUnknown(0) : types.constructType(number));
        }
    }

    private static final class Writer extends ReferenceTypeSerializer<Object> {
        Writer(ReferenceType type, TypeSerializer typed, JsonSerializer<Object> content) {
            super(type, false, typed, content);
        }

        private Writer(
                Writer base,
                BeanProperty property,
                TypeSerializer typed,
                JsonSerializer<?> content,
                NameTransformer names) {
            super(base, property, typed, content, names, null, false);
        }

        @Override
        protected ReferenceTypeSerializer<Object> withResolved(
                BeanProperty property,
                TypeSerializer typed,
                JsonSerializer<?> content,
                NameTransformer names) {
            return new Writer(this, property, typed, content, names);
        }

        /** No content is left out: it would be read back as an empty optional. */
        @Override
        public ReferenceTypeSerializer<Object> withContentInclusion(Object value, boolean nulls) {
            return this;
        }

        @Override
        protected boolean _isValuePresent(Object optional) {
            return contentOf(optional) != null;
        }

        @Override
        protected Object _getReferenced(Object optional) {
            return contentOf(optional);
        }

        @Override
        protected Object _getReferencedIfPresent(Object optional) {
            return contentOf(optional);
        }
    }

    private static final class Reader extends ReferenceTypeDeserializer<Object> {
        Reader(JavaType type, TypeDeserializer typed, JsonDeserializer<?> content) {
            super(type, null, typed, content);
        }

        @Override
        protected ReferenceTypeDeserializer<Object> withResolved(
                TypeDeserializer typed, JsonDeserializer<?> content) {
            return new Reader(_fullType, typed, content);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return emptyOf(_fullType.getRawClass());
        }

        @Override
        public Object referenceValue(Object content) {
            if (_fullType.hasRawClass(Optional.class)) return Optional.ofNullable(content);
            if (content instanceof Integer number) return OptionalInt.of(number);
            if (content instanceof Long number) return OptionalLong.of(number);
            if (content instanceof Double number) return OptionalDouble.of(number);
            return emptyOf(_fullType.getRawClass());
        }

        @Override
        public Object updateReference(Object optional, Object content) {
            return referenceValue(content);
        }

        @Override
        public Object getReferenced(Object optional) {
            return contentOf(optional);
        }
    }
}
