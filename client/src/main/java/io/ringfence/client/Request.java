package io.ringfence.client;

import io.ringfence.internal.client.HttpRequest;
import java.time.Duration;

/**
 * A request that can be sent to any node.
 *
 * @param repeatable whether it is safe to retry after an unknown outcome
 * @param write whether a session must give it a sequence number
 */
record Request(HttpRequest http, boolean repeatable, boolean write) {
    /** The longest timeout that a node accepts. */
    private static final long NODE_TIMEOUT_MILLIS_MAX = 30_000;

    static Request read(String path) {
        return new Request(HttpRequest.get(path), true, false);
    }

    static Request write(String method, String path, byte[] body) {
        return new Request(HttpRequest.get(path).as(method).body(body), false, true);
    }

    Request asRepeatable() {
        return new Request(http, true, write);
    }

    Request withHeader(String name, String value) {
        return new Request(http.header(name, value), repeatable, write);
    }

    Request withQuery(String query) {
        return new Request(http.query(query), repeatable, write);
    }

    /** How long the node may wait for the outcome. */
    Request withTimeout(Duration within) {
        long millis = Math.max(1, Math.min(within.toMillis(), NODE_TIMEOUT_MILLIS_MAX));
        return withQuery("timeout=" + millis + "ms");
    }

    /** Percent-encodes the text. Throws {@link IllegalArgumentException} for a lone surrogate. */
    static String escaped(String text) {
        return HttpRequest.escaped(Utf8.bytes(text));
    }
}
