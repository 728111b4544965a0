package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ringfence.internal.client.HttpResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A node's response. */
record Response(HttpResponse http) {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final int NOT_FOUND = 404;
    private static final Duration FULL_RETRY = Duration.ofSeconds(1);

    /** The body as JSON; a {@code MissingNode} if it is not valid JSON. */
    JsonNode json() {
        try {
            return JSON.readTree(body());
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    byte[] body() {
        return http.body();
    }

    /** Whether the key does not exist, which is a result and not an error. */
    boolean isMissing() {
        return http.status() == NOT_FOUND;
    }

    /** The version of the key in the body. */
    long version() {
        return Long.parseLong(http.header("ETag").orElseThrow().replace("\"", ""));
    }

    /** The entry id in the body. */
    EntryId at() {
        return entryId(json());
    }

    static EntryId entryId(JsonNode json) {
        return new EntryId(json.path("epoch").asLong(), json.path("index").asLong());
    }

    /** The outcome that the node reports. */
    Outcome<Response> outcome() {
        if (http.status() / 100 == 2) return new Outcome.Done<>(this);
        JsonNode problem = json();
        String outcome = problem.path("outcome").asText();
        String reason = problem.path("detail").asText("HTTP status " + http.status());
        if (outcome.isEmpty() || outcome.equals("unknown")) return new Outcome.Unknown<>(reason);
        if (isMissing() && isRead()) return new Outcome.Done<>(this);
        return new Outcome.Rejected<>(rejection(outcome, reason, problem));
    }

    /** Distinguishes a 404 for a missing key from a 404 for an unknown route. */
    private boolean isRead() {
        return http.header("Ringfence-Index").isPresent();
    }

    private Rejection rejection(String outcome, String reason, JsonNode problem) {
        if (outcome.equals("held")) {
            String holder = problem.path("holder").asText();
            return new Rejection.Held(reason, holder, millis(problem, "expiresInMillis"));
        }
        if (outcome.equals("fenced")) {
            JsonNode current = problem.path("current");
            return new Rejection.Fenced(
                    reason, current.isObject() ? Optional.of(entryId(current)) : Optional.empty());
        }
        return switch (http.status()) {
            case 401, 403 -> new Rejection.NotLetIn(reason);
            case 409 -> new Rejection.Failed(reason);
            case 410 ->
                    problem.has("changesFrom")
                            ? new Rejection.ChangesGone(
                                    reason, problem.path("changesFrom").asLong())
                            : new Rejection.SessionExpired(reason);
            case 412 -> new Rejection.ConditionFailed(reason, version(problem));
            case 413 -> new Rejection.TooLarge(reason);
            case 429 -> new Rejection.Overloaded(reason, millis(problem, "retryAfterMillis"));
            case 503 -> new Rejection.NotServing(reason);
            case 507 -> new Rejection.Overloaded(reason, FULL_RETRY, true);
            default -> new Rejection.BadRequest(reason);
        };
    }

    private static OptionalLong version(JsonNode problem) {
        JsonNode current = problem.path("currentVersion");
        return current.isNumber() ? OptionalLong.of(current.asLong()) : OptionalLong.empty();
    }

    private static Duration millis(JsonNode problem, String field) {
        return Duration.ofMillis(problem.path(field).asLong());
    }
}
