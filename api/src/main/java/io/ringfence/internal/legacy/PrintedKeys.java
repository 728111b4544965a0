package io.ringfence.internal.legacy;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.values.Fields;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads the keys that the first data format wrote by {@code toString}: {@code Seat[row=1, no=2]}
 * for a record, and the same with parentheses for a data class of Kotlin.
 */
final class PrintedKeys extends KeyDeserializer {
    private final JavaType type;
    private final KeyDeserializer otherwise;

    PrintedKeys(JavaType type, KeyDeserializer otherwise) {
        this.type = type;
        this.otherwise = otherwise;
    }

    @Override
    public Object deserializeKey(String text, DeserializationContext context) throws IOException {
        JsonNode fields = parse(type.getRawClass(), text);
        return fields == null
                ? otherwise.deserializeKey(text, context)
                : context.readTreeAsValue(fields, type);
    }

    /** The fields as JSON; null when the text has another form, or more than one meaning. */
    private static JsonNode parse(Class<?> type, String text) {
        String name = type.getSimpleName();
        boolean printed =
                (text.startsWith(name + "[") && text.endsWith("]"))
                        || (text.startsWith(name + "(") && text.endsWith(")"));
        List<Field> fields = Fields.of(type).stored();
        if (!printed || fields.isEmpty()) return null;
        String inner = text.substring(name.length() + 1, text.length() - 1);
        List<String> values = split(fields, inner, "(.*)");
        if (values.isEmpty() || !values.equals(split(fields, inner, "(.*?)"))) return null;
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < fields.size(); i++) {
            Class<?> fieldType = fields.get(i).getType();
            JsonNode nested = fieldType.isRecord() ? parse(fieldType, values.get(i)) : null;
            json.set(
                    fields.get(i).getName(),
                    nested == null ? json.textNode(values.get(i)) : nested);
        }
        return json;
    }

    private static List<String> split(List<Field> fields, String text, String value) {
        StringJoiner pattern = new StringJoiner(", ");
        fields.forEach(field -> pattern.add(Pattern.quote(field.getName() + "=") + value));
        Matcher matcher = Pattern.compile(pattern.toString(), Pattern.DOTALL).matcher(text);
        if (!matcher.matches()) return List.of();
        return IntStream.rangeClosed(1, fields.size()).mapToObj(matcher::group).toList();
    }
}
