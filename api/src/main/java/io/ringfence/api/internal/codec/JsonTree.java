package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import io.ringfence.api.internal.values.Fields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The JSON of a value, taken apart. The texts have one character for each byte, so parts that are
 * joined again have exactly the bytes that were written.
 *
 * @param label the name in the enclosing object, with its quotes and its colon; otherwise empty
 * @param source the object that was written; null for a plain value, or if the writer named none
 * @param open precedes the parts, and includes the name of a subtype or of a kind of container
 */
public record JsonTree(
        String label,
        Form form,
        Object source,
        String text,
        String open,
        List<JsonTree> parts,
        String close) {
    /** What the parts are. */
    public enum Form {
        PLAIN,
        RECORD,
        MAP,
        LIST
    }

    private static final Set<String> BLANK =
            Set.of("null", "0", "0.0", "false", "\"\"", "[]", "{}");

    /** Throws {@link IllegalArgumentException} if the value cannot be written. */
    public static <T> JsonTree of(JsonType<T> type, T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Sources out = new Sources(type.mapper().createGenerator(bytes), bytes)) {
            new TypedWriter(type.mapper(), type.type()).write(value, out);
            out.flush();
            String json = bytes.toString(ISO_8859_1);
            try (JsonParser in = type.mapper().createParser(json.toCharArray())) {
                in.nextToken();
                return read("", in, json, out.byOffset);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Decodes a text that was joined from the parts of trees. */
    public static <T> T value(JsonType<T> type, String text) {
        return type.read(text.getBytes(ISO_8859_1));
    }

    /** The text with other parts, each of which starts with its label. */
    public String with(List<String> others) {
        return form == Form.PLAIN ? text : open + String.join(",", others) + close;
    }

    public String labeled() {
        return label + text;
    }

    /** The declared type of the field of that class which is named like this part. */
    public Optional<Type> typeIn(Class<?> owner) {
        return Fields.of(owner).stored().stream()
                .filter(field -> label.equals('"' + field.getName() + "\":"))
                .findAny()
                .map(Field::getGenericType);
    }

    /** This collection without its elements. */
    public JsonTree emptied() {
        return new JsonTree(label, form, source, open + close, open, List.of(), close);
    }

    /** This object with further fields. */
    public JsonTree plus(List<JsonTree> fields) {
        List<JsonTree> all = Stream.concat(parts.stream(), fields.stream()).toList();
        return new JsonTree(
                label,
                form,
                source,
                with(all.stream().map(JsonTree::labeled).toList()),
                open,
                all,
                close);
    }

    /** Whether both have the same JSON. */
    public boolean isLike(JsonTree other) {
        return text.equals(other.text);
    }

    /** Whether the value is null, 0, false or empty. */
    public boolean isBlank() {
        return BLANK.contains(text);
    }

    private static JsonTree read(
            String label, JsonParser in, String json, Map<Integer, Object> sources)
            throws IOException {
        int start = offset(in);
        if (in.currentToken().isScalarValue()) {
            in.finishToken();
            String text = json.substring(start, (int) in.currentLocation().getCharOffset());
            return new JsonTree(label, Form.PLAIN, null, text, "", List.of(), "");
        }
        List<JsonTree> parts = new ArrayList<>();
        while (!in.nextToken().isStructEnd()) {
            int name = offset(in);
            if (in.hasToken(JsonToken.FIELD_NAME)) in.nextToken();
            parts.add(read(json.substring(name, offset(in)), in, json, sources));
        }
        return composed(label, sources.get(start), json.substring(start, offset(in) + 1), parts);
    }

    private static int offset(JsonParser in) {
        return (int) in.currentTokenLocation().getCharOffset();
    }

    private static JsonTree composed(
            String label, Object source, String text, List<JsonTree> parts) {
        boolean array = text.startsWith("[");
        String close = array ? "]" : "}";
        JsonTree last = parts.size() == (array ? 2 : 1) ? parts.get(parts.size() - 1) : null;
        if (source == null && last != null && last.source != null) {
            String name = text.substring(0, text.length() - last.text.length() - 1);
            return new JsonTree(
                    label,
                    last.form,
                    last.source,
                    text,
                    name + last.open,
                    last.parts,
                    last.close + close);
        }
        Form form = array ? Form.LIST : source instanceof Map ? Form.MAP : Form.RECORD;
        return new JsonTree(label, form, source, text, text.substring(0, 1), parts, close);
    }

    /** Notes for which object each bracket is opened. */
    private static final class Sources extends JsonGeneratorDelegate {
        private final Map<Integer, Object> byOffset = new HashMap<>();
        private final ByteArrayOutputStream bytes;

        Sources(JsonGenerator out, ByteArrayOutputStream bytes) {
            super(out, false);
            this.bytes = bytes;
        }

        private void note(Object source) throws IOException {
            flush();
            byOffset.put(bytes.size() - 1, source);
        }

        @Override
        public void writeStartObject(Object source) throws IOException {
            super.writeStartObject(source);
            note(source);
        }

        @Override
        public void writeStartArray(Object source) throws IOException {
            super.writeStartArray(source);
            note(source);
        }

        @Override
        public void writeStartArray(Object source, int size) throws IOException {
            super.writeStartArray(source, size);
            note(source);
        }
    }
}
