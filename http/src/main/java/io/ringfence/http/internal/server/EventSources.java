package io.ringfence.http.internal.server;

import java.util.Set;

/**
 * Clients that come back by themselves after a stream that ended, and after nothing else: by its
 * standard a browser's {@code EventSource} gives up for good at any status but 200.
 */
public final class EventSources {
    /** Another try may succeed. */
    private static final Set<Integer> PASSING = Set.of(429, 504);

    private static final int UNAVAILABLE = 503;

    private EventSources() {}

    /**
     * Whether the client of a watch gets a stream that ends, in the place of that status. For 503
     * so does whoever asks for events; 429 and 504 stay what they are to programs.
     */
    public static boolean needStream(Request request, int status) {
        if (!has(request, "Accept", "text/event-stream")) return false;
        return status == UNAVAILABLE || (PASSING.contains(status) && isOfBrowser(request));
    }

    /** By the Fetch standard, what {@code EventSource} sends is never to be cached. */
    private static boolean isOfBrowser(Request request) {
        return has(request, "User-Agent", "Mozilla/") && has(request, "Cache-Control", "no-cache");
    }

    private static boolean has(Request request, String header, String part) {
        return request.header(header).filter(v -> v.contains(part)).isPresent();
    }
}
