package io.ringfence.app.command.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.client.HttpResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Reads and writes JSON. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /**
     * @throws JsonProcessingException when the text is not JSON
     */
    public static JsonNode read(String text) throws JsonProcessingException {
        return MAPPER.readTree(text);
    }

    /**
     * The body of a response.
     *
     * @throws CommandFailure when it is none
     */
    public static JsonNode of(HttpResponse answer) {
        return of(answer.body());
    }

    private static JsonNode of(byte[] body) {
        try {
            return MAPPER.readTree(body);
        } catch (IOException e) {
            throw new CommandFailure(Exit.REJECTED, "the answer is not JSON: " + e.getMessage());
        }
    }

    /** Responses of proxies between client and node have no problem in JSON. */
    public static JsonNode problem(byte[] body) {
        try {
            return of(body);
        } catch (CommandFailure e) {
            return object();
        }
    }

    /** Adds the value of a key: as text if it is, or else in Base64. */
    public static ObjectNode putValue(ObjectNode json, byte[] value) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(value);
            return json.put("value", StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            return json.put("valueBase64", value);
        }
    }

    public static String text(JsonNode json) {
        try {
            return MAPPER.writeValueAsString(json);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no text for " + json.getNodeType(), e);
        }
    }
}
