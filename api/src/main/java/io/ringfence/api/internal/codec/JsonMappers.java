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

/** Jackson's mappers for each data format, with the modules of the user. Thread-safe. */
public final class JsonMappers {
    /** Without modules. */
    public static final JsonMappers PLAIN = new JsonMappers(List.of());

    private enum Purpose {
        FIRST,
        READING_FIRST,
        CURRENT,
        EXACT
    }

    private record Key(Purpose purpose, JsonForm form, MissingFields missing, boolean checking) {
        Key(Purpose purpose, JsonForm form, MissingFields missing) {
            this(purpose, form, missing, false);
        }
    }

    private final List<Module> modules;
    private final Map<Key, JsonMapper> built = new ConcurrentHashMap<>();
    private final Map<JsonForm, AbsentValues> absent = new ConcurrentHashMap<>();

    public JsonMappers(List<Module> modules) {
        this.modules = List.copyOf(modules);
    }

    /** Writes and reads exactly like the builds that support only the first data format. */
    JsonMapper first(JsonForm form) {
        return built.computeIfAbsent(
                new Key(Purpose.FIRST, form, MissingFields.UNSHAPED), this::build);
    }

    /** Reads everything that the first data format wrote, even what those builds cannot read. */
    JsonMapper readingFirst(JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(new Key(Purpose.READING_FIRST, form, missing), this::build);
    }

    JsonMapper current(JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(new Key(Purpose.CURRENT, form, missing), this::build);
    }

    /** Reads stored data, and checks its {@link Substitutes}. */
    JsonMapper checking(boolean first, JsonForm form, MissingFields missing) {
        Purpose purpose = first ? Purpose.READING_FIRST : Purpose.CURRENT;
        return built.computeIfAbsent(new Key(purpose, form, missing, true), this::build);
    }

    /** Reads an operator's JSON. */
    JsonMapper exact(JsonForm form, MissingFields missing) {
        return built.computeIfAbsent(new Key(Purpose.EXACT, form, missing), this::build);
    }

    AbsentValues absentValues(JsonForm form) {
        return absent.computeIfAbsent(
                form, any -> new AbsentValues(current(form, MissingFields.UNSHAPED), form));
    }

    private JsonMapper build(Key key) {
        JsonMapper.Builder builder = key.purpose() == Purpose.FIRST ? first(key) : current(key);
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

    private static JsonMapper.Builder first(Key key) {
        return JsonMapper.builder()
                .annotationIntrospector(new FirstAnnotations(key.form()))
                .addModule(new FirstCollections())
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    }

    private JsonMapper.Builder current(Key key) {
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
        if (key.checking()) {
            mapper.registerModule(Substitutes.module(this, key.form()));
        }
        return new JsonMapper.Builder(mapper)
                .annotationIntrospector(new CurrentAnnotations())
                .addModule(new JdkValues())
                .addModule(new ValueModule(kotlin, key.purpose() == Purpose.READING_FIRST));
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
