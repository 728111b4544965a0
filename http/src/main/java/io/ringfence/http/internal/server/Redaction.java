package io.ringfence.http.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Response;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.UpgradeText;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Streams;

/** Removes from a status what quotes users' data: keys of entities, and errors of their code. */
final class Redaction {
    private static final String ERROR =
            "the leader's log has the error; a token or ringfence.inspector = on shows it here";

    private Redaction() {}

    /** Takes a status, or an error that says why the node does not serve. */
    static Response of(Response status) {
        if (status.header("Content-Type").filter(type -> type.endsWith("json")).isEmpty()) {
            return status;
        }
        Response redacted = Json.response(200, redacted(Json.read(status.body().toByteArray())));
        return new Response(status.status(), status.headers(), redacted.body(), status.stream());
    }

    private static boolean isAdvice(ObjectNode outbox) {
        return outbox.path("failures").asInt() == 0
                && (!outbox.path("handled").asBoolean()
                        || outbox.path("name").asText().startsWith(Streams.KEPT));
    }

    private static JsonNode redacted(JsonNode json) {
        if (json instanceof ObjectNode object) {
            hideError(object);
            if (object.get("refusedEntities") instanceof ArrayNode keys) keys.removeAll();
            object.properties().forEach(field -> field.setValue(redacted(field.getValue())));
        } else if (json instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) array.set(i, redacted(array.get(i)));
        }
        if (!json.isTextual()) return json;
        return TextNode.valueOf(
                ExceptionText.withoutMessages(UpgradeText.withoutKeys(json.asText())));
    }

    /**
     * The error of a stopped outbox, that of held messages, and advice are Ringfence's own text.
     */
    private static void hideError(ObjectNode outbox) {
        if (!outbox.hasNonNull("lastError")
                || outbox.hasNonNull("stopped")
                || isAdvice(outbox)
                || outbox.path("name").asText().equals(Envelope.HELD)) {
            return;
        }
        String error = outbox.get("lastError").asText();
        outbox.put("lastError", ERROR);
        if (!error.isEmpty() && outbox.hasNonNull("problem")) {
            outbox.put("problem", outbox.get("problem").asText().replace(error, ERROR));
        }
    }
}
