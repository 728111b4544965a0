package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.ReadBackFailure;
import io.ringfence.api.internal.values.ValueText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.Type;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Writes the values of a type as JSON, and reads them. Thread-safe. */
public final class JsonType<T> {
    /** What Java's lenient decoder gives for bytes that are not UTF-8. */
    static final char REPLACEMENT = '\uFFFD';

    private static final int PATH_STEPS_MAX = 8;

    /** Replicas compare the digests of snapshots only if their {@link #shape} is equal. */
    private static final String HASH_PREFIX = "format 1";

    private static final Set<Class<?>> EXACT =
            Set.of(Long.class, Integer.class, Boolean.class, String.class);

    private final JsonMappers mappers;
    private final JsonForm form;
    private final JavaType declared;
    private final JsonDialect dialect;

    /** Asked at each call, because a replica learns its group's defaults from the log. */
    private final Supplier<MissingFields> missing;

    /** Gives null unless these are the commands or events of a group, and are or were a record. */
    private final Supplier<OriginalRecord> original;

    private record Cached<V>(MissingFields of, V value) {}

    // Created on first use; two threads may each create one.
    private volatile Cached<TypedWriter> writer;
    private volatile Cached<ObjectReader> reader;
    private volatile Cached<ObjectReader> storedReader;
    private volatile Cached<ObjectReader> exactReader;
    private volatile Cached<JsonType<T>> used;
    private volatile Boolean ofKotlin;
    private volatile Substitutes.Check check;
    private volatile FlatRecords flat;

    private JsonType(
            JsonMappers mappers,
            JsonForm form,
            JavaType declared,
            JsonDialect dialect,
            Supplier<MissingFields> missing,
            Supplier<OriginalRecord> original) {
        this.missing = missing;
        this.original = original;
        this.mappers = mappers;
        this.form = form;
        this.declared = declared;
        this.dialect = dialect;
    }

    public static <T> JsonType<T> of(JsonMappers mappers, JsonForm form, Type type) {
        JacksonVersion.check();
        return new JsonType<>(
                mappers,
                form,
                TypeFactory.defaultInstance().constructType(type),
                JsonDialect.CURRENT,
                () -> MissingFields.UNSHAPED,
                () -> null);
    }

    /** Another type with the same modules and form. */
    <U> JsonType<U> other(Type type) {
        return of(mappers, form, type);
    }

    /** This type in the form that leaves out no field. */
    public JsonType<T> whole() {
        return of(mappers, JsonForm.WHOLE, declared);
    }

    /** This type in the form that leaves out only those fields, for writing. */
    JsonType<T> wholeWithout(Set<OmittedFields.Name> fields) {
        MissingFields hidden = MissingFields.hiding(fields);
        return new JsonType<>(
                mappers, JsonForm.WHOLE, declared, JsonDialect.CURRENT, () -> hidden, () -> null);
    }

    /** This type for reading another dialect. */
    public JsonType<T> in(JsonDialect wanted) {
        return wanted.equals(dialect)
                ? this
                : new JsonType<>(mappers, form, declared, wanted, missing, original);
    }

    /** This type with the defaults that a group has stored. */
    public JsonType<T> with(Supplier<MissingFields> stored) {
        boolean affected = hasKotlin() || ShapeWalk.hasInitialValues(in(JsonDialect.CURRENT));
        return affected ? new JsonType<>(mappers, form, declared, dialect, stored, original) : this;
    }

    /** Like {@link #with(Supplier)}, for the commands or events at that member of the shape. */
    public JsonType<T> with(Supplier<MissingFields> stored, String owner, String member) {
        String place = owner + "." + member;
        return new JsonType<>(
                mappers,
                form,
                declared,
                dialect,
                with(stored).missing,
                () -> stored.get().originals().get(place));
    }

    /** Whether the JSON may leave out a field that is not blank. */
    boolean omitsDefaults() {
        return hasKotlin() || !missing.get().omitted().isEmpty();
    }

    /** Whether the group has stored initial values that differ from those of this release. */
    boolean hasStoredInitialValues() {
        return !missing.get().initial().isEmpty();
    }

    /** Whether stored JSON may lack fields whose defaults only the group knows (ADR 0073). */
    public boolean needsGroup() {
        return omitsDefaults() || hasStoredInitialValues();
    }

    AbsentValues absentValues() {
        return mappers.absentValues(form);
    }

    /** This type for reading what {@link #whole} has written, also in an earlier release. */
    public JsonType<T> exported() {
        return as(MissingFields.Use.EXPORT);
    }

    /** This type for commands, whole replies or exports. */
    JsonType<T> as(MissingFields.Use use) {
        if (!omitsDefaults()) return this;
        MissingFields now = missing.get();
        Cached<JsonType<T>> known = used;
        if (isFor(known, now) && known.value().missing.get().use() == use) return known.value();
        MissingFields wanted = now.in(use);
        JsonType<T> type = new JsonType<>(mappers, form, declared, dialect, () -> wanted, original);
        used = new Cached<>(now, type);
        return type;
    }

