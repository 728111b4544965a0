package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts a token to a number, a boolean or a text, if that keeps its meaning. */
final class ExactScalars {
    private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?([eE][+-]?\\d{1,9})?");
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Map<Class<?>, Integer> INTEGER_BITS =
            Map.of(Byte.class, 8, Short.class, 16, Integer.class, 32, Long.class, 64);
    private static final Map<Class<?>, String> OTHERS =
            Map.of(
                    BigInteger.class, "an integer",
                    BigDecimal.class, "a number",
                    Double.class, "a number that fits into a double",
                    Float.class, "a number that fits into a float",
                    Boolean.class, "true or false",
                    Character.class, "a text of one character",
                    String.class, "a text");

    /** Keeps a few characters from becoming an integer of any size. */
    private static final int EXPONENT_MAX = 400;

    private ExactScalars() {}

    static boolean reads(Class<?> type) {
        return isInteger(type) || OTHERS.containsKey(boxed(type));
    }

    static boolean isInteger(Class<?> type) {
        return INTEGER_BITS.containsKey(boxed(type));
    }

    /** The values of the type, in words. */
    static String expected(Class<?> type) {
        if (!isInteger(type)) return OTHERS.get(boxed(type));
        long max = Long.MAX_VALUE >> (Long.SIZE - INTEGER_BITS.get(boxed(type)));
        return "an integer from " + (-max - 1) + " to " + max;
    }

    /**
     * Null if the token is no value of the type. Tools put long numbers in quotes, and print ids
     * without, so both are accepted.
     */
    static Object read(Class<?> declared, JsonToken token, String text) {
        Class<?> type = boxed(declared);
        boolean quoted = token == JsonToken.VALUE_STRING;
        if (type == String.class) {
            return (quoted || token == JsonToken.VALUE_NUMBER_INT) ? text : null;
        }
        if (type == Character.class) return (quoted && text.length() == 1) ? text.charAt(0) : null;
        if (type == Boolean.class) {
            return (text.equals("true") || text.equals("false")) ? Boolean.valueOf(text) : null;
        }
        if (type == Double.class || type == Float.class) return floating(type, text);
        if (!NUMBER.matcher(text).matches()) return null;
        BigDecimal number = NumberInput.parseBigDecimal(text, true);
        return type == BigDecimal.class ? number : integer(type, number);
    }

    private static Object integer(Class<?> type, BigDecimal number) {
        if (Math.abs(number.scale()) > EXPONENT_MAX) return null;
        BigInteger whole = number.toBigInteger();
        if (new BigDecimal(whole).compareTo(number) != 0) return null;
        if (type == BigInteger.class) return whole;
        if (whole.bitLength() >= INTEGER_BITS.get(type)) return null;
        if (type == Byte.class) return whole.byteValue();
        if (type == Short.class) return whole.shortValue();
        if (type == Integer.class) return whole.intValue();
        return whole.longValue();
    }

    /** A fraction is rounded to the nearest value, but an integer keeps all its digits. */
    private static Number floating(Class<?> type, String text) {
        boolean finite = NUMBER.matcher(text).matches();
        if (!finite && !NOT_FINITE.contains(text)) return null;
        Number value = type == Float.class ? (Number) Float.valueOf(text) : Double.valueOf(text);
        if (!finite) return value;
        if (Double.isInfinite(value.doubleValue())) return null;
        boolean isInteger = text.chars().noneMatch(c -> c == '.' || c == 'e' || c == 'E');
        if (!isInteger && value.doubleValue() != 0) return value;
        BigDecimal written = NumberInput.parseBigDecimal(text, true);
        boolean same =
                written.compareTo(new BigDecimal(value.doubleValue())) == 0
                        || written.compareTo(new BigDecimal(value.toString())) == 0;
        return same ? value : null;
    }

    private static Class<?> boxed(Class<?> type) {
        return type.isPrimitive() && type != void.class ? ClassUtil.wrapperType(type) : type;
    }
}
