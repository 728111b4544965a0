package io.ringfence.http.internal.message;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Describe;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An error response, {@code application/problem+json} (RFC 9457).
 *
 * @param outcome {@code unknown} if the request may have been applied. Any other value means that
 *     it was not: {@code rejected}, or for leases {@code held} and {@code fenced}
 * @param detail a human-readable message
 * @param more additional fields
 */
public record Problem(int status, String outcome, String detail, Map<String, Object> more) {
    private static final String TYPE = "application/problem+json";
    private static final int UNAUTHORIZED = 401;

    /** The reason phrases of RFC 9110, where Netty has older ones. */
    private static final Map<Integer, String> TITLES =
            Map.of(413, "Content Too Large", 414, "URI Too Long");

    public static Problem rejected(int status, String detail) {
        return new Problem(status, "rejected", detail, Map.of());
    }

    public static Problem badRequest(String detail) {
        return rejected(400, detail);
    }

    public static Problem notServing(String reason) {
        return rejected(503, reason).with("retryAfterMillis", 1_000L);
    }

    public static Problem unknown(String reason) {
        return new Problem(504, "unknown", reason, Map.of());
    }

    /** For an outcome that is not {@code Done}. */
    public static Problem of(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Rejected<?> o) return of(o.rejection());
        if (outcome instanceof Outcome.Unknown<?> o) return unknown(o.reason());
        throw new AssertionError("no problem: " + outcome);
    }

    public static Problem of(Rejection rejection) {
        String reason = rejection.reason();
        if (rejection instanceof Rejection.NotServing || rejection.awaitsUpgrade()) {
            return notServing(reason);
        }
        if (rejection.full()) return rejected(507, reason).with("code", "full");
        if (rejection instanceof Rejection.Overloaded r) {
            return rejected(429, reason).with("retryAfterMillis", r.retryAfterMillis());
        }
        if (rejection instanceof Rejection.TooLarge r) {
            return rejected(413, reason).with("bytesMax", r.bytesMax());
        }
        // The state machine rejected the request: it conflicts with the state, and is not
        // malformed.
        if (rejection instanceof Rejection.Failed) return rejected(409, reason);
        if (rejection instanceof Rejection.SessionExpired) return rejected(410, reason);
        if (rejection instanceof Rejection.SessionsFull r) {
            return rejected(429, reason).with("retryAfterMillis", r.retryAfterMillis());
        }
        if (rejection instanceof Rejection.ChangesGone r) {
            return rejected(410, reason).with("changesFrom", r.first().value());
        }
        if (rejection instanceof Rejection.BadRequest) return badRequest(reason);
        throw new AssertionError("no problem for " + Describe.rejection(rejection));
    }

    public Problem with(String name, Object value) {
        Map<String, Object> all = new LinkedHashMap<>(more);
        all.put(name, value);
        return new Problem(status, outcome, detail, all);
    }

    private String title() {
        return TITLES.getOrDefault(status, HttpResponseStatus.valueOf(status).reasonPhrase());
    }

    /** The fields of the JSON body. */
    public Map<String, Object> fields() {
        JsonObject body =
                JsonObject.with("type", "about:blank")
                        .and("title", title())
                        .and("status", status)
                        .and("outcome", outcome)
                        .and("detail", detail);
        body.putAll(more);
        return body;
    }

    public Response response() {
        Response response = Json.response(status, TYPE, fields());
        if (status == UNAUTHORIZED) {
            return response.with("WWW-Authenticate", "Bearer realm=\"ringfence\"");
        }
        if (more.get("retryAfterMillis") instanceof Long millis) {
            String seconds = Long.toString(Math.max(1, (millis + 999) / 1000));
            return response.with("Retry-After", seconds);
        }
        return response;
    }
}
