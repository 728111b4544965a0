package io.ringfence.http.internal.status;

import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.Readiness;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The readiness of a node with several groups, at the paths without a group's name. */
public final class NodeReadinessRoutes {
    private NodeReadinessRoutes() {}

    /** Has no routes for a single group without partitions, whose own routes say the same. */
    public static Routes of(List<HostedGroup<?, ?>> groups) {
        HostedGroup<?, ?> first = groups.get(0);
        Routes routes = new Routes(first.name());
        if (groups.size() == 1 && first.partitions().isEmpty()) return routes;
        for (String path : StatusRoutes.READY) {
            routes.on(
                    "GET",
                    path,
                    Access.OPEN,
                    request ->
                            HostedGroup.readinessOf(groups)
                                    .thenCompose(all -> response(all, first)));
        }
        return routes;
    }

    private static CompletionStage<Response> response(Readiness all, HostedGroup<?, ?> first) {
        if (!all.ready()) {
            return CompletableFuture.completedFuture(Problem.notServing(all.reason()).response());
        }
        Term epoch = first.serving() instanceof ServingState.Serving s ? s.epoch() : Term.ZERO;
        return StatusRoutes.withTimeout(
                first.handle()
                        .thenCompose(GroupHandle::status)
                        .thenApply(status -> StatusRoutes.served(epoch, status)));
    }
}
