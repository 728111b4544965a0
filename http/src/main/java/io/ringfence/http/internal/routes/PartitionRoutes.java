package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.HostedPartitions;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.PartitionsJson;
import io.ringfence.http.internal.status.PartitionsStatus;
import io.ringfence.http.internal.status.StatusRoutes;
import io.ringfence.internal.node.calls.Freezing;
import io.ringfence.internal.node.calls.OperatorCall;
import io.ringfence.internal.node.calls.OperatorCall.Action;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** {@code /v1/partitions}: shows the placement, drains a node, and prepares a backup. */
public record PartitionRoutes(HttpSettings settings, String group, HostedPartitions<?, ?> hosted) {
    private static final Body.Limit BODY = Body.Limit.of("a drain request", 4 * 1024);
    private static final Response NOTHING = Json.response("{}");

    /** Adds these to the routes of the placement table, and makes those cover all partitions. */
    public void addTo(Routes routes) {
        routes.on("GET", "/v1/partitions", Access.STATUS, this::show)
                .on("POST", "/v1/partitions/drain", Access.OPERATE, this::drain)
                .on("POST", "/v1/partitions/snapshot", Access.OPERATE_DATA, this::snapshot)
                .on("POST", "/v1/partitions/freeze", Access.OPERATE_DATA, r -> freeze(r, true))
                .on("POST", "/v1/partitions/unfreeze", Access.OPERATE, r -> freeze(r, false))
                .on("GET", "/v1/backup", Access.OPERATE, this::refuseBackup);
        new OutboxRoutes(new PartitionOutboxes(settings, each())).addTo(routes);
        new PurgeRoute(settings, hosted).addTo(routes);
        extend(routes, "/v1/snapshot", settings, (p, within) -> current().mark(p, within));
        extend(routes, "/v1/leader/new-epoch", settings.forOperators(), call(Action.NEW_EPOCH));
        extend(routes, "/v1/leader/promote", settings.forOperators(), call(Action.NEW_EPOCH));
        extend(routes, "/v1/leader/step-down", settings.forOperators(), call(Action.STEP_DOWN));
        answerProbes(routes);
    }

    private NodePartitions<?, ?> current() {
        return each().current();
    }

    private EachPartition each() {
        return new EachPartition(group, hosted);
    }

    private CompletionStage<Response> show(Request request) {
        Optional<Integer> only = request.query("key").map(this::partitionOf);
        return StatusRoutes.withTimeout(
                PartitionsStatus.of(hosted).thenApply(status -> shown(status, only)));
    }

    /** An entity is placed by its kind and its key together. */
    private int partitionOf(String key) {
        String[] parts = key.split("/", 2);
        boolean namesEntity =
                parts.length == 2
                        && Internals.of(hosted).kindNames().contains(parts[0])
                        && !parts[1].isEmpty();
        if (hasEntities() && !namesEntity) {
            throw Refusal.badRequest(
                    "this group has entities: pass KIND/KEY, where KIND is one of "
                            + String.join(", ", Internals.of(hosted).kindNames()));
        }
        return Partition.of(key, hosted.count());
    }

    private Response shown(PartitionsStatus status, Optional<Integer> only) {
        IntStream shown = status.view().partitions().filter(p -> only.orElse(p) == p);
        return Json.response(
                200,
                new PartitionsJson(group, status.view())
                        .of(shown, status.health())
                        .and("entities", hasEntities()));
    }

    /**
     * Extends a route of the table to every partition. While the table serves, its fields stay in
     * the response.
     */
    private void extend(
            Routes routes,
            String path,
            HttpSettings limits,
            BiFunction<Integer, Duration, CompletionStage<Outcome<EntryId>>> send) {
        Routes.Handler table = handler(routes, "POST", path);
        routes.on(
                "POST",
                path,
                Access.OPERATE,
                (request, none) -> {
                    Duration within = Requests.timeout(request, limits);
                    CompletionStage<Response> own =
                            current().tableHandle().serving() instanceof ServingState.Serving
                                    ? table.handle(request, none)
                                    : CompletableFuture.completedFuture(NOTHING);
                    return own.thenCombine(
                            each().send(Optional.empty(), p -> send.apply(p, within)),
                            PartitionRoutes::extended);
                });
    }

