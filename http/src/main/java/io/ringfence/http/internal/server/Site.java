package io.ringfence.http.internal.server;

import io.ringfence.http.internal.server.Routes.Handler;
import java.util.Map;
import java.util.Optional;

/** Resolves paths to routes. */
public interface Site {
    /**
     * The routes at one path.
     *
     * @param label the route label in metrics
     * @param methods the routes by HTTP method; GET includes HEAD
     */
    record Endpoint(String label, Map<String, Route> methods) {}

    /** One method at one path. */
    record Route(Access access, Handler handler) {}

    /**
     * @param name the value of the path's placeholder
     * @param group the group that the path belongs to
     */
    record Found(Endpoint endpoint, String name, String group) {}

    /** Looks up a path that is still percent-encoded. */
    Optional<Found> at(String path);
}
