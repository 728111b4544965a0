package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.util.RawValue;
import io.ringfence.protocol.internal.types.Absence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds out what classes read for missing fields, by letting them read JSON without those fields.
 * That covers initializers, builders and constructors alike. A class may require its other fields,
 * so they are tried empty, and with two sets of samples. Thread-safe.
 */
final class AbsentValues {
    /**
     * What one field is read as.
     *
     * @param json of an initial value that is the same in each trial
     * @param varies whether the same JSON was read as two values
     */
    record Absent(Absence absence, Optional<String> json, boolean varies) {
        Absent(Absence absence) {
            this(absence, Optional.empty(), false);
        }
    }

    /** A plain type takes the first that it reads. The digit tells the two sets apart. */
    private static final List<String> PLAIN =
            List.of(
                    "\"#\"",
                    "\"00000000-0000-0000-0000-00000000000#\"",
                    "\"200#-01-01T00:00:00Z\"",
                    "\"200#-01-01T00:00\"",
                    "\"200#-01-01\"",
                    "\"200#-01\"",
                    "\"0#:00\"",
                    "\"PT#S\"",
                    "\"UTC\"",
                    "\"EUR\"",
                    "[#]",
                    "[]",
                    "{}");

    private record Sample(JavaType type, int set) {}

    private final JsonMapper mapper;
    private final JsonForm form;
    private final Map<JavaType, Map<String, Absent>> known = new ConcurrentHashMap<>();

    /** Writing the samples of a class may ask for that class again. */
    private final Set<JavaType> begun = new HashSet<>();

    /**
     * @param mapper knows no stored defaults
     */
    AbsentValues(JsonMapper mapper, JsonForm form) {
        this.mapper = mapper;
        this.form = form;
    }

    /** By the fields' names. A JVM asks each class once, because a clock would differ. */
    Map<String, Absent> of(JavaType type) {
        Map<String, Absent> found = known.get(type);
        return found == null ? tryOnce(type) : found;
    }

    /** Whether the class rejects its samples, rather than only the absence of a field. */
    boolean rejectsSamples(JavaType type) {
        return of(type).values().stream().anyMatch(each -> each.absence() == Absence.UNKNOWN)
                && read(type, object(new Sample(type, 1), null, new HashMap<>())).isEmpty();
    }

    private synchronized Map<String, Absent> tryOnce(JavaType type) {
        if (!begun.add(type)) return known.getOrDefault(type, Map.of());
        Map<Sample, Optional<String>> samples = new HashMap<>();
        Map<String, Absent> all = new HashMap<>();
        Optional<Object> empty = read(type, "{}");
        for (BeanPropertyWriter field : fields(type)) {
            Absence first = empty.map(owner -> absence(field, owner)).orElse(Absence.INITIAL);
            all.put(
                    field.getName(),
                    first == Absence.INITIAL ? tried(type, field, samples) : new Absent(first));
        }
        known.put(type, Map.copyOf(all));
        return known.get(type);
    }

    /** A value that only some trials substitute follows from other fields, and is not initial. */
    private Absent tried(
            JavaType type, BeanPropertyWriter field, Map<Sample, Optional<String>> samples) {
        List<String> inputs = new ArrayList<>(List.of("{}"));
        for (int set = 1; set <= 2; set++) {
            inputs.add(object(new Sample(type, set), field.getName(), samples));
        }
        List<Optional<String>> values = new ArrayList<>();
        String accepted = null;
        for (String input : inputs) {
            Object owner = read(type, input).orElse(null);
            if (owner == null) continue;
            Absence absence = absence(field, owner);
            if (absence != Absence.INITIAL) return new Absent(absence);
            values.add(json(field, owner));
            if (accepted == null) accepted = input;
        }
        if (accepted == null) return new Absent(Absence.UNKNOWN);
        Optional<String> again = read(type, accepted).flatMap(owner -> json(field, owner));
        boolean constant = values.stream().allMatch(again::equals);
        return new Absent(
                Absence.INITIAL, again.filter(any -> constant), !again.equals(values.get(0)));
    }

    private Absence absence(BeanPropertyWriter field, Object owner) {
        return attempt(() -> absence(field.getType(), field.getMember().getValue(owner)))
                .orElse(Absence.UNKNOWN);
    }

    private Absence absence(JavaType type, Object value) {
        if (form.readsMissingAsEmpty(type.getRawClass())) {
            if (value == null) return Absence.NULL;
            return OmittedFields.isEmpty(value) ? Absence.BLANK : Absence.INITIAL;
        }
        boolean blank = value == null || OmittedFields.isBlank(type, form).test(value);
        return blank ? Absence.BLANK : Absence.INITIAL;
    }

