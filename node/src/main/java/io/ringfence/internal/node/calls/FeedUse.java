package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Asks a node whether its release has a consumer, a history or a retention of that name. */
record FeedUse(String name) implements PartitionCalls.NodeCall<FeedUse.Use> {

    /**
     * @param retentionMillis null if the node runs no replica
     */
    record Use(boolean used, Long retentionMillis) {}

    @Override
    public Use serve(NodePartitions<?, ?> node) {
        return IntStream.range(0, node.host().count())
                .mapToObj(node::running)
                .flatMap(Optional::stream)
                .findFirst()
                .map(replica -> use(replica.shared().effects()))
                .orElse(new Use(false, null));
    }

    /** A table may stay without its history. */
    private Use use(GroupEffects effects) {
        Optional<Subscription> declared = effects.declaration(name);
        boolean handles = effects.hasHandler(name) && !name.startsWith(OutboxStatus.TABLE);
        return new Use(
                declared.isPresent() || handles,
                declared.map(Subscription::retentionMillis).orElse(0L));
    }

    /** Why the nodes that are up do not agree to a removal. Never completes exceptionally. */
    CompletionStage<Optional<Rejection>> whyKept(PartitionCalls calls, Duration within) {
        List<String> nodes = calls.partitions().view().up().stream().sorted().toList();
        return PartitionRouter.all(
                        nodes.size(), n -> calls.call(nodes.get(n), 0, this, Use.class, within))
                .thenApply(this::whyKept);
    }

    private Optional<Rejection> whyKept(List<PartitionCalls.Answer<Use>> answers) {
        for (var each : answers) {
            if (each.result().isEmpty()) {
                return Optional.of(new Rejection.NotServing(each.whyNot()));
            }
            if (each.result().get().used() && !name.startsWith(Streams.KEPT)) {
                String why =
                        "the node %s still has %s: first deploy a release without it on all nodes";
                String what =
                        name.startsWith(OutboxStatus.TABLE) ? "the history of " : "a handler for ";
                return Optional.of(
                        new Rejection.BadRequest(why.formatted(each.node(), what + name)));
            }
        }
        long retentions =
                answers.stream()
                        .map(each -> each.result().orElseThrow().retentionMillis())
                        .filter(Objects::nonNull)
                        .distinct()
                        .count();
        if (retentions <= 1) return Optional.empty();
        return Optional.of(
                new Rejection.BadRequest(
                        "the nodes have different retentions: first deploy the release on all"
                                + " nodes"));
    }
}
