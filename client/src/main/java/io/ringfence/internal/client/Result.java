package io.ringfence.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * The outcome of an attempt, or of a request with all its attempts. Only {@code kind} says whether
 * a write may have been applied: the response may be that of a later attempt, or of a check.
 *
 * @param reason for the user; empty if the status is 2xx
 * @param response empty if no node has responded
 * @param failure why no node has responded, if a connection failed
 */
public record Result(
        Kind kind, String reason, Optional<HttpResponse> response, Optional<IOException> failure) {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVICE_UNAVAILABLE = 503;

    public enum Kind {
        /** Applied or read. That a key does not exist is a result too. */
        DONE,
        /** Not applied, and a retry would be rejected too. */
        REJECTED,
        /** Not applied, but the same node may accept it later. */
        OVERLOADED,
        /** Not applied, but another node, or a later attempt, may serve it. */
        UNAVAILABLE,
        /** May be applied, now or later. */
        UNKNOWN
    }

    /** An outcome that the client has determined by itself. */
    static Result of(Kind kind, String reason) {
        return new Result(kind, reason, Optional.empty(), Optional.empty());
    }

    /** The outcome that a node reports. */
    public static Result of(HttpResponse response) {
        if (response.status() / 100 == 2) {
            return new Result(Kind.DONE, "", Optional.of(response), Optional.empty());
        }
        JsonNode problem = JsonTrees.readOrMissing(response.body());
        Kind kind = kind(response, problem.path("outcome").asText());
        String reason = problem.path("detail").asText("HTTP status " + response.status());
        return new Result(kind, reason, Optional.of(response), Optional.empty());
    }

    private static Kind kind(HttpResponse response, String outcome) {
        if (outcome.isEmpty() || outcome.equals("unknown")) return Kind.UNKNOWN;
        return switch (response.status()) {
            // The header distinguishes a missing key from an unknown route.
            case NOT_FOUND ->
                    response.header("Ringfence-Index").isPresent() ? Kind.DONE : Kind.REJECTED;
            case TOO_MANY_REQUESTS -> Kind.OVERLOADED;
            case SERVICE_UNAVAILABLE -> Kind.UNAVAILABLE;
            default -> Kind.REJECTED;
        };
    }

    /** The outcome of an attempt that got no response from the node within that time. */
    static Result of(URI node, HttpRequest request, Duration waited, IOException failure) {
        String reason =
                failure instanceof SocketTimeoutException
                        ? node + " did not answer within " + waited.toMillis() + " ms"
                        : NodeHttp.describe(node, failure);
        boolean harmless = failure instanceof ForeignResponse && request.isRead();
        Kind kind = failure instanceof NotSent || harmless ? Kind.UNAVAILABLE : Kind.UNKNOWN;
        return new Result(kind, reason, Optional.empty(), Optional.of(failure));
    }

    Result as(Kind other) {
        return new Result(other, reason, response, failure);
    }

    /** Whether the node did not serve the request, so that another node should be tried. */
    public boolean isUnserved() {
        return kind == Kind.UNAVAILABLE || kind == Kind.UNKNOWN;
    }

    /** Whether the state machine has replied. A session gives the same reply to every retry. */
    boolean isFromStateMachine() {
        boolean decided = hasStatus(CONFLICT) || hasStatus(PRECONDITION_FAILED);
        return kind == Kind.DONE || (kind == Kind.REJECTED && decided);
    }

    /** Whether something has answered, if only with a handshake that failed. */
    boolean isExplained() {
        return response.isPresent() || isForeign() || failure.filter(NodeHttp::isOfTls).isPresent();
    }

    boolean isForeign() {
        return failure.filter(ForeignResponse.class::isInstance).isPresent();
    }

    boolean hasStatus(int status) {
        return response.isPresent() && response.get().status() == status;
    }

    /** The response's body; a missing node if there is none, or if it is not JSON. */
    JsonNode json() {
        return JsonTrees.readOrMissing(response.map(HttpResponse::body).orElse(new byte[0]));
    }
}
