package io.ringfence.http.internal.routes;

import io.ringfence.ReplicaStatus;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.ReleaseJson;
import io.ringfence.protocol.EntryId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/activate} activates the release that all nodes run. */
record ActivationRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
    void addTo(Routes routes) {
        routes.on("POST", "/v1/activate", Access.OPERATE, this::activate);
    }

    private CompletionStage<Response> activate(Request request) {
        Deadline deadline = Deadline.after(Requests.timeout(request, settings));
        return group.toLeader()
                .activate(deadline.timeout())
                .thenCompose(outcome -> activated(outcome, deadline));
    }

    /** This node's replica says what is active, once it has the entry. */
    private CompletionStage<Response> activated(Outcome<EntryId> outcome, Deadline deadline) {
        if (!(outcome instanceof Outcome.Done<EntryId> done)) {
            return CompletableFuture.completedFuture(Problem.of(outcome).response());
        }
        return new LeaderWatch(group)
                .await(status -> status.commitIndex() >= done.at().index().value(), deadline)
                .thenApply(status -> response(done.at(), status));
    }

    private static Response response(EntryId at, Optional<ReplicaStatus> status) {
        Map<String, Object> body = new LinkedHashMap<>(Json.entryId(at));
        status.flatMap(ReplicaStatus::versions).map(ReleaseJson::active).ifPresent(body::putAll);
        return Json.response(200, body);
    }
}
