package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.group.RunningReplica;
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
     * @param epoch in which the node leads; empty if the transfer has failed
     */
    public record Result(int partition, String to, Optional<Long> epoch, String whyNot) {}

    /** The response is the epoch in which that node leads. */
    record Request(String to, long withinMillis) implements PartitionCalls.Call<Long> {
        @Override
        public CompletionStage<Long> serve(RunningReplica<?, ?> replica) {
            return replica.handle()
                    .transfer(to, Duration.ofMillis(withinMillis))
                    .thenApply(outcome -> outcome.orElseThrow().epoch().value());
        }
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
            var none = new Result(p, "", Optional.empty(), "no other replica is ready to lead");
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
        Request request = new Request(to, within.toMillis());
        return calls.call(partition, request, Long.class, within.plus(PartitionCalls.GRACE))
                .thenApply(answer -> new Result(partition, to, answer.result(), answer.whyNot()));
    }
}
