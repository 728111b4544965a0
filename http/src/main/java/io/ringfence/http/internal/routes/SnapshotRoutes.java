package io.ringfence.http.internal.routes;

import io.ringfence.http.HttpSettings;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** {@code /v1/snapshot}: a snapshot on demand. */
final class SnapshotRoutes {
    private final HttpSettings settings;
    private final OperatedGroup<?, ?> group;

    SnapshotRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
        this.settings = settings;
        this.group = group;
    }

    void addTo(Routes routes) {
        routes.on("POST", "/v1/snapshot", Access.OPERATE, this::take);
    }

    private CompletionStage<Response> take(Request request) {
        Duration within = Requests.timeout(request, settings);
        // The body is ignored.
        return Outcomes.toResponse(
                group.toLeader().snapshot(within),
                within,
                done -> Json.response(200, Json.entryId(done.result())));
    }
}
