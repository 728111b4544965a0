package io.ringfence.http;

import com.typesafe.config.Config;
import io.ringfence.HostedGroup;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.routes.WatchFeed;
import io.ringfence.http.internal.routes.WatchRoutes;
import io.ringfence.http.internal.routes.WatchSlots;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Adds the watches of an application's own state machines to a running server. Thread-safe. */
final class MachineWatches {
    private final HttpSettings settings;
    private final WatchSlots slots;
    private final Map<HostedGroup<?, ?>, Routes> routes;

    MachineWatches(Config config, Map<HostedGroup<?, ?>, Routes> routes) {
        this.settings = HttpSettings.of(config);
        this.slots = new WatchSlots(config.getInt("ringfence.http.watches"));
        this.routes = routes;
    }

    synchronized <C, R> void add(WatchRoute<C, R> route) {
        String path = "/v1/watch/" + route.name();
        Routes own = routes.get(route.group());
        if (own == null) {
            throw new IllegalArgumentException(
                    "the group " + route.group().name() + " belongs to another host");
        }
        if (own.at(path).isPresent()) {
            throw new IllegalArgumentException(
                    "the group " + route.group().name() + " already has a watch at " + path);
        }
        WatchFeed<C, R> feed =
                new WatchFeed.OfMachine<>(
                        request -> route.query().apply(request::query),
                        route.data().orElseGet(() -> json(route.group())));
        WatchRoutes<C, R> watches =
                new WatchRoutes<>(settings, OperatedGroup.of(route.group(), false), feed, slots);
        own.on(
                "GET",
                path,
                route.open() ? Access.OPEN : Access.to(Right.READ_KEYS),
                request ->
                        watches.answer(request)
                                .thenApply(
                                        response -> withCors(response, request, route.origins())));
    }

    private static <C, R> Function<R, String> json(HostedGroup<C, R> group) {
        Codec<C, R> codec = group.machine().codec();
        if (!MachineFormats.isJson(codec)) {
            throw new IllegalArgumentException(
                    "the state machine of the group "
                            + group.name()
                            + " has a codec of its own: give the text of a reply with"
                            + " WatchRoute.withData");
        }
        return reply -> new String(codec.encodeReply(reply), StandardCharsets.UTF_8);
    }

    private static Response withCors(Response response, Request request, Set<String> origins) {
        if (origins.isEmpty()) return response;
        Response varying = response.with("Vary", "Origin");
        return request.header("Origin")
                .filter(origin -> origins.contains(origin) || origins.contains("*"))
                .map(origin -> varying.with("Access-Control-Allow-Origin", origin))
                .orElse(varying);
    }
}
