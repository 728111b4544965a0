package io.ringfence.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The read that shows, before a write, that a node reaches a live leader. A write that a follower
 * has forwarded to a hung leader has an unknown outcome, whereas a read moves on to the next
 * leader. The read needs no right that the write does not need.
 */
final class LeaderCheck {
    private static final String KEYS = "/v1/registry";
    private static final String LEASES = "/v1/leases";

    /** The fields that name a key in the checks and operations of a transaction. */
    private static final List<String> KEY_FIELDS = List.of("put", "delete", "get", "key");

    private LeaderCheck() {}

    /** False for the requests that a node resends to the next leader, or that need none. */
    static boolean isNeeded(HttpRequest request) {
        return !request.isRead()
                && !request.has("Ringfence-Session")
                && !request.path().startsWith("/v1/init")
                && !request.path().startsWith("/v1/sessions")
                && !request.path().startsWith("/v1/timestamps");
    }

    static HttpRequest before(HttpRequest write) {
        String path = write.path().split("\\?", 2)[0];
        if (path.startsWith(KEYS + "/")) return first(KEYS, path.substring(KEYS.length() + 1));
        if (path.startsWith(LEASES + "/")) {
            return first(LEASES, path.substring(LEASES.length() + 1).split("/", 2)[0]);
        }
        if (path.equals("/v1/transactions")) return first(KEYS, anyKey(write.body()));
        // With partitions, these writes go to their leaders, and need none for the members.
        boolean anyLeader = path.matches("/v1/(outboxes/.*|leader/.*|snapshot)");
        return HttpRequest.get(anyLeader ? "/v1/members?probe=true" : "/v1/members");
    }

    private static HttpRequest first(String listing, String escapedPrefix) {
        return HttpRequest.get(listing + "?limit=1&prefix=" + escapedPrefix);
    }

    private static String anyKey(byte[] transaction) {
        JsonNode json = JsonTrees.readOrMissing(transaction);
        for (String field : KEY_FIELDS) {
            String key = json.findPath(field).asText();
            if (!key.isEmpty()) return HttpRequest.escaped(key.getBytes(StandardCharsets.UTF_8));
        }
        return "";
    }
}
