package io.ringfence.http.internal.status;

import io.ringfence.Readiness;
import io.ringfence.ReplicaStatus;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Status, cluster and health of a node. */
public final class StatusRoutes {
    /** The second path is that of Akka Management. */
    static final List<String> READY = List.of("/health/ready", "/ready");

    private static final int TIMEOUT_SECONDS = 5;

    private final OperatedGroup<?, ?> group;
    private final List<String> names;

    /**
     * @param names all groups on this server
     */
    public StatusRoutes(OperatedGroup<?, ?> group, List<String> names) {
        this.group = group;
        this.names = names;
    }

    public void addTo(Routes routes) {
        on(routes, "/v1/status", Access.STATUS, this::status);
        on(routes, "/v1/cluster", Access.STATUS, this::cluster);
        on(routes, "/health/alive", Access.OPEN, this::alive);
        READY.forEach(path -> on(routes, path, Access.OPEN, this::ready));
        on(routes, "/health/serving", Access.OPEN, this::serving);
        // The path of Akka Management.
        on(routes, "/alive", Access.OPEN, this::alive);
    }

    private static void on(
            Routes routes, String path, Access access, Supplier<CompletionStage<Response>> answer) {
        routes.on("GET", path, access, request -> answer.get());
    }

    private CompletionStage<Response> status() {
        return withTimeout(group.handle().status().thenApply(this::own));
    }

    private Response own(ReplicaStatus status) {
        Map<String, Object> body = StatusJson.of(status);
        body.put("failoverBound", StatusJson.of(group.handle().failoverBound()));
        body.put("history", StatusJson.history(group.history(), System.nanoTime()));
        if (names.size() > 1) body.put("groups", names);
        return Json.response(200, body);
    }

    private CompletionStage<Response> cluster() {
        return withTimeout(
                group.handle()
                        .cluster()
                        .thenApply(all -> Json.response(200, StatusJson.of(all, group.serving()))));
    }

    static CompletionStage<Response> withTimeout(CompletionStage<Response> answer) {
        CompletableFuture<Response> first = new CompletableFuture<>();
        answer.whenComplete(
                (response, failure) ->
                        first.complete(
                                failure == null
                                        ? response
                                        : Problem.notServing("no status: " + failure).response()));
        return first.completeOnTimeout(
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
        return answer(Json.response(200, Map.of("alive", true)));
    }

    /** Readiness: the node serves, and a rolling restart may take the next node down. */
    private CompletionStage<Response> ready() {
        if (!(group.serving() instanceof ServingState.Serving serving)) return serving();
        return withTimeout(group.handle().status().thenApply(status -> ready(serving, status)));
    }

    private static Response ready(ServingState.Serving serving, ReplicaStatus status) {
        Readiness readiness = Readiness.of(serving, status);
        return readiness.ready()
                ? served(serving.epoch(), status)
                : Problem.notServing(readiness.reason()).response();
    }

    static Response served(Term epoch, ReplicaStatus status) {
        return served(epoch, status.heap().flatMap(heap -> heap.warning(status.replica())));
    }

    private static Response served(Term epoch, Optional<String> warning) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("ready", true);
        body.put("epoch", epoch.value());
        warning.ifPresent(text -> body.put("warning", text));
        return Json.response(200, body);
    }

    /** Whether this node can serve requests, if only by forwarding them. */
    private CompletionStage<Response> serving() {
        ServingState serving = group.serving();
        if (serving instanceof ServingState.Serving s) {
            return answer(served(s.epoch(), Optional.empty()));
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
