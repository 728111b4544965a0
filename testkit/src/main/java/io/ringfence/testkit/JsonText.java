package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Converts bytes to single-line JSON, and back. Bytes that already are single-line JSON stay
 * unchanged. Anything else becomes a string that starts with {@code base64}.
 */
final class JsonText {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String BASE64 = "\"base64 ";

    private JsonText() {}

    static String of(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        boolean plain = Arrays.equals(bytes, text.getBytes(UTF_8)) && isValue(text);
        if (plain && !text.startsWith(BASE64)) return text;
        return BASE64 + Base64.getEncoder().encodeToString(bytes) + '"';
    }

    /** The inverse of {@link #of}. */
    static byte[] bytes(String text) {
        if (!text.startsWith(BASE64)) return text.getBytes(UTF_8);
        return Base64.getDecoder().decode(text.substring(BASE64.length(), text.length() - 1));
    }

    static String quoted(String words) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(words)) + '"';
    }

    static String array(List<String> values) {
        return "[" + String.join(",", values) + "]";
    }

    static String object(Map<String, String> values) {
        return values.entrySet().stream()
                .map(each -> quoted(each.getKey()) + ":" + each.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    /**
     * The raw values of an object by field name, or of an array by index.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static Map<String, String> values(String text) {
        Map<String, String> values = new LinkedHashMap<>();
        try (JsonParser parser = JSON.createParser(text.toCharArray())) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            if (!isObject && !parser.hasToken(JsonToken.START_ARRAY)) {
                throw new IllegalArgumentException("neither an object nor an array");
            }
            while (parser.nextToken() != null && !parser.currentToken().isStructEnd()) {
                String name = isObject ? parser.currentName() : String.valueOf(values.size());
                if (isObject) parser.nextToken();
                int from = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                parser.finishToken();
                int to = (int) parser.currentLocation().getCharOffset();
                values.put(name, text.substring(from, to));
            }
            return values;
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Whether the text is exactly one JSON value on one line, without surrounding whitespace. */
    private static boolean isValue(String text) {
        if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) return false;
        try {
            return values(array(List.of(text))).equals(Map.of("0", text));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
