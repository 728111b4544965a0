package io.ringfence.internal.client;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of the latest group that has responded. Each request repeats it, so that the nodes
 * of an earlier or another group of that name reject the request. Thread-safe.
 */
final class KnownGroup {
    private static final String HEADER = "Ringfence-Group";
    private static final Pattern IDENTITY = Pattern.compile("(\\d{1,18})/[!-~]+");

    private volatile String identity = "";
    private long generation = -1;

    HttpRequest addTo(HttpRequest request) {
        String known = identity;
        return known.isEmpty() ? request : request.header(HEADER, known);
    }

    void learn(HttpResponse response) {
        Optional<String> named = response.header(HEADER);
        if (named.isPresent() && !named.get().equals(identity)) learn(named.get());
    }

    private synchronized void learn(String named) {
        Matcher parts = IDENTITY.matcher(named);
        if (!parts.matches() || Long.parseLong(parts.group(1)) <= generation) return;
        generation = Long.parseLong(parts.group(1));
        identity = named;
    }
}
