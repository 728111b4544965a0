package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes and reads the JSON of a record whose components are texts, integers and booleans, with
 * exactly Jackson's bytes (ADR 0055). The result is null for anything unusual, such as an escape or
 * a constructor that throws: Jackson then does the work, and reports the errors.
 */
final class FlatRecord {
    /** What a missing field is read as. */
    private static final Map<Class<?>, Optional<Object>> BLANKS =
            Map.of(
                    String.class,
                    Optional.empty(),
                    long.class,
                    Optional.of(0L),
                    int.class,
                    Optional.of(0),
                    boolean.class,
                    Optional.of(false));

    /** Longer numbers may overflow. */
    private static final int DIGITS_MAX = 18;

    private static final byte[] TRUE = utf8("true");
    private static final byte[] FALSE = utf8("false");

    /**
     * @param label the name with its quotes and its colon
     * @param position among the parameters of the constructor
     */
    private record Component(
            byte[] label, BeanPropertyWriter getter, Class<?> type, int position) {}

    private final byte[] head;
    private final byte[] tail;
    private final Component[] components;
    private final Constructor<?> constructor;
    private final Object[] blanks;

    private FlatRecord(String name, List<Component> components, Constructor<?> constructor) {
        this.head = utf8(name == null ? "{" : "{\"" + name + "\":{");
        this.tail = utf8(name == null ? "}" : "}}");
        this.components = components.toArray(Component[]::new);
        this.constructor = constructor;
        this.blanks =
                Stream.of(constructor.getParameterTypes())
                        .map(type -> BLANKS.get(type).orElse(null))
                        .toArray();
    }

    /**
     * Takes the order of the fields from Jackson. Null unless the record is flat.
     *
     * @param name of the object around the record; null if there is none
     */
    static FlatRecord of(Class<?> type, String name, SerializerProvider jackson)
            throws JsonMappingException, NoSuchMethodException {
        List<RecordComponent> declared = List.of(type.getRecordComponents());
        List<String> names = declared.stream().map(RecordComponent::getName).toList();
        Class<?>[] types = declared.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
        if (!BLANKS.keySet().containsAll(List.of(types)) || !isPlain(name + names)) return null;
        JsonSerializer<Object> writer = jackson.findValueSerializer(type);
        if (writer.getClass() != BeanSerializer.class) return null;
        List<Component> components = new ArrayList<>();
        for (Iterator<PropertyWriter> all = writer.properties(); all.hasNext(); ) {
            BeanPropertyWriter each = (BeanPropertyWriter) all.next();
            int position = names.indexOf(each.getName());
            if (position < 0) return null;
            components.add(
                    new Component(
                            utf8("\"" + each.getName() + "\":"), each, types[position], position));
        }
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        return components.size() == types.length && constructor.trySetAccessible()
                ? new FlatRecord(name, components, constructor)
                : null;
    }

    /** Whether a component may have that type, or its primitive type. */
    static boolean isScalar(Class<?> type) {
        return BLANKS.containsKey(unboxed(type));
    }

    private static Class<?> unboxed(Class<?> type) {
        if (type == Long.class) return long.class;
        if (type == Integer.class) return int.class;
        return type == Boolean.class ? boolean.class : type;
    }

    /** Writes a value of a {@link #isScalar} type by itself. */
    static byte[] writeScalar(Object value) {
        if (!(value instanceof String text)) return utf8(value.toString());
        return isPlain(text) ? utf8("\"".concat(text).concat("\"")) : null;
    }

    /** Reads a value of a {@link #isScalar} type by itself. */
    static Object readScalar(byte[] json, Class<?> type) {
        if (type == Boolean.class && Arrays.equals(json, FALSE)) return false;
        Object[] value = new Object[1];
        int end = read(json, 0, new Component(null, null, unboxed(type), 0), value);
        return end == json.length ? value[0] : null;
    }

    /** Whether Jackson writes the text without an escape. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) return false;
        }
        return true;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    byte[] write(Object record) {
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
            if (value instanceof String text && !isPlain(text)) return null;
            values[i] = utf8(value.toString());
            size +=
                    (size > 0 ? 1 : 0)
                            + each.label().length
                            + values[i].length
                            + (value instanceof String ? 2 : 0);
        }
        return join(values, head.length + size + tail.length);
    }

    /** {@code values} is null for each component that is left out. */
    private byte[] join(byte[][] values, int size) {
        byte[] json = new byte[size];
        int at = put(json, 0, head);
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null) continue;
            boolean quoted = components[i].type() == String.class;
            if (at > head.length) json[at++] = ',';
            at = put(json, at, components[i].label());
            if (quoted) json[at++] = '"';
            at = put(json, at, values[i]);
            if (quoted) json[at++] = '"';
        }
        put(json, at, tail);
        return json;
    }

    private static int put(byte[] json, int at, byte[] part) {
        System.arraycopy(part, 0, json, at, part.length);
        return at + part.length;
    }

    private static boolean has(byte[] json, int at, byte[] part) {
        int end = at + part.length;
        return end <= json.length && Arrays.equals(json, at, end, part, 0, part.length);
    }

    /** Whether the JSON starts like that of this record. */
    boolean starts(byte[] json) {
        return has(json, 0, head);
    }

    /** For JSON that {@link #starts} like this record. */
    Object read(byte[] json, boolean checking) {
        Object[] values = Arrays.copyOf(blanks, blanks.length);
        int at = head.length;
        for (Component each : components) {
            boolean first = at == head.length;
            int label = first ? at : at + 1;
            if (!has(json, label, each.label()) || (!first && json[at] != ',')) {
                continue;
            }
            at = read(json, label + each.label().length, each, values);
            if (at < 0) return null;
        }
        if (at + tail.length != json.length || !has(json, at, tail)) return null;
        try {
            Object record = constructor.newInstance(values);
            return checking && hasSubstitute(record, values) ? null : record;
        } catch (Exception e) {
            return null;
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

    /** Returns the position after the value, or -1. */
    private static int read(byte[] json, int at, Component component, Object[] values) {
        if (at == json.length) return -1;
        if (component.type() == String.class) return readText(json, at, component, values);
        if (component.type() != boolean.class) return readNumber(json, at, component, values);
        values[component.position()] = true;
        return has(json, at, TRUE) ? at + TRUE.length : -1;
    }

    private static int readText(byte[] json, int at, Component component, Object[] values) {
        if (json[at] != '"') return -1;
        boolean ascii = true;
        int end = at + 1;
        for (; end < json.length && json[end] != '"'; end++) {
            if (json[end] < ' ' || json[end] == '\\') ascii = false;
        }
        if (end == json.length) return -1;
        String text = new String(json, at + 1, end - at - 1, StandardCharsets.UTF_8);
        values[component.position()] = text;
        return ascii || (isPlain(text) && text.indexOf(JsonType.REPLACEMENT) < 0) ? end + 1 : -1;
    }

    private static int readNumber(byte[] json, int at, Component component, Object[] values) {
        int first = json[at] == '-' ? at + 1 : at;
        int end = first;
        long number = 0;
        for (; end < json.length && json[end] >= '0' && json[end] <= '9'; end++) {
            number = 10 * number + (json[end] - '0');
        }
        if (end == first || end - first > DIGITS_MAX || json[first] == '0') return -1;
        if (first > at) number = -number;
        if (component.type() == long.class) values[component.position()] = number;
        else if (number == (int) number) values[component.position()] = (int) number;
        else return -1;
        return end;
    }
}
