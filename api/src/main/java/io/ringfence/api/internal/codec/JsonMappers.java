package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Jackson's mappers, with the modules of the user. Thread-safe. */
public final class JsonMappers {
    /** Without modules. */
    public static final JsonMappers PLAIN = new JsonMappers(List.of());

    private enum Purpose {
        PLAIN,
        CHECKING,
        EXACT
    }

    private record Key(
            Purpose purpose, JsonDialect dialect, JsonForm form, MissingFields missing) {}

    private final List<Module> modules;
    private final Map<Key, JsonMapper> built = new ConcurrentHashMap<>();
    private final Map<JsonForm, AbsentValues> absent = new ConcurrentHashMap<>();

    public JsonMappers(List<Module> modules) {
        this.modules = List.copyOf(modules);
    }

    JsonMapper current(JsonForm form, MissingFields missing) {
        return reading(JsonDialect.CURRENT, form, missing);
    }

    JsonMapper reading(JsonDialect dialect, JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(new Key(Purpose.PLAIN, dialect, form, missing), this::build);
    }

    /** Reads stored data, and checks its {@link Substitutes}. */
    JsonMapper checking(JsonDialect dialect, JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(
                new Key(Purpose.CHECKING, dialect, form, missing), this::build);
    }

    /** Reads an operator's JSON. */
    JsonMapper exact(JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(
                new Key(Purpose.EXACT, JsonDialect.CURRENT, form, missing), this::build);
    }

    AbsentValues absentValues(JsonForm form) {
        return absent.computeIfAbsent(
                form, any -> new AbsentValues(current(form, MissingFields.UNSHAPED), form));
    }

    /** Adds the user's modules, and the settings that every mapper has. */
    public JsonMapper complete(JsonMapper.Builder builder) {
        // Modules that are added later take precedence.
        return builder.addModules(modules)
                .visibility(PropertyAccessor.GETTER, Visibility.NONE)
                .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                .visibility(PropertyAccessor.FIELD, Visibility.ANY)
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .disable(MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();
    }

    private JsonMapper build(Key key) {
        KotlinFields kotlin = new KotlinFields(this, key.form(), key.missing());
        JsonMapper mapper = new JsonMapper(unlimited());
        mapper.setSerializerProvider(new DeclaredContents());
        mapper.getSerializerProvider().setNullKeySerializer(new NullKeys.Writer());
        if (key.purpose() == Purpose.EXACT) {
            // A modifier that is added earlier runs later, and so sees the readers of this package.
            mapper.registerModule(
                    new SimpleModule("ringfence-exact-values")
                            .setDeserializerModifier(
                                    new ExactValues(() -> current(key.form(), key.missing()))));
        }
        if (key.purpose() == Purpose.CHECKING) {
            mapper.registerModule(Substitutes.module(this, key.form()));
        }
        return complete(
                new JsonMapper.Builder(mapper)
                        .annotationIntrospector(new CurrentAnnotations(kotlin))
                        .addModule(new JdkValues())
                        .addModule(new ValueModule(kotlin, key.dialect())));
    }

    /** Reads whatever it writes: the size of a command is limited before it gets here. */
    private static JsonFactory unlimited() {
        return JsonFactory.builder()
                .streamReadConstraints(
                        StreamReadConstraints.builder()
                                .maxNameLength(Integer.MAX_VALUE)
                                .maxStringLength(Integer.MAX_VALUE)
                                .maxNumberLength(Integer.MAX_VALUE)
                                .build())
                // Names include map keys, which clients choose, so they must not be cached.
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
                // Double.toString gives other digits from JDK 19 on.
                .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
                .build();
    }

    /** A context in which to find or call a reader, while nothing is being read. */
    static DeserializationContext contextOf(ObjectMapper mapper) {
        return ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
    }

    boolean hasNoModules() {
        return modules.isEmpty();
    }

    /** Modules are compared by class name, because each node and call has its own instances. */
    List<String> moduleNames() {
        return modules.stream().map(module -> module.getClass().getName()).toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonMappers that && moduleNames().equals(that.moduleNames());
    }

    @Override
    public int hashCode() {
        return moduleNames().hashCode();
    }

    @Override
    public String toString() {
        return "JSON with the modules " + moduleNames();
    }
}
