package io.ringfence.app.internal.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.JsonTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Reads and writes JSON. */
public final class Json {
    private Json() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static JsonNode read(String text) throws IOException {
        return JsonTrees.read(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Parses the body of a response. Throws a {@link CommandFailure} if it is not JSON. */
    public static JsonNode of(HttpResponse response) {
        try {
            return JsonTrees.read(response.body());
        } catch (IOException e) {
            throw new CommandFailure(Exit.REJECTED, "the response is not JSON: " + e.getMessage());
        }
    }

    /** Parses an error body. Returns a missing node if it is not JSON, as from a proxy. */
    public static JsonNode problem(byte[] body) {
        return JsonTrees.readOrMissing(body);
    }

    /** Adds the value of a key: as text if it is valid UTF-8, or else in Base64. */
    public static ObjectNode putValue(ObjectNode json, byte[] value) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(value);
            return json.put("value", StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            return json.put("valueBase64", value);
        }
    }

    public static String text(JsonNode json) {
        return json.toString();
    }
}
