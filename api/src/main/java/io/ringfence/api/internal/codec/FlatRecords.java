package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The {@link FlatValue}s among the values of a declared type, which is a record or a sealed
 * interface, or the type of a component. An annotation may change the JSON in any way, so a type
 * with one is left to Jackson.
 */
final class FlatRecords {
    static final FlatRecords NONE = new FlatRecords(Map.of());

    private final Map<Class<?>, FlatValue> byClass;
    private final FlatValue[] all;

    private FlatRecords(Map<Class<?>, FlatValue> byClass) {
        this.byClass = byClass;
        this.all = byClass.values().toArray(FlatValue[]::new);
    }

    /**
     * @param mapper of the current data format, without modules of the user
     */
    static FlatRecords of(Class<?> declared, ObjectMapper mapper) {
        FlatValue scalar = FlatValue.of(declared);
        if (scalar != null) return new FlatRecords(Map.of(declared, scalar));
        if (!declared.isRecord() && !declared.isSealed()) return NONE;
        List<Class<?>> types = withSubtypes(declared).distinct().toList();
        boolean unique =
                types.stream().map(Class::getSimpleName).distinct().count() == types.size();
        if (!unique || types.stream().flatMap(Annotations::of).findAny().isPresent()) return NONE;
        Map<Class<?>, FlatValue> byClass = new HashMap<>();
        try {
            boolean named =
                    mapper.getSerializerProviderInstance()
                                    .findTypeSerializer(mapper.constructType(declared))
                            != null;
            if (named != declared.isSealed()) return NONE;
            for (Class<?> type : types.stream().filter(Class::isRecord).toList()) {
                FlatRecord flat =
                        FlatRecord.of(
                                type,
                                named ? type.getSimpleName() : null,
                                mapper.getSerializerProviderInstance());
                if (flat != null) byClass.put(type, flat);
            }
        } catch (JsonMappingException | NoSuchMethodException | IllegalArgumentException e) {
            // Jackson reports the same problem for the value that has it.
            return NONE;
        }
        return new FlatRecords(byClass);
    }

    private static Stream<Class<?>> withSubtypes(Class<?> type) {
        Stream<Class<?>> permitted =
                type.isSealed() ? Stream.of(type.getPermittedSubclasses()) : Stream.empty();
        return Stream.concat(Stream.of(type), permitted.flatMap(FlatRecords::withSubtypes));
    }

    /** Null if Jackson has to write the value. */
    byte[] write(Object value) {
        if (value == null) return null;
        FlatValue flat = byClass.get(value.getClass());
        return flat == null ? null : flat.write(value);
    }

    /** Null if Jackson has to read the text, or is to check a constructor's {@link Substitutes}. */
    Object read(byte[] json, boolean checking) {
        Object[] value = new Object[1];
        for (FlatValue each : all) {
            if (each.read(json, 0, checking, value, 0) == json.length) return value[0];
        }
        return null;
    }
}
