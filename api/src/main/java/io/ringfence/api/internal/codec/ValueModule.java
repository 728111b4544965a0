package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.AsArraySerializerBase;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.util.List;

/** Installs the writers and readers of this package in Jackson. */
final class ValueModule extends SimpleModule {
    private final JsonForm form;
    private final KotlinFields kotlin;
    private final JsonDialect dialect;

    ValueModule(KotlinFields kotlin, JsonDialect dialect) {
        super("ringfence-values");
        this.form = kotlin.form();
        this.kotlin = kotlin;
        this.dialect = dialect;
        dialect.mapTypes(this);
        addKeySerializer(String.class, new NullKeys.Writer());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addBeanSerializerModifier(new Writers());
        context.addBeanDeserializerModifier(new Readers());
        context.addDeserializers(new PersistentReaders());
        context.addValueInstantiators((config, type, found) -> Instances.of(type, found, form));
        context.addKeySerializers(
                new Serializers.Base() {
                    @Override
                    public JsonSerializer<?> findSerializer(
                            SerializationConfig config, JavaType type, BeanDescription about) {
                        return ValueKeys.applies(type, about) ? new ValueKeys.Writer(type) : null;
                    }
                });
        context.addKeyDeserializers(
                (type, config, about) ->
                        ValueKeys.applies(type, config.introspect(type))
                                ? ValueKeys.reader(config, type, dialect)
                                : null);
    }

    private final class Writers extends BeanSerializerModifier {
        @Override
        public List<BeanPropertyWriter> changeProperties(
                SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> fields) {
            return OmittedFields.of(config, type, fields, kotlin);
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription description,
                JsonSerializer<?> found) {
            return found instanceof MapSerializer ? new ContainerWriter(found, type, null) : found;
        }

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription description,
                JsonSerializer<?> found) {
            boolean standard =
                    found instanceof AsArraySerializerBase
                            || found instanceof StaticListSerializerBase;
            return standard ? new ContainerWriter(found, type, null) : found;
        }
    }

    private final class Readers extends BeanDeserializerModifier {
        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config,
                BeanDescription type,
                BeanDeserializerBuilder builder) {
            KotlinInstances.install(config, type, builder, kotlin);
            InitialValues.install(builder, kotlin);
            return builder;
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config,
                MapType type,
                BeanDescription description,
                JsonDeserializer<?> found) {
            return new ContainerReader(found, form, type.getRawClass());
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config,
                CollectionType type,
                BeanDescription description,
                JsonDeserializer<?> found) {
            return new ContainerReader(found, form, type.getRawClass());
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer found) {
            return dialect.keys(found);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config,
                JavaType type,
                BeanDescription description,
                JsonDeserializer<?> found) {
            boolean byName = found instanceof EnumDeserializer || type.getRawClass().isSealed();
            return byName ? new EnumReader(found) : found;
        }
    }

    /** Jackson's readers of elements for PCollections; {@link ContainerReader} adds the rest. */
    private static final class PersistentReaders extends Deserializers.Base {
        @Override
        public JsonDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription description,
                KeyDeserializer keys,
                TypeDeserializer typed,
                JsonDeserializer<?> values) {
            if (ContainerKind.persistentEmpty(type.getRawClass()) == null) return null;
            return new MapDeserializer(
                    type, new ValueInstantiator.Base(type), keys, ofObjects(values), typed);
        }

        @Override
        public JsonDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer typed,
                JsonDeserializer<?> elements) {
            if (ContainerKind.persistentEmpty(type.getRawClass()) == null) return null;
            return new CollectionDeserializer(
                    type, ofObjects(elements), typed, new ValueInstantiator.Base(type));
        }

        @SuppressWarnings("unchecked") // as Jackson's own factory does
        private static JsonDeserializer<Object> ofObjects(JsonDeserializer<?> reader) {
            return (JsonDeserializer<Object>) reader;
        }
    }
}
