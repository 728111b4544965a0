package io.ringfence.http.internal.status;

import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.Readiness;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The readiness of a node with several groups, or with partitions. */
public final class NodeReadinessRoutes {
    private NodeReadinessRoutes() {}

    /** Has no routes for a single group, whose own routes say the same. */
    public static Routes of(List<HostedGroup<?, ?>> groups) {
        HostedGroup<?, ?> first = groups.get(0);
        Routes routes = new Routes(first.name());
        if (groups.size() > 1) addReady(groups, routes);
        return routes;
    }

    /** Replaces the routes of the placement table, which may have no majority while they serve. */
    public static void addForPartitions(HostedGroup<?, ?> group, Routes routes) {
        addReady(List.of(group), routes);
        routes.on("GET", "/health/serving", Access.OPEN, request -> serving(group));
    }

    private static CompletionStage<Response> serving(HostedGroup<?, ?> group) {
        boolean serves =
                group.partitions()
                        .flatMap(all -> Internals.of(all).current())
                        .filter(all -> all.serves())
                        .isPresent();
        return serves
                ? response(new Readiness(true, ""), group)
                : group.readiness().thenCompose(why -> response(why, group));
    }

    private static void addReady(List<HostedGroup<?, ?>> groups, Routes routes) {
        for (String path : StatusRoutes.READY) {
            routes.on(
                    "GET",
                    path,
                    Access.OPEN,
                    request ->
                            HostedGroup.readinessOf(groups)
                                    .thenCompose(all -> response(all, groups.get(0))));
        }
    }

    private static CompletionStage<Response> response(Readiness all, HostedGroup<?, ?> first) {
        if (!all.ready()) {
            return CompletableFuture.completedFuture(Problem.notServing(all.reason()).response());
        }
        Term epoch = first.serving() instanceof ServingState.Serving s ? s.epoch() : Term.ZERO;
        return StatusRoutes.withTimeout(
                first.handle()
                        .thenCompose(GroupHandle::status)
                        .thenApply(status -> served(StatusRoutes.served(epoch, status), first)));
    }

    private static Response served(JsonObject body, HostedGroup<?, ?> first) {
        if (first.partitions().isPresent()) body.put("partitioned", true);
        return Json.response(200, body);
    }
}
