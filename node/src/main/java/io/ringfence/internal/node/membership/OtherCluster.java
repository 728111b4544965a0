package io.ringfence.internal.node.membership;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.ringfence.ReplicaStatus;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether nodes outside this cluster belong to another one. An unresponsive node is
 * assumed to belong to none.
 */
public final class OtherCluster {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

    private final ActorSystem<?> system;

    /**
     * What one node reported about the requested groups.
     *
     * @param statuses of its replicas; none for a group that it does not host
     * @param complete whether it responded for every group
     */
    public record Response(List<ReplicaStatus> statuses, boolean complete) {
        public boolean isEmpty() {
            return statuses.isEmpty();
        }

        public boolean hasFoundedGroup() {
            return statuses.stream().anyMatch(status -> status.groupId().isPresent());
        }

        public boolean isInCluster() {
            return statuses.stream().anyMatch(OtherCluster::isInAnyCluster);
        }
    }

    public OtherCluster(ActorSystem<?> system) {
        this.system = system;
    }

    /** Requests the status of these groups from each node ({@code HOST:PORT}). Blocks. */
    public Map<String, Response> ask(List<String> nodes, List<String> groups) {
        Map<String, List<CompletableFuture<Optional<ReplicaStatus>>>> asked = new LinkedHashMap<>();
        for (String node : nodes) {
            asked.put(node, groups.stream().map(group -> ask(node, group)).toList());
        }
        Map<String, Response> responses = new LinkedHashMap<>();
        asked.forEach((node, pending) -> responses.put(node, await(pending)));
        return responses;
    }

    private static Response await(List<CompletableFuture<Optional<ReplicaStatus>>> pending) {
        List<ReplicaStatus> statuses = pending.stream().flatMap(p -> p.join().stream()).toList();
        return new Response(statuses, statuses.size() == pending.size());
    }

    private CompletableFuture<Optional<ReplicaStatus>> ask(String node, String group) {
        String path =
                "akka://%s@%s/system/%s/%s"
                        .formatted(
                                system.name(), node, GroupNodes.nameOf(group), GroupNodes.STATUS);
        ActorRef<StatusMessage> statusActor = ActorRefResolver.get(system).resolveActorRef(path);
        return AskPattern.<StatusMessage, StatusMessage.Reported>ask(
                        statusActor,
                        StatusMessage.Report::new,
                        RESPONSE_TIMEOUT,
                        system.scheduler())
                .handleAsync(
                        (reported, failure) ->
                                Optional.ofNullable(reported).map(StatusMessage.Reported::status),
                        Runnable::run)
                .toCompletableFuture();
    }

    /** Whether the node of that replica is in a cluster. */
    private static boolean isInAnyCluster(ReplicaStatus status) {
        return status.phase().isPresent() || status.serving() instanceof ServingState.Serving;
    }
}
