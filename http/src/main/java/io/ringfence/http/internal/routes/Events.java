package io.ringfence.http.internal.routes;

import io.ringfence.api.Change;
import io.ringfence.http.internal.message.Json;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes a watch as server-sent events, {@code text/event-stream} in the HTML standard. */
final class Events {
    private Events() {}

    /**
     * One event for each entry that changed something, with its index as the id, and a line of data
     * for each key: a client that is cut off has all of an event or nothing.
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

    /** One event. A line break in the data starts another line of data, and no other field. */
    static String of(Index id, String data) {
        return "id: " + id + "\ndata: " + data.replaceAll("\r\n|\r|\n", "\ndata: ") + "\n\n";
    }

    private static Map<String, Object> fields(Changed changed, EntryId at) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("change", changed.value().isPresent() ? "put" : "delete");
        fields.put("key", changed.key());
        changed.value().ifPresent(value -> put(fields, value));
        fields.put("epoch", at.epoch().value());
        fields.put("index", at.index().value());
        return fields;
    }

    /** Adds a value: as text if it is some. */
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

    /** Not an event: an id from which a client can continue after a break. */
    static String position(Index last) {
        return "id: " + last + "\n\n";
    }

    /** No event. */
    static String alive() {
        return ": alive\n\n";
    }

    /** The last event of a stream that ends before its client wants it to, of its own type. */
    static String end(Problem problem) {
        return "event: end\ndata: " + Json.text(problem.fields()) + "\n\n";
    }

    /**
     * A stream that ends before it began, with when to come back.
     *
     * @param problem as JSON in one line
     * @param seconds until then
     */
    static String later(String problem, String seconds) {
        return "retry: " + seconds + "000\nevent: end\ndata: " + problem + "\n\n";
    }
}
