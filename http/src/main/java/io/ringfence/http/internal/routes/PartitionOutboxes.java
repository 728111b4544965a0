package io.ringfence.http.internal.routes;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.routes.EachPartition.Result;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.status.PartitionsStatus;
import io.ringfence.internal.node.calls.FeedCall;
import io.ringfence.internal.node.calls.OperatorCall;
import io.ringfence.internal.node.calls.OutboxChange;
import io.ringfence.internal.node.calls.PartitionCalls;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.group.FeedCommands;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/outboxes} of a group with partitions. */
record PartitionOutboxes(HttpSettings settings, EachPartition each)
        implements OutboxRoutes.Outboxes {

    @Override
    public CompletionStage<Response> list(Request request) {
        Deadline end = Deadline.after(Requests.timeout(request, settings));
        NodePartitions<?, ?> node = each.current();
        return each.send(each.chosen(request), p -> node.statuses().outboxes(p, end))
                .thenApply(PartitionOutboxes::listed);
    }

    private static Response listed(List<Result<List<OutboxStatus>>> results) {
        List<Map<String, Object>> outboxes = new ArrayList<>();
        List<JsonObject> unanswered = new ArrayList<>();
        for (Result<List<OutboxStatus>> of : results) {
            if (of.outcome() instanceof Outcome.Done<List<OutboxStatus>> done) {
                outboxes.addAll(
                        PartitionsStatus.outboxes(of.partition(), of.name(), done.result()));
            } else {
                unanswered.add(of.named().and("reason", Problem.of(of.outcome()).detail()));
            }
        }
        return Json.response(
                200, JsonObject.with("outboxes", outboxes).and("unanswered", unanswered));
    }

    @Override
    public CompletionStage<Response> change(Request request, OperatorCall call) {
        return call.event() != null
                ? one(request, call)
                : all(request, new OutboxChange(call.action(), Optional.of(call.outbox())));
    }

    @Override
    public CompletionStage<Response> acceptAll(Request request) {
        return all(request, OutboxChange.ACCEPT_ALL);
    }

    @Override
    public CompletionStage<Response> change(Request request, FeedCall call) {
        Deadline end = Deadline.after(Duration.ofMillis(call.withinMillis()));
        Optional<Integer> chosen = each.chosen(request);
        PartitionCalls calls = each.calls();
        return call.check(calls)
                .thenCompose(
                        checked ->
                                checked instanceof Outcome.Done<?>
                                        ? each.send(chosen, p -> call.send(calls, p, end))
                                                .thenApply(results -> changed(call, results))
                                        : CompletableFuture.completedFuture(
                                                Problem.of(checked).response()));
    }

    private static Response changed(FeedCall call, List<Result<FeedCommands.Result>> results) {
        if (results.stream().allMatch(each -> each.outcome() instanceof Outcome.Rejected<?>)) {
            return Problem.of(results.get(0).outcome()).response();
        }
        if (results.stream()
                .noneMatch(
                        each ->
                                each.outcome()
                                        .map(FeedCommands.Result::found)
                                        .orElseGet(failed -> true))) {
            return Problem.badRequest(
                            "no partition keeps events for "
                                    + call.name()
                                    + ": see ringfence outbox list")
                    .response();
        }
        return EachPartition.report(new JsonObject(), results, done -> fields(call, done));
    }

    private static JsonObject fields(FeedCall call, FeedCommands.Result done) {
        JsonObject json = JsonObject.with("events", done.events());
        if (call.action() != FeedCall.Action.REWIND) return json;
        return json.and("keptSinceMillis", Optional.ofNullable(done.keptSinceMillis()))
                .and("stopped", done.stopped());
    }

    private CompletionStage<Response> one(Request request, OperatorCall call) {
        Optional<Integer> partition = each.chosen(request);
        if (partition.isEmpty()) {
            throw Refusal.badRequest(
                    "each partition has its own event ids: name the partition of this one with"
                            + " --partition, or with the parameter partition");
        }
        return Outcomes.toResponse(call.send(each.calls(), partition.get()), Outcomes::entry);
    }

    private CompletionStage<Response> all(Request request, OutboxChange change) {
        Deadline end = Deadline.after(Requests.timeout(request, settings));
        return each.send(each.chosen(request), p -> change.in(each.calls(), p, end))
                .thenApply(results -> changed(change, results));
    }

    private static Response changed(OutboxChange change, List<Result<Map<String, Long>>> results) {
        // The outboxes of messages exist only while they contain any.
        boolean mayBeMistyped =
                change.outbox()
                        .filter(
                                name ->
                                        !name.equals(Envelope.PARKED)
                                                && !name.equals(Envelope.HELD))
                        .filter(name -> !name.matches("to\\.\\d+"))
                        .isPresent();
        if (mayBeMistyped && results.stream().allMatch(PartitionOutboxes::lacksTheOutbox)) {
            return Problem.badRequest(
                            "no partition has an outbox of that name with events or a handler: see"
                                    + " ringfence outbox list")
                    .response();
        }
        return EachPartition.report(new JsonObject(), results, OutboxRoutes::changed);
    }

    private static boolean lacksTheOutbox(Result<Map<String, Long>> result) {
        return result.outcome().map(Map::isEmpty).orElseGet(failed -> false);
    }
}
