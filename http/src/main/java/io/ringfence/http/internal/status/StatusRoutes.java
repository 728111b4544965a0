package io.ringfence.http.internal.status;

import io.ringfence.GroupHandle;
import io.ringfence.HostedPartitions;
import io.ringfence.Readiness;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Status, cluster and health of a node.
 *
 * @param names all groups on this server
 * @param partitions present if the group is their placement table
 */
public record StatusRoutes(
        OperatedGroup<?, ?> group,
        List<String> names,
        Optional<HostedPartitions<?, ?>> partitions) {
    /** The second path is that of Akka Management. */
    static final List<String> READY = List.of("/health/ready", "/ready");

    private static final int TIMEOUT_SECONDS = 5;

    public void addTo(Routes routes) {
        routes.on("GET", "/v1/status", Access.STATUS, request -> status())
                .on("GET", "/v1/cluster", Access.STATUS, request -> cluster())
                .on("GET", "/health/alive", Access.OPEN, request -> alive())
                .on("GET", "/health/serving", Access.OPEN, request -> serving());
        READY.forEach(path -> routes.on("GET", path, Access.OPEN, request -> ready()));
        // The path of Akka Management.
        routes.on("GET", "/alive", Access.OPEN, request -> alive());
    }

    private CompletionStage<Response> status() {
        CompletionStage<JsonObject> all =
                partitions.isEmpty()
                        ? CompletableFuture.completedFuture(new JsonObject())
                        : PartitionsStatus.of(partitions.get())
                                .thenApply(status -> status.summary().and("partitioned", true));
        return withTimeout(group.handle().status().thenCombine(all, this::own));
    }

    private Response own(ReplicaStatus status, JsonObject ofPartitions) {
        Map<String, Object> body = StatusJson.of(status);
        body.put(
                "failoverBound",
                StatusJson.of(LocalGroupHandle.of(group.handle()).failoverBound()));
        body.put("history", StatusJson.history(group.history(), System.nanoTime()));
        body.put("inspector", LocalGroupHandle.of(group.handle()).inspector().isPresent());
        if (names.size() > 1) body.put("groups", names);
        partitions
                .map(all -> Internals.of(all).kindNames())
                .filter(kinds -> !kinds.isEmpty())
                .ifPresent(kinds -> body.put("kinds", kinds));
        body.putAll(ofPartitions);
        return Json.response(200, body);
    }

    private CompletionStage<Response> cluster() {
        GroupHandle<?, ?> handle = group.handle();
        CompletionStage<Map<String, Object>> body =
                partitions.isEmpty()
                        ? handle.cluster()
                                .thenApply(
                                        all ->
                                                StatusJson.of(
                                                        all, group.serving(), strangers(handle)))
                        : PartitionsStatus.of(partitions.get())
                                .thenApply(PartitionsStatus::cluster);
        return withTimeout(body.thenApply(json -> Json.response(200, json)));
    }

    static List<ReplicaIdentity.Stranger> strangers(GroupHandle<?, ?> handle) {
        return ReplicaIdentity.of(handle).verdict().named();
    }

    /** Responds with 503 if the status fails, or takes long. */
    public static CompletionStage<Response> withTimeout(CompletionStage<Response> answer) {
        return answer.exceptionally(e -> Problem.notServing("no status: " + e).response())
                .toCompletableFuture()
                .completeOnTimeout(
                        Problem.notServing("no status within " + TIMEOUT_SECONDS + " s").response(),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    /**
     * Liveness fails only if a restart would help. Waiting for other nodes is no reason to restart.
     */
    private CompletionStage<Response> alive() {
        if (group.serving() instanceof ServingState.Poisoned s) {
            return answer(Problem.rejected(503, "failed: " + s.cause()).response());
        }
        return answer(
                partitions
                        .flatMap(
                                all -> Internals.of(all).current().flatMap(NodePartitions::failure))
                        .map(cause -> Problem.rejected(503, "failed: " + cause).response())
                        .orElseGet(() -> Json.response(200, Map.of("alive", true))));
    }

    /** Readiness: the node serves, and a rolling restart may take the next node down. */
    private CompletionStage<Response> ready() {
        if (!(group.serving() instanceof ServingState.Serving serving)) return serving();
        return withTimeout(group.handle().status().thenApply(status -> ready(serving, status)));
    }

    private static Response ready(ServingState.Serving serving, ReplicaStatus status) {
        Readiness readiness = Readiness.of(serving, status);
        return readiness.ready()
                ? Json.response(200, served(serving.epoch(), status))
                : Problem.notServing(readiness.reason()).response();
    }

    static JsonObject served(Term epoch, ReplicaStatus status) {
        Optional<String> heap = status.heap().flatMap(h -> h.warning(status.replica()));
        Optional<String> disk = status.process().flatMap(p -> p.diskWarning(status.replica()));
        return served(epoch, heap.or(() -> disk));
    }

    private static JsonObject served(Term epoch, Optional<String> warning) {
        JsonObject body = JsonObject.with("ready", true).and("epoch", epoch.value());
        warning.ifPresent(text -> body.put("warning", text));
        return body;
    }

    /** Whether this node can serve requests, if only by forwarding them. */
    private CompletionStage<Response> serving() {
        ServingState serving = group.serving();
        if (serving instanceof ServingState.Serving s) {
            return answer(Json.response(200, served(s.epoch(), Optional.empty())));
        }
        if (serving instanceof ServingState.NotServing s) {
            return answer(Problem.notServing(s.reason()).response());
        }
        if (serving instanceof ServingState.Poisoned s) {
            return answer(Problem.rejected(503, "failed: " + s.cause()).response());
        }
        throw new AssertionError("no answer for " + serving);
    }

    private static CompletionStage<Response> answer(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
