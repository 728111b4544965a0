package io.ringfence.http.internal.message;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.protocol.EntryId;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Reads and writes JSON. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    public static Response response(int status, Object body) {
        return response(status, "application/json", body);
    }

    static Response response(int status, String type, Object body) {
        return Response.of(status, type, bytes(body));
    }

    public static Response response(String json) {
        return Response.of(200, "application/json", json.getBytes(StandardCharsets.UTF_8));
    }

    /** JSON on a single line. */
    public static String text(Object body) {
        return new String(bytes(body), StandardCharsets.UTF_8);
    }

    /** Parses a request body. Throws a {@link Refusal} 400 unless it is JSON in UTF-8. */
    public static JsonNode read(byte[] body) {
        try {
            return StrictJson.read(decode(body));
        } catch (CharacterCodingException e) {
            throw Refusal.badRequest("the body is not UTF-8");
        } catch (JsonProcessingException e) {
            throw Refusal.badRequest("the body is not JSON: " + e.getOriginalMessage());
        }
    }

    /** Decodes UTF-8 strictly, and drops a byte order mark. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** An entry id as a JSON object. */
    public static Map<String, Object> entryId(EntryId id) {
        return JsonObject.with("epoch", id.epoch().value()).and("index", id.index().value());
    }

    private static byte[] bytes(Object body) {
        try {
            return MAPPER.writeValueAsBytes(body);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no JSON for " + body, e);
        }
    }
}
