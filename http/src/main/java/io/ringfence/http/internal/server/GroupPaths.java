package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.Response;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Routes to one of several groups by a path prefix, as in {@code /groups/NAME/v1/status}.
 *
 * @param node the routes without a prefix that concern all groups
 * @param first the group that serves the other paths without a prefix
 */
public record GroupPaths(Map<String, Site> groups, Routes node, String first) implements Site {
    private static final Pattern GROUP = Pattern.compile("/groups/([A-Za-z0-9_-]{1,64})(/.*)?");

    @Override
    public Optional<Found> at(String path) {
        if (!path.startsWith("/groups/")) return node.at(path).or(() -> groups.get(first).at(path));
        Matcher named = GROUP.matcher(path);
        if (!named.matches()) return Optional.empty();
        String name = named.group(1);
        Site routes = groups.get(name);
        if (routes == null) return Optional.empty();
        return named.group(2) == null ? Optional.of(toPage(name)) : routes.at(named.group(2));
    }

    /** Redirects to a trailing slash, which the status page's relative URLs need. */
    private static Found toPage(String name) {
        Response moved = Response.withoutBody(302).with("Location", name + "/");
        Routes.Handler moves = (request, none) -> CompletableFuture.completedFuture(moved);
        return new Found(new Endpoint("/", Map.of("GET", new Route(Access.OPEN, moves))), "", name);
    }

    /** The path without its group prefix. */
    static String withinGroup(String path) {
        Matcher named = GROUP.matcher(path);
        return named.matches() && named.group(2) != null ? named.group(2) : path;
    }
}
