package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.protocol.Payload;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Shows values of any type and size as JSON of a bounded size, whatever their codec is. What is
 * left out is marked by "…". One instance shows one item, whose values share its limit.
 */
final class ValueJson {
    static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    static final int TEXT_CHARS_MAX = 2_000;

    private static final String CUT = "…";
    private static final int ITEM_CHARS_MAX = 16_384;
    private static final int ALONE_CHARS_MAX = 256 << 10;
    private static final int CHILDREN_MAX = 50;
    private static final int DEPTH_MAX = 12;
    private static final int NUMBER_BITS_MAX = 65_536;

    /** What a value counts beside its text. */
    private static final int VALUE_CHARS = 16;

    private int charsLeft = ITEM_CHARS_MAX;

    JsonNode of(Object value) {
        return of(value, 0);
    }

    /** A value at its own path, where a text is shown in full if it could be in an entity. */
    static JsonNode alone(Object value) {
        Object content = value instanceof Optional<?> optional ? optional.orElse(null) : value;
        return content instanceof CharSequence text && text.length() <= ALONE_CHARS_MAX
                ? JSON.textNode(text.toString())
                : new ValueJson().of(value);
    }

    /** Whether the value is a text that is abridged except at its own path. */
    static boolean isLongText(Object value) {
        if (value instanceof Optional<?> optional) return isLongText(optional.orElse(null));
        return value instanceof CharSequence text && text.length() > TEXT_CHARS_MAX;
    }

    private JsonNode of(Object value, int depth) {
        charsLeft -= VALUE_CHARS;
        if (value instanceof Optional<?> optional) return of(optional.orElse(null), depth);
        Optional<Children> children = Children.of(value);
        if (children.isEmpty()) return simple(value);
        if (depth == DEPTH_MAX) return JSON.textNode(CUT);
        JsonNode json = container(children.get(), depth + 1);
        // As in the default JSON.
        return isPermitted(value.getClass())
                ? JSON.objectNode().set(ValueText.typeOf(value), json)
                : json;
    }

    private static boolean isPermitted(Class<?> type) {
        if (type.getName().startsWith("java.")) return false;
        return Stream.concat(Stream.of(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .anyMatch(Class::isSealed);
    }

    private JsonNode container(Children children, int depth) {
        ObjectNode object = JSON.objectNode();
        ArrayNode array = JSON.arrayNode();
        Iterator<Children.Child> rest = children.all().iterator();
        int shown = 0;
        for (; rest.hasNext() && shown < CHILDREN_MAX && charsLeft > 0; shown++) {
            Children.Child child = rest.next();
            if (children.named()) object.set(key(child.key(), depth), of(child.value(), depth));
            else array.add(of(child.value(), depth));
        }
        if (!rest.hasNext()) return children.named() ? object : array;
        String more = children.size() < 0 ? "more" : (children.size() - shown) + " more";
        return children.named() ? object.put(CUT, more) : array.add(CUT + " " + more);
    }

    /** The key of a map or the name of a field, as text. */
    String key(Object key) {
        return key(key, 0);
    }

    /** Whether a step of a path names that key. A value class is also named by its JSON. */
    static boolean isKey(String step, Object key) {
        return new ValueJson().key(key).equals(step)
                || (isValueClass(key) && new ValueJson().of(key).toString().equals(step));
    }

    private static boolean isValueClass(Object value) {
        return value != null && KotlinClass.isValue(value.getClass());
    }

    private String key(Object key, int depth) {
        if (isValueClass(key) && !isPermitted(key.getClass())) {
            // The content of an unsigned number or a duration is not what it stands for.
            if (key.getClass().getName().startsWith("kotlin.")) return key(key.toString(), depth);
            return key(Fields.get(Fields.of(key.getClass()).stored().get(0), key), depth);
        }
        JsonNode json = of(key, depth);
        return json.isValueNode() ? json.asText() : json.toString();
    }

    private JsonNode simple(Object value) {
        if (value == null) return JSON.nullNode();
        if (value instanceof Boolean b) return JSON.booleanNode(b);
        if (value instanceof Long
                || value instanceof Integer
                || value instanceof Short
                || value instanceof Byte) return JSON.numberNode(((Number) value).longValue());
        if (value instanceof Double d) return JSON.numberNode(d);
        if (value instanceof Float f) return JSON.numberNode(f);
        Object digits = value instanceof BigDecimal n ? n.unscaledValue() : value;
        if (digits instanceof BigInteger n && n.bitLength() > NUMBER_BITS_MAX) {
            return text(CUT + " a number of " + n.bitLength() + " bits");
        }
        if (value instanceof BigDecimal n && n.precision() < TEXT_CHARS_MAX / VALUE_CHARS) {
            charsLeft -= n.precision();
            return JSON.numberNode(n);
        }
        if (value instanceof BigInteger n && n.bitLength() < Long.SIZE) return JSON.numberNode(n);
        if (value instanceof Payload payload) return bytes(payload.buffer());
        if (value instanceof byte[] bytes) return bytes(ByteBuffer.wrap(bytes));
        if (value instanceof Enum<?> constant) return text(constant.name());
        return text(value instanceof CharSequence chars ? chars : value.toString());
    }

    /** As text if they are UTF-8, and otherwise in hexadecimal. */
    private JsonNode bytes(ByteBuffer all) {
        int size = all.remaining();
        byte[] start = new byte[Math.min(size, TEXT_CHARS_MAX / 2 - VALUE_CHARS)];
        all.get(start);
        String text = new String(start, StandardCharsets.UTF_8);
        int invalid = text.indexOf('\uFFFD');
        boolean cut = start.length < size;
        // The cut may have split the last character.
        if (invalid >= 0 && !(cut && invalid == text.length() - 1)) {
            text = "0x" + HexFormat.of().formatHex(start);
        }
        return text(cut ? text + CUT + " " + size + " bytes" : text);
    }

    private JsonNode text(CharSequence text) {
        int end = Math.min(text.length(), TEXT_CHARS_MAX);
        if (end < text.length() && Character.isHighSurrogate(text.charAt(end - 1))) end--;
        charsLeft -= end;
        return JSON.textNode(
                end == text.length()
                        ? text.toString()
                        : text.subSequence(0, end) + CUT + " " + text.length() + " characters");
    }

    /** A value that cannot be decoded is shown with its bytes. */
    JsonNode decoded(Payload encoded, Function<byte[], Object> decode) {
        Object value;
        try {
            value = decode.apply(encoded.toByteArray());
        } catch (RuntimeException e) {
            ObjectNode json = JSON.objectNode().put("undecodable", FailureText.withClass(e));
            return json.set("bytes", of(encoded));
        }
        return of(value);
    }

    boolean isFull() {
        return charsLeft <= 0;
    }
}
