package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.FlatValue.has;
import static io.ringfence.api.internal.codec.FlatValue.utf8;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Writes and reads the JSON of a record whose components are {@link FlatValue}s, with exactly
 * Jackson's bytes (ADR 0055). It gives up at anything unusual, such as an escape or a constructor
 * that throws: Jackson then does the work, and reports the errors.
 */
final class FlatRecord implements FlatValue {
    /** Also ends a record that contains itself. */
    private static final int DEPTH_MAX = 4;

    /**
     * @param label the name with its quotes and its colon
     * @param position among the parameters of the constructor
     */
    private record Component(
            byte[] label, BeanPropertyWriter getter, FlatValue type, int position) {}

    private final byte[] head;
    private final byte[] tail;
    private final Component[] components;
    private final Constructor<?> constructor;

    /** What the missing fields are read as. */
    private final Object[] blanks;

    private FlatRecord(String name, List<Component> components, Constructor<?> constructor) {
        this.head = utf8(name == null ? "{" : "{\"" + name + "\":{");
        this.tail = utf8(name == null ? "}" : "}}");
        this.components = components.toArray(Component[]::new);
        this.constructor = constructor;
        this.blanks =
                Stream.of(constructor.getParameterTypes())
                        .map(type -> type.isPrimitive() ? ClassUtil.defaultValue(type) : null)
                        .toArray();
    }

    /**
     * Takes the order of the fields from Jackson. Null unless the record is flat.
     *
     * @param name of the object around the record; null if there is none
     */
    static FlatRecord of(Class<?> type, String name, SerializerProvider jackson)
            throws JsonMappingException, NoSuchMethodException {
        return of(type, name, jackson, 1);
    }

    private static FlatRecord of(Class<?> type, String name, SerializerProvider jackson, int depth)
            throws JsonMappingException, NoSuchMethodException {
        List<RecordComponent> declared = List.of(type.getRecordComponents());
        List<String> names = declared.stream().map(RecordComponent::getName).toList();
        Class<?>[] types = declared.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        FlatValue[] values = new FlatValue[types.length];
        for (int i = 0; i < types.length; i++) {
            values[i] =
                    types[i].isRecord() ? nested(types[i], jackson, depth) : FlatValue.of(types[i]);
            if (values[i] == null) return null;
        }
        JsonSerializer<Object> writer = jackson.findValueSerializer(type);
        if (writer.getClass() != BeanSerializer.class || !FlatValue.isPlain(name + names)) {
            return null;
        }
        List<Component> components = new ArrayList<>();
        for (Iterator<PropertyWriter> all = writer.properties(); all.hasNext(); ) {
            BeanPropertyWriter each = (BeanPropertyWriter) all.next();
            int position = names.indexOf(each.getName());
            if (position < 0) return null;
            components.add(
                    new Component(
                            utf8("\"" + each.getName() + "\":"), each, values[position], position));
        }
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        return components.size() == types.length && constructor.trySetAccessible()
                ? new FlatRecord(name, components, constructor)
                : null;
    }

    private static FlatRecord nested(Class<?> type, SerializerProvider jackson, int depth)
            throws JsonMappingException, NoSuchMethodException {
        boolean plain =
                depth < DEPTH_MAX
                        && Annotations.of(type).findAny().isEmpty()
                        && jackson.findTypeSerializer(jackson.constructType(type)) == null;
        return plain ? of(type, null, jackson, depth + 1) : null;
    }

    @Override
    public byte[] write(Object record) {
        byte[][] values = new byte[components.length][];
        int size = 0;
        for (int i = 0; i < values.length; i++) {
            Component each = components[i];
            Object value;
            try {
                value = each.getter().get(record);
            } catch (Exception e) {
                return null;
            }
            if (Objects.equals(value, blanks[each.position()])) continue;
            values[i] = each.type().write(value);
            if (values[i] == null) return null;
            size += (size > 0 ? 1 : 0) + each.label().length + values[i].length;
        }
        return join(values, head.length + size + tail.length);
    }

    /** {@code values} is null for each component that is left out. */
    private byte[] join(byte[][] values, int size) {
        byte[] json = new byte[size];
        int at = put(json, 0, head);
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) continue;
            if (at > head.length) json[at++] = ',';
            at = put(json, at, components[i].label());
            at = put(json, at, values[i]);
        }
        put(json, at, tail);
        return json;
    }

    private static int put(byte[] json, int at, byte[] part) {
        System.arraycopy(part, 0, json, at, part.length);
        return at + part.length;
    }

    @Override
    public int read(byte[] json, int start, boolean checking, Object[] into, int place) {
        if (!has(json, start, head)) return -1;
        Object[] values = Arrays.copyOf(blanks, blanks.length);
        int at = start + head.length;
        for (Component each : components) {
            boolean first = at == start + head.length;
            int label = first ? at : at + 1;
            if (!has(json, label, each.label()) || (!first && json[at] != ',')) continue;
            at =
                    each.type()
                            .read(
                                    json,
                                    label + each.label().length,
                                    checking,
                                    values,
                                    each.position());
            if (at < 0) return -1;
        }
        if (!has(json, at, tail)) return -1;
        try {
            into[place] = constructor.newInstance(values);
            return checking && hasSubstitute(into[place], values) ? -1 : at + tail.length;
        } catch (Exception e) {
            return -1;
        }
    }

    private boolean hasSubstitute(Object record, Object[] given) throws Exception {
        for (Component each : components) {
            Object blank = blanks[each.position()];
            if (Objects.equals(given[each.position()], blank)
                    && !Objects.equals(each.getter().get(record), blank)) return true;
        }
        return false;
    }
}
