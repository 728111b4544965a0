package io.ringfence.http.internal.server;

import java.util.Set;

/**
 * Recognizes clients that reconnect only after a stream has ended. By its standard, a browser's
 * {@code EventSource} gives up permanently on any status but 200.
 */
public final class EventSources {
    /** A retry may succeed. */
    private static final Set<Integer> TRANSIENT = Set.of(429, 504);

    private static final int UNAVAILABLE = 503;

    private EventSources() {}

    /**
     * Whether a watch gets a stream that ends instead of the error status. For 503 that applies to
     * every client that accepts events, and for 429 and 504 only to browsers.
     */
    public static boolean needStream(Request request, int status) {
        if (!has(request, "Accept", "text/event-stream")) return false;
        return status == UNAVAILABLE || (TRANSIENT.contains(status) && isOfBrowser(request));
    }

    /** By the Fetch standard, an {@code EventSource} request carries {@code no-cache}. */
    private static boolean isOfBrowser(Request request) {
        return has(request, "User-Agent", "Mozilla/") && has(request, "Cache-Control", "no-cache");
    }

    private static boolean has(Request request, String header, String part) {
        return request.header(header).filter(v -> v.contains(part)).isPresent();
    }
}
