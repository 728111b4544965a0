package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Pattern;

/** Parses the JSON that an operator has written, without changing a digit or a character. */
public final class JsonSource {
    /** The size of one value, such as the line of the largest entity. A request may have 2 MiB. */
    public static final int BYTES_MAX = 3 << 19;

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNumberLength(BYTES_MAX)
                                    .maxNameLength(BYTES_MAX)
                                    .maxStringLength(BYTES_MAX)
                                    .build())
                    .build();

    /** The end of a parser's message from where it names a setting of Jackson. */
    private static final Pattern SETTING =
            Pattern.compile("(?s)(: enable `| \\((not recognized|consider|for|start) |, from `).*");

    private JsonSource() {}

    /** A parser that rejects a name which occurs twice in an object. */
    public static JsonParser parser(Reader text) throws IOException {
        return JSON.createParser(new RawSurrogates(text));
    }

    /** The value that starts at the current token, on one line in UTF-8. */
    public static byte[] value(JsonParser in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            for (JsonToken token = in.currentToken(); ; token = in.nextToken()) {
                if (token.isNumeric()) out.writeNumber(in.getText());
                else out.copyCurrentEvent(in);
                if (bytes.size() + out.getOutputBuffered() > BYTES_MAX) {
                    throw new StreamConstraintsException("too large");
                }
                if (out.getOutputContext().inRoot()) break;
            }
        }
        return bytes.toByteArray();
    }

    /** What is wrong with the text, in words that name no setting of Jackson. */
    public static String problem(JsonProcessingException e) {
        if (e instanceof StreamConstraintsException) {
            return e.getOriginalMessage().contains("depth")
                    ? "it is nested more than 1,000 levels deep"
                    : "it has more than %,d bytes".formatted(BYTES_MAX);
        }
        if (e instanceof JsonEOFException) return "it ends within an object or array";
        return "it is not JSON: " + SETTING.matcher(e.getOriginalMessage()).replaceFirst("");
    }
}
