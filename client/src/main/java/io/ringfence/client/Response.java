package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.JsonTrees;
import io.ringfence.internal.client.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** A node's response. */
record Response(HttpResponse http) {
    private static final Duration SESSION_RETRY = Duration.ofMillis(50);
    private static final int NOT_FOUND = 404;
    private static final Duration FULL_RETRY = Duration.ofSeconds(1);

    /** The body as JSON; a {@code MissingNode} if it is not valid JSON. */
    JsonNode json() {
        return JsonTrees.readOrMissing(body());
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

    /** Translates the requester's result into the client's API. */
    static Outcome<Response> outcome(Result result) {
        Optional<Response> response = result.response().map(Response::new);
        String reason = result.reason();
        return switch (result.kind()) {
            case DONE -> new Outcome.Done<>(response.orElseThrow());
            case UNKNOWN -> new Outcome.Unknown<>(reason);
            case UNAVAILABLE -> new Outcome.Rejected<>(new Rejection.NotServing(reason));
            case OVERLOADED, REJECTED ->
                    new Outcome.Rejected<>(
                            response.map(each -> each.rejection(reason))
                                    .orElseGet(() -> ownRejection(result)));
        };
    }

    /** The client has rejected the request without sending it. */
    private static Rejection ownRejection(Result result) {
        return result.kind() == Result.Kind.OVERLOADED
                ? new Rejection.Overloaded(result.reason(), SESSION_RETRY, false)
                : new Rejection.BadRequest(result.reason());
    }

    private Rejection rejection(String reason) {
        JsonNode problem = json();
        String outcome = problem.path("outcome").asText();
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
            case 429 ->
                    new Rejection.Overloaded(reason, millis(problem, "retryAfterMillis"), false);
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
