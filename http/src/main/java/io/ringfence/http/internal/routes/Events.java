package io.ringfence.http.internal.routes;

import io.ringfence.api.Change;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Encodes a watch as server-sent events, {@code text/event-stream} in the HTML standard. */
final class Events {
    private Events() {}

    /**
     * One event per entry that changed something, with the index as its id and one data line per
     * key. A client that is disconnected thus receives all of an entry's changes or none.
     */
    static String of(List<Change<SuiteReply>> changes) {
        StringBuilder text = new StringBuilder();
        for (Change<SuiteReply> change : changes) {
            text.append("id: ").append(change.at().index()).append('\n');
            for (Changed changed : RegistryReply.changes(change.what())) {
                text.append("data: ").append(Json.text(fields(changed, change.at()))).append('\n');
            }
            text.append('\n');
        }
        return text.toString();
    }

    /**
     * One event. A line break in the data starts another data line, so it cannot inject a field.
     */
    static String of(Index id, String data) {
        return "id: " + id + "\ndata: " + data.replaceAll("\r\n|\r|\n", "\ndata: ") + "\n\n";
    }

    private static Map<String, Object> fields(Changed changed, EntryId at) {
        JsonObject fields =
                JsonObject.with("change", changed.value().isPresent() ? "put" : "delete")
                        .and("key", changed.key());
        changed.value().ifPresent(value -> put(fields, value));
        fields.putAll(Json.entryId(at));
        return fields;
    }

    /** Adds a value: as text if it is valid UTF-8, otherwise as Base64. */
    static void put(Map<String, Object> fields, Value value) {
        fields.put("version", value.version().value());
        Payload bytes = value.bytes();
        try {
            fields.put(
                    "value", StandardCharsets.UTF_8.newDecoder().decode(bytes.buffer()).toString());
        } catch (CharacterCodingException e) {
            fields.put("valueBase64", bytes.toByteArray());
        }
    }

    /** An id without an event, from which a client can resume after reconnecting. */
    static String position(Index last) {
        return "id: " + last + "\n\n";
    }

    /** A comment line, which clients ignore. */
    static String keepAlive() {
        return ": alive\n\n";
    }

    /** An event of the type {@code end}, which says why the server closes the stream. */
    static String end(Problem problem) {
        return "event: end\ndata: " + Json.text(problem.fields()) + "\n\n";
    }

    /**
     * A stream that ends at once, and tells the client after how many seconds to reconnect.
     *
     * @param problem JSON on a single line
     */
    static String retryLater(String problem, String seconds) {
        return "retry: " + seconds + "000\nevent: end\ndata: " + problem + "\n\n";
    }
}