    @SuppressWarnings("ReferenceEquality") // each call passes here, and the instance rarely changes
    private static boolean isFor(Cached<?> cached, MissingFields now) {
        return cached != null && cached.of() == now;
    }

    /** Whether a value can contain a Kotlin class. */
    boolean hasKotlin() {
        if (ofKotlin == null) {
            ofKotlin = !ShapeWalk.kotlinFieldsOf(in(JsonDialect.CURRENT)).isEmpty();
        }
        return ofKotlin;
    }

    public JsonMappers mappers() {
        return mappers;
    }

    public JavaType declared() {
        return declared;
    }

    public JsonForm form() {
        return form;
    }

    /**
     * Whether no Jackson module can define the JSON of a class, so that it is that of its fields.
     */
    public boolean isOfFields() {
        return mappers.hasNoModules();
    }

    JsonMapper mapper() {
        return mappers.current(form, missing.get());
    }

    /** The type as the mapper sees it: its modules may describe a type differently. */
    JavaType type() {
        return rebuilt(declared, mapper().getTypeFactory());
    }

    private static JavaType rebuilt(JavaType type, TypeFactory types) {
        if (type.isArrayType()) {
            return types.constructArrayType(rebuilt(type.getContentType(), types));
        }
        if (!type.hasGenericTypes()) return types.constructType(type.getRawClass());
        List<JavaType> parameters = type.getBindings().getTypeParameters();
        return types.constructParametricType(
                type.getRawClass(),
                parameters.stream().map(each -> rebuilt(each, types)).toArray(JavaType[]::new));
    }

    private TypedWriter writer() {
        MissingFields now = missing.get();
        Cached<TypedWriter> known = writer;
        if (isFor(known, now)) return known.value();
        TypedWriter created = new TypedWriter(mapper(), type());
        writer = new Cached<>(now, created);
        return created;
    }

    private FlatRecords flat() {
        if (flat == null) {
            flat =
                    !dialect.equals(JsonDialect.CURRENT) || !isOfFields() || form == JsonForm.WHOLE
                            ? FlatRecords.NONE
                            : FlatRecords.of(declared.getRawClass(), mapper());
        }
        return flat;
    }

    ObjectReader reader() {
        MissingFields now = missing.get();
        Cached<ObjectReader> known = reader;
        if (isFor(known, now)) return known.value();
        JsonMapper mapper = mappers.reading(dialect, form, now);
        ObjectReader created = mapper.readerFor(rebuilt(declared, mapper.getTypeFactory()));
        reader = new Cached<>(now, created);
        return created;
    }

    /** Like {@link #reader}, and checks the {@link Substitutes} of constructors. */
    ObjectReader storedReader() {
        if (check() == Substitutes.Check.NONE) return reader();
        MissingFields now = missing.get();
        Cached<ObjectReader> known = storedReader;
        if (isFor(known, now)) return known.value();
        JsonMapper mapper = mappers.checking(dialect, form, now);
        ObjectReader created = mapper.readerFor(rebuilt(declared, mapper.getTypeFactory()));
        storedReader = new Cached<>(now, created);
        return created;
    }

    /**
     * @throws IllegalArgumentException if the value cannot be written as JSON
     */
    byte[] write(T value) {
        OriginalRecord record = original.get();
        return record == null ? writeDeclared(value) : record.stored(writeDeclared(value));
    }

    /** Stored JSON in the form of the declared type, which may have been a record. */
    public byte[] asDeclared(byte[] json) {
        OriginalRecord record = original.get();
        return record == null ? json : record.declared(json);
    }

    private byte[] writeDeclared(T value) {
        byte[] direct = missing.get().omitted().isEmpty() ? flat().write(value) : null;
        if (direct != null) return direct;

        try {
            return writer().bytes(value);
        } catch (JsonProcessingException e) {
            throw failure(e);
        }
    }

    /** As a release would write the value that lacks those fields. */
    byte[] writeWithout(T value, Set<OmittedFields.Name> fields) {
        try {
            return writer().bytes(value, fields);
        } catch (JsonProcessingException e) {
            throw failure(e);
        }
    }

