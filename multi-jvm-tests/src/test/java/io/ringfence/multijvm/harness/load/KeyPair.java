package io.ringfence.multijvm.harness.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Guard;
import io.ringfence.multijvm.harness.history.Result;
import java.nio.charset.StandardCharsets;

/**
 * Two keys that transactions always access together, so that they act as one register with equal
 * halves.
 */
final class KeyPair {
    private final String one;
    private final String other;

    KeyPair(String key) {
        this.one = key + "/one";
        this.other = key + "/other";
    }

    Answer<Result> send(NodeClient node, Call call) {
        if (call instanceof Call.Get) return send(node, "", get(one) + "," + get(other));
        if (call instanceof Call.Put put) {
            String both = put(one, put.value()) + "," + put(other, put.value());
            return send(node, condition(put.guard()), both);
        }
        if (call instanceof Call.Delete delete) {
            String both = get(one) + "," + get(other) + "," + delete(one) + "," + delete(other);
            return send(node, condition(delete.guard()), both);
        }
        throw new IllegalArgumentException("not of a register: " + call);
    }

    private static String get(String key) {
        return "{\"get\":\"" + key + "\"}";
    }

    private static String put(String key, String value) {
        return "{\"put\":\"" + key + "\",\"value\":\"" + value + "\"}";
    }

    private static String delete(String key) {
        return "{\"delete\":\"" + key + "\"}";
    }

    /** The condition on one half, which implies that on the other. */
    private String condition(Guard guard) {
        if (guard.equals(Guard.none())) return "";
        String version = "\"version\":" + guard.version();
        boolean absent = guard.version() == Guard.ABSENT;
        return "{\"key\":\"" + one + "\"," + (absent ? "\"absent\":true" : version) + "}";
    }

    private Answer<Result> send(NodeClient node, String condition, String operations) {
        String body =
                "{\"if\":[%s],\"then\":[%s],\"else\":[%s,%s]}"
                        .formatted(condition, operations, get(one), get(other));
        return node.raw("POST", "/v1/transactions", body.getBytes(StandardCharsets.UTF_8))
                .map(KeyPair::result);
    }

    private static Result result(JsonNode answer) {
        JsonNode half = half(answer);
        long version = half.path("version").asLong(Guard.ABSENT);
        if (!answer.required("succeeded").booleanValue()) return new Result.Refused(version);
        if (half.has("put")) return new Result.Stored(version);
        if (!half.required("found").booleanValue()) return new Result.Missing();
        boolean deleted = answer.required("results").path(2).has("delete");
        return deleted
                ? new Result.Deleted(version)
                : new Result.Found(half.required("value").textValue(), version);
    }

    /** The result for the first half, which the second must match. */
    private static JsonNode half(JsonNode answer) {
        JsonNode one = answer.required("results").required(0);
        JsonNode other = answer.required("results").required(1);
        for (String field : new String[] {"version", "value", "found"}) {
            if (!one.path(field).equals(other.path(field))) {
                throw new AssertionError("half of a transaction: " + answer);
            }
        }
        return one;
    }
}