    /** A command reads the members before it writes, to see whether the node reaches a leader. */
    private void answerProbes(Routes routes) {
        Routes.Handler table = handler(routes, "GET", "/v1/members");
        routes.on(
                "GET",
                "/v1/members",
                Access.STATUS,
                (request, none) ->
                        request.query("probe").isPresent() && current().serves()
                                ? CompletableFuture.completedFuture(NOTHING)
                                : table.handle(request, none));
    }

    private static Routes.Handler handler(Routes routes, String method, String path) {
        return routes.at(path).orElseThrow().endpoint().methods().get(method).handler();
    }

    private static Response extended(Response table, List<EachPartition.Result<EntryId>> results) {
        JsonObject body = new JsonObject();
        if (table.status() == 200) {
            Json.read(table.body().toByteArray())
                    .properties()
                    .forEach(field -> body.put(field.getKey(), field.getValue()));
        }
        return EachPartition.report(body, results, Json::entryId);
    }

    private BiFunction<Integer, Duration, CompletionStage<Outcome<EntryId>>> call(Action action) {
        return (p, in) -> new OperatorCall(action, "", null, in.toMillis()).send(each().calls(), p);
    }

    private CompletionStage<Response> drain(Request request) {
        Duration within = Requests.timeout(request, settings);
        return request.body(BODY, within)
                .thenApply(body -> Json.read(body.toByteArray()))
                .thenCompose(body -> submitDrain(body, within));
    }

    private CompletionStage<Response> submitDrain(JsonNode body, Duration within) {
        JsonNode cancel = body.path("cancel");
        if (!body.path("node").isTextual() || !(cancel.isMissingNode() || cancel.isBoolean())) {
            throw Refusal.badRequest("the body must be like {\"node\":\"r2\",\"cancel\":false}");
        }
        String node = body.path("node").asText();
        return Outcomes.toResponse(
                current().drain(node, !cancel.asBoolean(), within),
                done ->
                        Json.response(
                                200,
                                JsonObject.with("node", node)
                                        .and("draining", done.result().isDraining(node))
                                        .and("replicas", done.result().replicasOn(node))));
    }

    private boolean hasEntities() {
        return !Internals.of(hosted).kindNames().isEmpty();
    }

    private CompletionStage<Response> freeze(Request request, boolean frozen) {
        if (!hasEntities()) throw Refusal.badRequest(Freezing.NO_ENTITIES);
        long millis = Requests.timeout(request, settings.forOperators()).toMillis();
        Freezing call = new Freezing(frozen, millis);
        return each().send(Optional.empty(), p -> call.send(each().calls(), p))
                .thenApply(all -> EachPartition.report(new JsonObject(), all, Json::entryId));
    }

    private CompletionStage<Response> snapshot(Request request) {
        NodePartitions<?, ?> partitions = current();
        return Outcomes.toResponse(
                partitions.snapshotAll(Requests.timeout(request, settings.forOperators())),
                done -> {
                    PartitionsView view = partitions.view();
                    List<JsonObject> marks =
                            view.partitions()
                                    .mapToObj(p -> mark(view, p, done.result().get(p)))
                                    .toList();
                    return Json.response(
                            200, JsonObject.with("group", group).and("partitions", marks));
                });
    }

    private JsonObject mark(PartitionsView view, int p, EntryId at) {
        return JsonObject.with("name", Partition.name(group, p))
                .and("epoch", at.epoch().value())
                .and("index", at.index().value())
                .and("urls", view.urls(p));
    }

    /** The table alone is no backup of anything. */
    private CompletionStage<Response> refuseBackup(Request request) {
        throw Refusal.badRequest(
                "the group "
                        + group
                        + " has partitions: save them all with ringfence backup DIRECTORY");
    }
}