    /** As a stream. The observer may be null. */
    void write(T value, OutputStream out, ContainerWriter.Observer observer) {
        try {
            writer().write(value, out, observer);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void write(T value, Shell shell) {
        try {
            writer().write(value, shell);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Reads back what has been written to the shell. */
    T read(Shell shell) {
        try (CallAttribute<ContainerReader.Observer> attribute = new CallAttribute<>(shell)) {
            return read(
                    reader().withAttribute(ContainerReader.Observer.class, attribute),
                    shell.toByteArray());
        }
    }

    /** Writes a value, and throws {@link ReadBackFailure} unless it is read back the same. */
    byte[] writeChecked(T value) {
        return checked(value, write(value));
    }

    /** Like {@link #writeChecked}, but leaves out blank fields that a builder reads differently. */
    public byte[] writeCheckedDespiteBuilders(T value) {
        byte[] direct = flat().write(value);
        return checked(
                value,
                direct == null
                        ? writeWithout(value, Set.of(OmittedFields.DESPITE_BUILDERS))
                        : direct);
    }

    private byte[] checked(T value, byte[] bytes) {
        if (value != null && isExact(value.getClass())) return bytes;
        T read;
        try {
            read = read(bytes);
        } catch (IllegalArgumentException e) {
            throw new ReadBackFailure("its JSON cannot be read back: " + e.getMessage(), e);
        }
        Difference.require(value, read);
        return bytes;
    }

    /**
     * @throws IllegalArgumentException if the bytes are not a valid value of this type
     */
    public T read(byte[] bytes) {
        return read(asDeclared(bytes), null);
    }

    /**
     * Like {@link #read(byte[])} for stored data, which may lack a field. Also fails if a
     * constructor substitutes another value for it each time.
     */
    T readStored(byte[] bytes) {
        if (check() == Substitutes.Check.NONE) return read(bytes);
        byte[] json = asDeclared(bytes);
        T direct = readFlat(json, true);
        if (direct != null) return direct;
        T value = read(storedReader(), json);
        if (check() != Substitutes.Check.SECOND_READ) return value;
        Optional<String> why = Substitutes.whyVarying(value, read(storedReader(), json));
        if (why.isPresent()) throw new IllegalArgumentException(why.get());
        return value;
    }

    private Substitutes.Check check() {
        if (check == null) check = ShapeWalk.checkOf(in(JsonDialect.CURRENT));
        return check;
    }

    /** Like {@link #read(byte[])} for an operator's JSON, in which no value is coerced. */
    public T readExactly(String json) {
        MissingFields now = missing.get();
        Cached<ObjectReader> known = exactReader;
        if (!isFor(known, now)) {
            JsonMapper mapper = mappers.exact(form, now);
            known = new Cached<>(now, mapper.readerFor(rebuilt(declared, mapper.getTypeFactory())));
            exactReader = known;
        }
        ObjectReader by = known.value();
        return parsed(
                () -> {
                    try {
                        return RawSurrogates.isNeededFor(json)
                                ? by.readValue(new RawSurrogates(new StringReader(json)))
                                : by.readValue(json);
                    } catch (JsonProcessingException e) {
                        throw new IllegalArgumentException(Mismatches.describe(e) + path(e), e);
                    }
                });
    }

    /** Like {@link #read(byte[])}, but skips the fields that only a later release knows. */
    T readKnownFields(byte[] bytes) {
        return read(bytes, DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    /** The feature to turn off may be null. */
    private T read(byte[] bytes, DeserializationFeature off) {
        T direct = readFlat(bytes, false);
        if (direct != null) return direct;
        return read(off == null ? reader() : reader().without(off), bytes);
    }

    @SuppressWarnings("unchecked") // a record of the declared type
    private T readFlat(byte[] bytes, boolean checking) {
        return hasStoredInitialValues() ? null : (T) flat().read(bytes, checking);
    }

    private T read(ObjectReader by, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0 || RawSurrogates.isNeededFor(text)) {
            return read(by, new ByteArrayInputStream(bytes));
        }
        return parsed(() -> by.readValue(text));
    }

    T read(ObjectReader by, InputStream bytes) {
        Reader text = new InputStreamReader(bytes, StandardCharsets.UTF_8.newDecoder());
        return parsed(() -> by.readValue(new RawSurrogates(text)));
    }

    /** Whether all values of that class are known to come back as this type. */
    private boolean isExact(Class<?> type) {
        return declared.hasRawClass(type) && EXACT.contains(type) && mappers.hasNoModules();
    }

    private interface Parsing<T> {
        T run() throws IOException;
    }

    private T parsed(Parsing<T> parsing) {
        try {
            T value = parsing.run();
            if (value != null) return value;
            throw new IllegalArgumentException("null is no value");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static IllegalArgumentException failure(IOException e) {
        if (e instanceof CharacterCodingException) {
            return new IllegalArgumentException("the JSON is not valid UTF-8", e);
        }
        if (!(e instanceof JsonProcessingException json)) {
            return new IllegalArgumentException(e.getMessage(), e);
        }

        return new IllegalArgumentException(json.getOriginalMessage() + path(json), e);
    }

    static String path(JsonProcessingException e) {
        if (!(e instanceof JsonMappingException mapping) || mapping.getPath().isEmpty()) return "";
        return mapping.getPath().stream()
                .limit(PATH_STEPS_MAX)
                .map(step -> step.getFieldName() == null ? step.getIndex() : step.getFieldName())
                .map(ValueText::of)
                .collect(Collectors.joining(" → ", " (at ", ")"));
    }

    /**
     * A hash of the names and types of all fields that values can have. If it differs between two
     * releases, equal values may have different JSON.
     */
    int shape() {
        return new TypeHash(mapper().getSerializationConfig(), HASH_PREFIX + mappers.moduleNames())
                .of(type());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonType<?> that
                && mappers.equals(that.mappers)
                && form == that.form
                && declared.equals(that.declared)
                && dialect.equals(that.dialect);
    }

    @Override
    public int hashCode() {
        return Objects.hash(mappers, form, declared, dialect);
    }

    @Override
    public String toString() {
        return declared.toCanonical();
    }
}
