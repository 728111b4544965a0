package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.api.Outcome.Done;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.Transaction;
import io.ringfence.machines.Transaction.Check;
import io.ringfence.machines.TransactionReply;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Transactions in JSON. An unknown field is rejected, because it may be a check that the client
 * relies on.
 */
final class TransactionJson {
    private static final String VALUE = "value";
    private static final String BASE64 = "valueBase64";

    private TransactionJson() {}

    /** Parses a request body. An invalid body throws a {@link Refusal} 400. */
    static Transaction read(JsonNode body) {
        checkFields(body, Set.of("if", "then", "else"));
        List<Check> checks = each(body, "if", TransactionJson::check);
        List<RegistryCommand> then = each(body, "then", TransactionJson::operation);
        List<RegistryCommand> otherwise = each(body, "else", TransactionJson::operation);
        return Refusal.validated(() -> new Transaction(checks, then, otherwise));
    }

    private static <T> List<T> each(JsonNode body, String name, Function<JsonNode, T> reading) {
        JsonNode list = body.path(name);
        if (!list.isMissingNode() && !list.isArray()) {
            throw Refusal.badRequest(name + " is not an array");
        }
        List<T> all = new ArrayList<>();
        for (JsonNode item : list) all.add(Refusal.validated(() -> reading.apply(item)));
        return all;
    }

    private static Check check(JsonNode json) {
        if (json.has("lease")) {
            checkFields(json, Set.of("lease", "token"));
            return new Check.Held(text(json, "lease"), LeaseBody.token(text(json, "token")));
        }
        String key = text(json, "key");
        if (json.has("version")) {
            checkFields(json, Set.of("key", "version"));
            JsonNode version = json.path("version");
            if (version.isIntegralNumber() && version.canConvertToLong()) {
                // No key has version 0. In etcd and Consul it means that the key does not exist.
                return version.longValue() == 0
                        ? new Check.Absent(key)
                        : new Check.Version(key, Index.of(version.longValue()));
            }
            throw Refusal.badRequest("version is " + version + ", which is not a number");
        }
        if (json.path("absent").asBoolean()) {
            checkFields(json, Set.of("key", "absent"));
            return new Check.Absent(key);
        }
        checkFields(json, Set.of("key", VALUE, BASE64));
        return new Check.Value(key, value(json));
    }

    private static RegistryCommand operation(JsonNode json) {
        if (json.has("put")) {
            checkFields(json, Set.of("put", VALUE, BASE64));
            return new Put(text(json, "put"), value(json), Condition.NONE);
        }
        String kind = json.has("delete") ? "delete" : "get";
        checkFields(json, Set.of(kind));
        String key = text(json, kind);
        return kind.equals("get") ? new Get(key) : new Delete(key, Condition.NONE);
    }

    private static Payload value(JsonNode json) {
        if (json.has(VALUE) == json.has(BASE64)) {
            throw Refusal.badRequest(
                    "there has to be either " + VALUE + " or " + BASE64 + " in " + json);
        }
        if (json.has(VALUE)) return utf8(text(json, VALUE));
        try {
            return Payload.wrap(json.path(BASE64).binaryValue());
        } catch (IOException e) {
            throw Refusal.badRequest(BASE64 + " is not valid Base64: " + e.getMessage());
        }
    }

    /** JSON can express an unpaired surrogate, which UTF-8 cannot. */
    private static Payload utf8(String value) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw Refusal.badRequest(
                    VALUE + " has one half of a surrogate pair, which is not a valid character");
        }
        return Payload.wrap(value.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(JsonNode json, String name) {
        JsonNode text = json.path(name);
        if (text.isTextual()) return text.textValue();
        throw Refusal.badRequest(name + " is not a string in " + json);
    }

    private static void checkFields(JsonNode json, Set<String> known) {
        if (!json.isObject()) throw Refusal.badRequest("this is not a JSON object: " + json);
        json.fieldNames()
                .forEachRemaining(
                        name -> {
                            if (known.contains(name)) return;
                            String fields = String.join(", ", new TreeSet<>(known));
                            throw Refusal.badRequest(
                                    "'"
                                            + name
                                            + "' is not an allowed field; allowed are "
                                            + fields
                                            + ": "
                                            + json);
                        });
    }

    /** The response body, with the result of each operation that was executed. */
    static Map<String, Object> answer(Transaction transaction, Done<TransactionReply> done) {
        JsonObject body =
                JsonObject.with("succeeded", done.result().succeeded())
                        .and(
                                "results",
                                transaction.carried(done.result()).stream()
                                        .map(TransactionJson::result)
                                        .toList());
        body.putAll(Json.entryId(done.at()));
        return body;
    }

    private static Map<String, Object> result(Transaction.Carried carried) {
        Map<String, Object> fields = new LinkedHashMap<>();
        RegistryReply reply = carried.reply();
        if (carried.operation() instanceof Put put && reply instanceof Stored stored) {
            fields.put("put", put.key());
            fields.put("version", stored.version().value());
        } else if (carried.operation() instanceof Delete delete) {
            fields.put("delete", delete.key());
            fields.put("found", reply instanceof Deleted);
        } else if (carried.operation() instanceof Get get) {
            fields.put("get", get.key());
            fields.put("found", reply instanceof Value);
            if (reply instanceof Value value) Events.put(fields, value);
        } else throw new AssertionError(carried + " is no answer");
        return fields;
    }
}
