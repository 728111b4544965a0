package io.ringfence.http.internal.routes;

import io.ringfence.HostedPartitions;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Request;
import io.ringfence.internal.node.calls.PartitionCalls;
import io.ringfence.internal.node.partition.NodePartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sends an operator's request to the partitions that it means, and reports each of them. */
record EachPartition(String group, HostedPartitions<?, ?> hosted) {

    record Result<T>(int partition, String name, Outcome<T> outcome) {

        JsonObject named() {
            return JsonObject.with("partition", partition).and("name", name);
        }
    }

    NodePartitions<?, ?> current() {
        return calls().partitions();
    }

    PartitionCalls calls() {
        return Internals.of(hosted)
                .calls()
                .orElseThrow(() -> new Refusal(Problem.notServing("the node is starting")));
    }

    /** The parameter {@code partition}, which is a number or a name. */
    Optional<Integer> chosen(Request request) {
        return request.query("partition").map(this::number);
    }

    /** For that parameter at any other address. */
    static Refusal notPartitioned() {
        return Refusal.badRequest(
                "a partition can be named only at the address of a group with partitions");
    }

    private int number(String text) {
        for (int p = 0; p < hosted.count(); p++) {
            if (text.equals(Integer.toString(p)) || text.equals(Partition.name(group, p))) return p;
        }
        throw Refusal.badRequest(
                "the partition is '%s', but must be from 0 to %d"
                        .formatted(text, hosted.count() - 1));
    }

    /** Sends to the chosen partition, or else to all. */
    <T> CompletionStage<List<Result<T>>> send(
            Optional<Integer> chosen, IntFunction<CompletionStage<Outcome<T>>> send) {
        int[] meant =
                IntStream.range(0, hosted.count()).filter(p -> chosen.orElse(p) == p).toArray();
        return PartitionRouter.all(
                meant.length, n -> send.apply(meant[n]).thenApply(o -> result(meant[n], o)));
    }

    private <T> Result<T> result(int partition, Outcome<T> outcome) {
        return new Result<>(partition, Partition.name(group, partition), outcome);
    }

    /**
     * Adds the results to the body. If a partition has failed, the outcome is unknown, because
     * others may have changed.
     */
    static <T> Response report(
            JsonObject body, List<Result<T>> results, Function<T, Map<String, Object>> fields) {
        List<JsonObject> all = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        for (Result<T> each : results) {
            JsonObject json = each.named();
            if (each.outcome() instanceof Outcome.Done<T> done) {
                json.and("outcome", "done").putAll(fields.apply(done.result()));
            } else {
                Problem problem = Problem.of(each.outcome());
                json.and("outcome", problem.outcome()).and("reason", problem.detail());
                failed.add(each.name());
            }
            all.add(json);
        }
        if (failed.isEmpty()) return Json.response(200, body.and("partitions", all));
        String detail =
                "%d of %d partitions have not confirmed it: %s. Repeat it once they serve"
                        .formatted(failed.size(), all.size(), String.join(", ", failed));
        return Problem.unknown(detail).with("partitions", all).response();
    }
}
