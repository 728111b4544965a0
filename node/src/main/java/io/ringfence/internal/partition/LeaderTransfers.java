package io.ringfence.internal.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ringfence.GroupHandle;
import io.ringfence.api.internal.client.PartitionRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An operator's transfer of the leaders of all partitions that have a replica on one node. */
public record LeaderTransfers(PartitionsView view, PartitionCalls calls, Duration within) {
    /**
     * The transfer of one partition.
     *
     * @param whyNot empty if the node leads, in that epoch
     */
    public record Result(int partition, String to, long epoch, Optional<String> whyNot) {}

    /** The operation of a replica. */
    static CompletionStage<JsonNode> run(GroupHandle<?, ?> replica, JsonNode parameters) {
        Duration within = Duration.ofMillis(parameters.path("withinMillis").asLong());
        return replica.transfer(parameters.path("to").asText(), within)
                .thenApply(
                        outcome ->
                                JsonNodeFactory.instance.numberNode(
                                        outcome.orElseThrow().epoch().value()));
    }

    /** Makes the node the leader of each of its partitions. */
    public CompletionStage<List<Result>> to(String node) {
        List<Integer> own = partitionsOn(node);
        return PartitionRouter.all(own.size(), i -> transfer(own.get(i), node));
    }

    /**
     * Makes other nodes the leaders of the node's partitions. Another node that leads already is
     * confirmed, so that it does not hand over to that node.
     */
    public CompletionStage<List<Result>> from(String node) {
        Map<Integer, String> leaders = new TreeMap<>();
        view.partitions().forEach(p -> view.leader(p).ifPresent(at -> leaders.put(p, at)));
        List<CompletionStage<Result>> all = new ArrayList<>();
        for (int p : partitionsOn(node)) {
            Optional<String> to =
                    view.leader(p).filter(at -> !at.equals(node)).or(() -> next(p, node, leaders));
            to.ifPresent(at -> leaders.put(p, at));
            Result none = new Result(p, "", 0, Optional.of("no other replica is ready to lead"));
            all.add(
                    to.map(at -> transfer(p, at))
                            .orElseGet(() -> CompletableFuture.completedFuture(none)));
        }
        return PartitionRouter.all(all.size(), all::get);
    }

    private Optional<String> next(int partition, String node, Map<Integer, String> leaders) {
        return view.table().rows().get(partition).nodes().stream()
                .filter(other -> !other.equals(node) && view.isReady(other, partition))
                .min(
                        Comparator.comparing(view.table()::isDraining)
                                .thenComparingInt(n -> Collections.frequency(leaders.values(), n)));
    }

    private List<Integer> partitionsOn(String node) {
        return view.partitions()
                .filter(p -> view.table().rows().get(p).nodes().contains(node))
                .boxed()
                .toList();
    }

    private CompletionStage<Result> transfer(int partition, String to) {
        JsonNode parameters =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("to", to)
                        .put("withinMillis", within.toMillis());
        return calls.call(partition, "transfer", parameters, within.plusSeconds(1))
                .thenApply(
                        answer ->
                                new Result(
                                        partition,
                                        to,
                                        answer.result().map(JsonNode::asLong).orElse(0L),
                                        Optional.of(answer.whyNot()).filter(s -> !s.isEmpty())));
    }
}
