package io.ringfence.internal.legacy;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** The collections of PCollections that the first data format reads in commands. */
final class FirstCollections extends SimpleModule {
    FirstCollections() {
        super("ringfence-persistent-collections");
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addDeserializers(new Readers());
    }

    private static final class Readers extends Deserializers.Base {
        @Override
        public JsonDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription description,
                KeyDeserializer keys,
                TypeDeserializer typed,
                JsonDeserializer<?> values) {
            if (!type.getRawClass().isAssignableFrom(HashTreePMap.empty().getClass())) return null;
            if (!PMap.class.isAssignableFrom(type.getRawClass())) return null;
            JavaType plain =
                    config.getTypeFactory()
                            .constructMapType(
                                    LinkedHashMap.class, type.getKeyType(), type.getContentType());
            return new StdDelegatingDeserializer<>(
                    new From<Map<Object, Object>, Object>(plain, type, HashTreePMap::from));
        }

        @Override
        public JsonDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer typed,
                JsonDeserializer<?> elements) {
            if (!type.getRawClass().equals(PVector.class)) return null;
            JavaType plain =
                    config.getTypeFactory()
                            .constructCollectionType(ArrayList.class, type.getContentType());
            return new StdDelegatingDeserializer<>(
                    new From<List<Object>, Object>(plain, type, TreePVector::from));
        }
    }

    private record From<I, O>(JavaType read, JavaType made, Function<I, O> from)
            implements Converter<I, O> {
        @Override
        public O convert(I value) {
            return from.apply(value);
        }

        @Override
        public JavaType getInputType(TypeFactory types) {
            return read;
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return made;
        }
    }
}
