package io.ringfence.http.internal.message;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.http.StrictJson;
import io.ringfence.http.Utf8;
import java.nio.charset.StandardCharsets;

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

    /**
     * @param json as it is to be sent
     */
    public static Response response(String json) {
        return Response.of(200, "application/json", json.getBytes(StandardCharsets.UTF_8));
    }

    /** On one line. */
    public static String text(Object body) {
        return new String(bytes(body), StandardCharsets.UTF_8);
    }

    /** A request's body; one that is not JSON in UTF-8 is a {@link Refusal} 400. */
    public static JsonNode read(byte[] body) {
        String text = Refusal.legal(() -> Utf8.text(body, 1));
        try {
            return StrictJson.read(text.startsWith("\uFEFF") ? text.substring(1) : text);
        } catch (JsonProcessingException e) {
            throw new Refusal(
                    Problem.badRequest("the body is not JSON: " + e.getOriginalMessage()));
        }
    }

    private static byte[] bytes(Object body) {
        try {
            return MAPPER.writeValueAsBytes(body);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no JSON for " + body, e);
        }
    }
}
