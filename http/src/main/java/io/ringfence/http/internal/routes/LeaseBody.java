package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.protocol.EntryId;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The body of a lease request: {@code {"holder","ttlMillis","token":{"epoch","index"}}}. An invalid
 * body throws a {@link Refusal} 400.
 *
 * @param urlToken the token from {@code ?token=EPOCH/INDEX}, for clients that cannot send a body
 */
record LeaseBody(JsonNode json, Optional<String> urlToken) {
    static LeaseBody of(byte[] body, Optional<String> urlToken) {
        JsonNode json = body.length == 0 ? MissingNode.getInstance() : Json.read(body);
        return new LeaseBody(json, urlToken);
    }

    String holder() {
        JsonNode holder = json.path("holder");
        if (holder.isTextual()) return holder.textValue();
        throw Refusal.badRequest(
                "the body has no holder: " + "{\"holder\":\"worker-7\",\"ttlMillis\":10000}");
    }

    long ttlMillis() {
        return ttlIfAny()
                .orElseThrow(
                        () ->
                                Refusal.badRequest(
                                        "the body has no ttlMillis: "
                                                + "{\"holder\":\"worker-7\",\"ttlMillis\":10000}"));
    }

    OptionalLong ttlIfAny() {
        JsonNode ttl = json.path("ttlMillis");
        if (ttl.isMissingNode()) return OptionalLong.empty();
        if (isNumber(ttl)) return OptionalLong.of(ttl.longValue());
        throw Refusal.badRequest("ttlMillis is " + ttl + ", which is not a number of milliseconds");
    }

    EntryId token() {
        if (urlToken.isPresent()) return token(urlToken.get());
        JsonNode token = json.path("token");
        if (isNumber(token.path("epoch")) && isNumber(token.path("index"))) {
            return id(token.path("epoch").longValue(), token.path("index").longValue());
        }
        throw Refusal.badRequest("the body has no token: {\"token\":{\"epoch\":3,\"index\":17}}");
    }

    /** Parses a token written as {@code EPOCH/INDEX}. */
    static EntryId token(String text) {
        return Requests.entryId("token", text, "an epoch and an index, 3/17");
    }

    private static EntryId id(long epoch, long index) {
        return Refusal.validated(() -> EntryId.of(epoch, index));
    }

    private static boolean isNumber(JsonNode node) {
        return node.isIntegralNumber() && node.canConvertToLong();
    }
}
