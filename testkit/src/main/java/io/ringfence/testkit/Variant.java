package io.ringfence.testkit;

import java.util.Optional;
import java.util.function.Function;

/**
 * A value that differs from a generated value in one field.
 *
 * @param path the path of that field, such as {@code .items[0].name}; empty for the value itself
 * @param field the new value of that field
 * @param colliding whether the other colliding variants of this path have the same hash bucket
 */
record Variant(Object value, String path, Object field, boolean colliding) {
    static Variant of(Object value) {
        return new Variant(value, "", value, false);
    }

    /** This variant as a part of an enclosing value; empty when that value rejects the part. */
    Optional<Variant> within(String step, Function<Object, Optional<Object>> enclose) {
        return enclose.apply(value)
                .map(enclosing -> new Variant(enclosing, step + path, field, colliding));
    }

    /** For messages: {@code Add.item = ""}. */
    String description() {
        if (path.isEmpty()) return Result.text(value);
        return value.getClass().getSimpleName() + path + " = " + text(field);
    }

    private static String text(Object field) {
        if (field instanceof byte[] bytes) return bytes.length + " bytes";
        if (!(field instanceof String string)) return Result.text(field);
        String start = Result.text(string);
        String length = start.equals(string) ? "" : " (" + string.length() + " characters)";
        return '"' + start.replace("\n", "\\n") + '"' + length;
    }
}
