package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.node.calls.LeaderTransfers;
import io.ringfence.internal.node.calls.LeaderTransfers.Result;
import io.ringfence.internal.node.calls.PartitionCalls;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** {@code /v1/leader/transfer} of a group with partitions, which moves the leaders of all. */
public record PartitionTransferRoutes(HttpSettings settings, HostedGroup<?, ?> group) {
    private static final Body.Limit BODY = Body.Limit.of("a request to move the leaders", 4096);

    /** Replaces the route of the placement table. */
    public void addTo(Routes routes) {
        routes.on("POST", "/v1/leader/transfer", Access.OPERATE, request -> transfer(request));
    }

    private CompletionStage<Response> transfer(Request request) {
        Duration within = Requests.timeout(request, settings.forOperators());
        return request.body(BODY, within)
                .thenCompose(body -> transfer(Json.read(body.toByteArray()), within));
    }

    private CompletionStage<Response> transfer(JsonNode body, Duration within) {
        String to = body.path("to").asText();
        String from = body.path("from").asText();
        if (to.isEmpty() == from.isEmpty()) {
            throw Refusal.badRequest("the body must be like {\"to\":\"r2\"} or {\"from\":\"r2\"}");
        }
        PartitionCalls calls =
                group.partitions()
                        .flatMap(all -> Internals.of(all).calls())
                        .filter(all -> !all.partitions().view().table().rows().isEmpty())
                        .orElseThrow(() -> new Refusal(Problem.notServing("the node is starting")));
        PartitionsView view = calls.partitions().view();
        Set<String> nodes = view.table().nodes().keySet();
        if (!nodes.contains(to + from)) {
            String why = "there is no such node; the nodes are " + String.join(", ", nodes);
            throw new Refusal(Problem.rejected(409, why));
        }
        var transfers = new LeaderTransfers(view, calls, within);
        if (to.isEmpty()) {
            return transfers
                    .from(from)
                    .thenApply(all -> response(all, JsonObject.with("from", from)));
        }
        return transfers
                .to(to)
                .thenCombine(
                        transferTable(to, within),
                        (all, epoch) ->
                                response(all, JsonObject.with("epoch", epoch).and("leader", to)));
    }

    /** The status names the table's leader, so that follows if the node has a vote. */
    private CompletionStage<Long> transferTable(String to, Duration within) {
        Optional<? extends GroupHandle<?, ?>> table = Internals.of(group).current();
        if (table.isEmpty() || !(group.serving() instanceof ServingState.Serving now)) {
            return CompletableFuture.completedFuture(0L);
        }
        return table.get()
                .transfer(to, within)
                .thenApply(
                        outcome ->
                                outcome instanceof Outcome.Done<?> done
                                        ? done.at().epoch().value()
                                        : now.epoch().value());
    }

    private Response response(List<Result> all, JsonObject body) {
        List<JsonObject> each = all.stream().map(this::json).toList();
        String failures =
                all.stream()
                        .filter(r -> r.epoch().isEmpty())
                        .map(r -> name(r) + ": " + r.whyNot())
                        .collect(Collectors.joining("; "));
        return failures.isEmpty()
                ? Json.response(200, body.and("partitions", each))
                : Problem.unknown("not all leaders were transferred. " + failures)
                        .with("partitions", each)
                        .response();
    }

    private JsonObject json(Result result) {
        JsonObject json =
                JsonObject.with("partition", result.partition()).and("name", name(result));
        return result.epoch().isEmpty()
                ? json.and("outcome", "unknown").and("reason", result.whyNot())
                : json.and("outcome", "done")
                        .and("leader", result.to())
                        .and("epoch", result.epoch().get());
    }

    private String name(Result result) {
        return Partition.name(group.name(), result.partition());
    }
}
