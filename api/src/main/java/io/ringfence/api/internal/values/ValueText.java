package io.ringfence.api.internal.values;

import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Shows a value of any size in a short, printable text. */
public final class ValueText {
    private static final int CHARACTERS_MAX = 60;
    private static final int ELEMENTS_MAX = 5;
    private static final int LEVELS_MAX = 2;

    /** An internal value that is named like the user's value in it. */
    public interface Wrapper {
        Object value();
    }

    private ValueText() {}

    public static String of(Object value) {
        return of(value, LEVELS_MAX);
    }

    static String elements(Collection<?> elements) {
        return some(elements, each -> of(each, 1));
    }

    /** Shows a value so that what distinguishes it from another one is visible. */
    static String contrast(Object value, Object other) {
        if (value instanceof String text && other instanceof String otherText) {
            int from = Math.max(0, commonPrefix(text, otherText) - CHARACTERS_MAX / 2);
            return '"' + excerpt(text, from) + '"';
        }
        if (value == null || other == null || value.getClass() == other.getClass()) {
            return of(value);
        }
        return of(value) + " (" + value.getClass().getName() + ")";
    }

    /** The name of the value's class, without its package. */
    public static String typeOf(Object value) {
        if (value instanceof Wrapper wrapper) return typeOf(wrapper.value());
        Class<?> type = value instanceof Enum<?> e ? e.getDeclaringClass() : value.getClass();
        return type.getSimpleName().isEmpty() ? type.getName() : type.getSimpleName();
    }

    private static String of(Object value, int levels) {
        if (value == null) return "null";
        if (value instanceof String text) return '"' + excerpt(text, 0) + '"';
        if (value instanceof Enum<?> constant) return constant.name();
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            return "Optional[" + of(optional.get(), levels) + "]";
        }
        Class<?> type = value.getClass();
        boolean many = value instanceof Map || value instanceof Collection || type.isArray();
        if (!many && !Fields.of(type).accessible()) return excerpt(value.toString(), 0);
        return levels == 0 ? typeOf(value) : parts(value, levels - 1);
    }

    private static String parts(Object value, int levels) {
        if (value instanceof Map<?, ?> map) {
            return some(
                    map.entrySet(), e -> of(e.getKey(), levels) + "=" + of(e.getValue(), levels));
        }
        if (value instanceof Collection<?> elements) return some(elements, e -> of(e, levels));
        if (value.getClass().isArray()) {
            int shown = Math.min(Array.getLength(value), ELEMENTS_MAX);
            StringJoiner text = new StringJoiner(", ", "[", "]");
            IntStream.range(0, shown).forEach(i -> text.add(of(Array.get(value, i), levels)));
            return ended(text, Array.getLength(value));
        }
        return typeOf(value)
                + some(
                        Fields.of(value.getClass()).stored(),
                        field -> field.getName() + "=" + of(Fields.get(field, value), levels));
    }

    private static <T> String some(Collection<T> all, Function<T, String> show) {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        all.stream().limit(ELEMENTS_MAX).map(show).forEachOrdered(text::add);
        return ended(text, all.size());
    }

    private static String ended(StringJoiner text, int size) {
        return (size > ELEMENTS_MAX ? text.add("... " + size + " in all") : text).toString();
    }

    private static int commonPrefix(String a, String b) {
        int length = 0;
        int shorter = Math.min(a.length(), b.length());
        while (length < shorter && a.charAt(length) == b.charAt(length)) length++;
        return length;
    }

    private static String excerpt(String text, int from) {
        int to = Math.min(text.length(), from + CHARACTERS_MAX);
        String shown = (from > 0 ? "..." : "") + escaped(text.substring(from, to));
        return to < text.length() ? shown + "... " + text.length() + " characters" : shown;
    }

    /** Escapes control characters and halves of surrogate pairs, so that a log shows them. */
    public static String escaped(String text) {
        StringBuilder shown = new StringBuilder();
        for (int point : text.codePoints().toArray()) {
            boolean half = Character.getType(point) == Character.SURROGATE;
            if (half || Character.isISOControl(point)) shown.append("\\u%04X".formatted(point));
            else shown.appendCodePoint(point);
        }
        return shown.toString();
    }
}
