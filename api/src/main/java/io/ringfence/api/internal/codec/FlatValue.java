package io.ringfence.api.internal.codec;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** A component of a {@link FlatRecord}, which is written and read with exactly Jackson's bytes. */
interface FlatValue {
    /** Longer numbers may overflow. */
    int DIGITS_MAX = 18;

    FlatValue TEXT = new Text(String.class::cast, text -> text);

    /** Null if Jackson has to write the value, which is not null. */
    byte[] write(Object value);

    /**
     * Puts the value into that place of the array. Returns the position after it, or -1 if Jackson
     * has to read it.
     *
     * @param checking whether Jackson is to check a constructor's {@link Substitutes}
     */
    int read(byte[] json, int at, boolean checking, Object[] values, int place);

    /** For any type other than a record. Null if it is not flat. */
    static FlatValue of(Class<?> type) {
        if (type == String.class) return TEXT;
        if (type == boolean.class || type == Boolean.class) return new Truth();
        if (type == long.class || type == Long.class) return new Numeral(long.class);
        if (type == int.class || type == Integer.class) return new Numeral(int.class);
        if (type == BigDecimal.class) return new Numeral(type);
        if (type == Instant.class) {
            return new Text(time -> TimeTexts.of((Instant) time), TimeTexts::instant);
        }
        boolean named = type.isEnum() && !type.isSealed() && type.getInterfaces().length == 0;
        if (!named || Annotations.of(type).findAny().isPresent()) return null;
        Map<String, Object> constants = new HashMap<>();
        for (Object each : type.getEnumConstants()) constants.put(((Enum<?>) each).name(), each);
        return new Text(constant -> ((Enum<?>) constant).name(), constants::get);
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether Jackson writes the text without an escape. */
    static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) return false;
        }
        return true;
    }

    static boolean has(byte[] json, int at, byte[] part) {
        int end = at + part.length;
        return end <= json.length && Arrays.equals(json, at, end, part, 0, part.length);
    }

    /**
     * @param parse gives null, or throws {@link DateTimeException}, for an invalid text
     */
    record Text(Function<Object, String> print, Function<String, Object> parse)
            implements FlatValue {
        @Override
        public byte[] write(Object value) {
            String text = print.apply(value);
            if (!isPlain(text)) return null;
            byte[] bytes = utf8(text);
            byte[] json = new byte[bytes.length + 2];
            System.arraycopy(bytes, 0, json, 1, bytes.length);
            json[0] = '"';
            json[json.length - 1] = '"';
            return json;
        }

        @Override
        public int read(byte[] json, int at, boolean checking, Object[] values, int place) {
            if (at == json.length || json[at] != '"') return -1;
            boolean ascii = true;
            int end = at + 1;
            for (; end < json.length && json[end] != '"'; end++) {
                if (json[end] < ' ' || json[end] == '\\') ascii = false;
            }
            if (end == json.length) return -1;
            String text = new String(json, at + 1, end - at - 1, StandardCharsets.UTF_8);
            if (!ascii && (!isPlain(text) || text.indexOf(JsonType.REPLACEMENT) >= 0)) return -1;
            try {
                values[place] = parse.apply(text);
            } catch (DateTimeException e) {
                return -1;
            }
            return values[place] == null ? -1 : end + 1;
        }
    }

    record Truth() implements FlatValue {
        private static final byte[] TRUE = utf8("true");
        private static final byte[] FALSE = utf8("false");

        @Override
        public byte[] write(Object value) {
            return utf8(value.toString());
        }

        @Override
        public int read(byte[] json, int at, boolean checking, Object[] values, int place) {
            boolean truth = has(json, at, TRUE);
            values[place] = truth;
            return truth ? at + TRUE.length : has(json, at, FALSE) ? at + FALSE.length : -1;
        }
    }

    /**
     * @param type {@code int}, {@code long} or {@link BigDecimal}
     */
    record Numeral(Class<?> type) implements FlatValue {
        @Override
        public byte[] write(Object value) {
            return utf8(value.toString());
        }

        @Override
        public int read(byte[] json, int at, boolean checking, Object[] values, int place) {
            int first = at < json.length && json[at] == '-' ? at + 1 : at;
            int point = -1;
            int end = first;
            long digits = 0;
            for (; end < json.length; end++) {
                if (json[end] >= '0' && json[end] <= '9') digits = 10 * digits + (json[end] - '0');
                else if (json[end] == '.' && point < 0 && type == BigDecimal.class) point = end;
                else break;
            }
            int wholeDigits = (point < 0 ? end : point) - first;
            if (wholeDigits == 0 || end - first > DIGITS_MAX || point == end - 1) return -1;
            if (wholeDigits > 1 && json[first] == '0') return -1;
            long number = first > at ? -digits : digits;
            if (type == BigDecimal.class) {
                values[place] = BigDecimal.valueOf(number, point < 0 ? 0 : end - point - 1);
            } else if (type == long.class) values[place] = number;
            else if (number == (int) number) values[place] = (int) number;
            else return -1;
            return end;
        }
    }
}
