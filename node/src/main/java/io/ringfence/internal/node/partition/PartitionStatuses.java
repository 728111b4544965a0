package io.ringfence.internal.node.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.AskPattern;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.replica.context.ReplicaStatusMapper;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.partition.Row;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the replicas of partitions for their status, as the replicas of one group ask each other.
 * Nodes of every release respond to that. Nothing completes exceptionally. Thread-safe.
 */
public final class PartitionStatuses {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final PartitionHost<?, ?> host;
    private final Supplier<PartitionsView> view;

    PartitionStatuses(PartitionHost<?, ?> host, Supplier<PartitionsView> view) {
        this.host = host;
        this.view = view;
    }

    /** Waits for no leader, and for a replica twice {@code ringfence.status-timeout}. */
    public CompletionStage<List<PartitionStatus>> all() {
        GroupNodes nodes = nodes();
        return PartitionRouter.all(host.count(), p -> of(p, nodes));
    }

    /** The outboxes as the partition's leader sees them. Waits for a leader. */
    public CompletionStage<Outcome<List<OutboxStatus>>> outboxes(int partition, Deadline end) {
        return of(partition, nodes()).thenCompose(status -> outboxes(status, end));
    }

    private CompletionStage<Outcome<List<OutboxStatus>>> outboxes(
            PartitionStatus status, Deadline end) {
        Optional<ReplicaStatus> leader = status.leader();
        if (leader.isPresent()) {
            return CompletableFuture.completedFuture(
                    new Outcome.Done<>(status.outboxes(), leader.get().last()));
        }
        if (end.isOver()) {
            return Requester.rejected(new Rejection.NotServing(status.whyNoLeader().orElseThrow()));
        }
        return Callbacks.after(RETRY_INTERVAL)
                .thenCompose(waited -> outboxes(status.partition(), end));
    }

    private GroupNodes nodes() {
        return GroupNodes.of(host.system(), host.table().shared());
    }

    private CompletionStage<PartitionStatus> of(int partition, GroupNodes nodes) {
        PartitionsView now = view.get();
        String name = host.nameOf(partition);
        List<ReplicaId> holders =
                now.table().nodes().keySet().stream()
                        .filter(node -> holds(now, node, partition))
                        .map(ReplicaId::of)
                        .toList();
        return PartitionRouter.all(holders.size(), n -> ask(name, holders.get(n), nodes))
                .thenApply(replicas -> new PartitionStatus(partition, name, replicas));
    }

    /** This node's copy of the table may be behind. */
    private static boolean holds(PartitionsView view, String node, int partition) {
        List<Row> rows = view.table().rows();
        return (partition < rows.size() && rows.get(partition).nodes().contains(node))
                || view.runs(node, partition);
    }

    private CompletionStage<ReplicaStatus> ask(String name, ReplicaId replica, GroupNodes nodes) {
        ReplicaStatus unknown = ReplicaStatusMapper.unknown("", name, replica);
        if (!nodes.reachable().contains(replica)) return CompletableFuture.completedFuture(unknown);
        // The other side waits up to one status timeout for its replica.
        Duration timeout = host.table().shared().settings().statusTimeout().multipliedBy(2);
        return CompletableFuture.completedFuture(nodes.node(replica).orElseThrow().address())
                .thenCompose(address -> report(address, name, timeout))
                .thenApply(StatusMessage.Reported::status)
                // The timeout of the ask ends with the actor system.
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(silent -> unknown);
    }

    private CompletionStage<StatusMessage.Reported> report(
            String address, String name, Duration timeout) {
        ActorRef<StatusMessage> status =
                ActorRefResolver.get(host.system())
                        .resolveActorRef(GroupNodes.pathOf(address, name) + GroupNodes.STATUS);
        return AskPattern.ask(
                status, StatusMessage.Report::new, timeout, host.system().scheduler());
    }
}