    /** Empty if only an annotation of the field can write or read the value. */
    private Optional<String> json(BeanPropertyWriter field, Object owner) {
        return attempt(() -> text(field.getType(), field.getMember().getValue(owner)))
                .filter(json -> isRead(field.getType(), json));
    }

    /** The JSON of a class with a sample in each field, except in that one. */
    private String object(Sample of, String without, Map<Sample, Optional<String>> samples) {
        var object = mapper.createObjectNode();
        for (BeanPropertyWriter field : fields(of.type())) {
            if (field.getName().equals(without)) continue;
            sample(new Sample(field.getType(), of.set()), samples)
                    .ifPresent(json -> object.putRawValue(field.getName(), new RawValue(json)));
        }
        return object.toString();
    }

    /** A type that contains itself has no sample there. */
    private Optional<String> sample(Sample of, Map<Sample, Optional<String>> samples) {
        if (!samples.containsKey(of)) {
            samples.put(of, Optional.empty());
            boolean endless = of.type().toCanonical().split("<", -1).length > TypeWalk.DEPTH_MAX;
            if (!endless) samples.put(of, attempt(() -> newSample(of, samples).orElse(null)));
        }
        return samples.get(of);
    }

    private Optional<String> newSample(Sample of, Map<Sample, Optional<String>> samples)
            throws IOException {
        JavaType type = of.type();
        if (type.hasRawClass(boolean.class) || type.hasRawClass(Boolean.class)) {
            return Optional.of(String.valueOf(of.set() > 1));
        }
        if (type.isEnumType()) {
            Object[] all = type.getRawClass().getEnumConstants();
            return Optional.of(text(type, all[of.set() > 1 ? all.length - 1 : 0]));
        }
        List<NamedType> kinds = TypeWalk.kindsOf(mapper.getDeserializationConfig(), type);
        for (NamedType each : kinds == null ? List.<NamedType>of() : kinds) {
            JavaType kind = mapper.getTypeFactory().constructSpecializedType(type, each.getType());
            Optional<Object> value = read(kind, object(new Sample(kind, of.set()), null, samples));
            if (value.isPresent()) return Optional.of(text(type, value.get()));
        }
        return Stream.concat(
                        composed(of, samples).stream(),
                        PLAIN.stream().map(json -> json.replace("#", "" + of.set())))
                .filter(json -> isRead(type, json))
                .findFirst();
    }

    /** A container with one element, or a class with all its fields. */
    private Optional<String> composed(Sample of, Map<Sample, Optional<String>> samples) {
        JavaType type = of.type();
        if (!type.isContainerType()) {
            return fields(type).isEmpty()
                    ? Optional.empty()
                    : Optional.of(object(of, null, samples));
        }
        return sample(new Sample(type.getContentType(), of.set()), samples)
                .map(one -> type.isMapLikeType() ? "{\"1\":" + one + "}" : "[" + one + "]");
    }

    List<BeanPropertyWriter> fields(JavaType type) {
        List<BeanPropertyWriter> fields = new ArrayList<>();
        Object writer =
                attempt(() -> mapper.getSerializerProviderInstance().findValueSerializer(type))
                        .orElse(null);
        if (writer instanceof BeanSerializer bean) {
            bean.properties().forEachRemaining(field -> fields.add((BeanPropertyWriter) field));
        }
        return fields;
    }

    private String text(JavaType type, Object value) throws IOException {
        return new TypedWriter(mapper, type).text(value);
    }

    private boolean isRead(JavaType type, String json) {
        return attempt(() -> mapper.readValue(json, type)).isPresent();
    }

    /** Reads the fields of a class, without the name that a kind has around them. */
    private Optional<Object> read(JavaType type, String json) {
        return attempt(
                () -> {
                    try (JsonParser in = mapper.createParser(json)) {
                        DeserializationConfig config = mapper.getDeserializationConfig();
                        DeserializationContext context =
                                ((DefaultDeserializationContext) mapper.getDeserializationContext())
                                        .createInstance(config, in, mapper.getInjectableValues());
                        in.nextToken();
                        return context.findContextualValueDeserializer(type, null)
                                .deserialize(in, context);
                    }
                });
    }

    private static <T> Optional<T> attempt(Callable<T> trial) {
        try {
            return Optional.ofNullable(trial.call());
        } catch (Exception | AssertionError | LinkageError e) {
            // A class may reject any of these values, and that is the result of the trial.
            return Optional.empty();
        }
    }
}
