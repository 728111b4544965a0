package io.ringfence.http.internal.server;

import io.ringfence.http.internal.server.Routes.Handler;
import java.util.Map;
import java.util.Optional;

/** All that a server has, by path. */
public interface Site {
    /**
     * What there is at a path.
     *
     * @param counted the name under which its requests are counted
     * @param methods by which it can be asked; GET includes HEAD
     */
    record Place(String counted, Map<String, Route> methods) {}

    /** One method at one path. */
    record Route(Access access, Handler handler) {}

    /**
     * @param name what the path has in the place of a name
     * @param group the name of the group that the path belongs to
     */
    record Found(Place place, String name, String group) {}

    /**
     * @param path as it was sent
     */
    Optional<Found> at(String path);
}
