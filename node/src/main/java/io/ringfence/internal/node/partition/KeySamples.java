package io.ringfence.internal.node.partition;

import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes key functions comparable: it builds one command of each record type, and asks for its key.
 * The values are made up, so the placement table stores nothing of a user's data.
 */
final class KeySamples {
    private static final Logger LOG = LoggerFactory.getLogger(KeySamples.class);
    private static final int DEPTH_MAX = 4;

    /** A constructor that rejects the first kind of text may accept the second. */
    private static final List<UnaryOperator<String>> TEXTS =
            List.of(
                    field -> "Sample/" + field + ":4711-b@Example.org",
                    field -> field.toLowerCase(Locale.ROOT));

    private static final Map<Class<?>, Object> CONSTANTS =
            Map.of(
                    boolean.class,
                    true,
                    char.class,
                    'a',
                    byte.class,
                    (byte) 1,
                    short.class,
                    (short) 1,
                    float.class,
                    1f,
                    double.class,
                    1d,
                    Optional.class,
                    Optional.empty(),
                    List.class,
                    List.of(),
                    Set.class,
                    Set.of(),
                    Map.class,
                    Map.of());

    private static final Map<Class<?>, Object> TIMES =
            Map.of(
                    Instant.class,
                    Instant.EPOCH,
                    LocalDate.class,
                    LocalDate.EPOCH,
                    Duration.class,
                    Duration.ofSeconds(1));

    private final UnaryOperator<String> text;

    /** All that went into the sample, so that a changed record counts as another sample. */
    private final StringBuilder recipe = new StringBuilder();

    /** Other groups sample only records, because their initial nodes may run earlier builds. */
    private final boolean ofEntities;

    private KeySamples(UnaryOperator<String> text, boolean ofEntities) {
        this.ofEntities = ofEntities;
        this.text = text;
    }

    /** The keys by sample. Commands that cannot be built, or that have no key, are left out. */
    static <C> SortedMap<String, String> of(EventSourcedMachine<?, C, ?, ?> machine) {
        Class<?> commands =
                TypeFactory.defaultInstance()
                        .constructType(machine.definition().getClass())
                        .findTypeParameters(EventSourced.class)[1]
                        .getRawClass();
        SortedMap<String, String> keys = new TreeMap<>();
        Optional<MachineOfKinds<?, ?, ?, ?>> entities = MachineOfKinds.in(machine);
        List<Class<?>> declared =
                entities.isPresent()
                        ? entities.get().kindTypes().values().stream()
                                .flatMap(
                                        each -> kinds(each.classOf(ReleaseTypes.COMMANDS)).stream())
                                .toList()
                        : kinds(commands);
        for (Class<?> kind : declared) {
            for (UnaryOperator<String> text : TEXTS) {
                if (new KeySamples(text, entities.isPresent()).addTo(keys, machine, kind)) break;
            }
        }
        return keys;
    }

    private static List<Class<?>> kinds(Class<?> type) {
        if (!type.isSealed() || type.isEnum()) return List.of(type);
        return Stream.of(type.getPermittedSubclasses())
                .flatMap(sub -> kinds(sub).stream())
                .toList();
    }

    @SuppressWarnings("unchecked") // the sample is of the machine's command type
    private <C> boolean addTo(
            Map<String, String> keys, EventSourcedMachine<?, C, ?, ?> machine, Class<?> kind) {
        try {
            C sample = (C) value(kind, "command", 0);
            String key = sample == null ? null : machine.key(sample);
            if (key == null) return false;
            keys.put(
                    kind.getSimpleName() + "#" + Integer.toHexString(recipe.toString().hashCode()),
                    key);
            return true;
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("the command {} has no sample with a key", kind.getName(), e);
            return false;
        }
    }

    /** Null for a type that is not known. */
    private Object value(Class<?> declared, String field, int depth)
            throws ReflectiveOperationException {
        Class<?> type = kinds(declared).get(0);
        recipe.append(field).append(':').append(type.getName()).append(' ');
        if (type.isRecord()) return depth < DEPTH_MAX ? record(type, depth) : null;
        if (ofEntities && TIMES.containsKey(type)) return TIMES.get(type);
        if (ofEntities && KotlinClass.of(type) != null) {
            return depth < DEPTH_MAX ? kotlin(type, depth) : null;
        }
        if (type.isEnum()) {
            Enum<?> first = (Enum<?>) type.getEnumConstants()[0];
            recipe.append(first.name());
            return first;
        }
        int number = 1 + Math.floorMod(field.hashCode(), 997);
        if (type == String.class) {
            recipe.append(text.apply(field));
            return text.apply(field);
        }
        if (type == int.class || type == Integer.class) return number;
        if (type == long.class || type == Long.class) return (long) number;
        if (type == BigDecimal.class) return BigDecimal.valueOf(number);
        return type == UUID.class ? new UUID(number, number) : CONSTANTS.get(type);
    }

    private Object kotlin(Class<?> type, int depth) throws ReflectiveOperationException {
        KotlinClass kotlin = KotlinClass.of(type);
        if (kotlin.primary() == null) return null;
        Object[] values = new Object[kotlin.primary().getParameterCount()];
        for (Field field : Fields.of(type).stored()) {
            int parameter = kotlin.property(field).parameter();
            if (parameter < 0) continue;
            values[parameter] = value(field.getType(), field.getName(), depth + 1);
        }
        return kotlin.primary().newInstance(values);
    }

    private Object record(Class<?> type, int depth) throws ReflectiveOperationException {
        RecordComponent[] fields = type.getRecordComponents();
        Class<?>[] types = new Class<?>[fields.length];
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            types[i] = fields[i].getType();
            values[i] = value(types[i], fields[i].getName(), depth + 1);
        }
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }
}
