package io.ringfence.internal.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.JsonExchange;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Calls a named operation on the replica of a partition, on whichever node that runs. A call is
 * sent once, and never completes exceptionally. Thread-safe.
 */
public final class PartitionCalls {
    /** What a replica does for another node. Nodes of other releases call it by its name. */
    interface Operation {
        /** Must not block. The message of a failure is the reason that the caller gets. */
        CompletionStage<? extends JsonNode> run(RunningReplica<?, ?> replica, JsonNode parameters);
    }

    /**
     * @param node that was asked; empty if no reachable node has a replica
     * @param whyNot empty if there is a result
     */
    public record Answer(int partition, String node, Optional<JsonNode> result, String whyNot) {}

    private static final Map<String, Operation> OPERATIONS =
            Map.of(
                    OperatorCall.NAME,
                    (replica, parameters) -> OperatorCall.serve(replica.handle(), parameters),
                    PartitionsInspector.OPERATION,
                    (replica, parameters) ->
                            PartitionsInspector.serve(replica.handle(), parameters),
                    Freezing.NAME,
                    Freezing::serve,
                    "transfer",
                    (replica, parameters) -> LeaderTransfers.run(replica.handle(), parameters));

    private final PartitionHost<?, ?> host;
    private final Supplier<PartitionsView> view;
    private final IntFunction<Optional<? extends RunningReplica<?, ?>>> replicas;
    private final JsonExchange exchange;

    PartitionCalls(
            PartitionHost<?, ?> host,
            Supplier<PartitionsView> view,
            IntFunction<Optional<? extends RunningReplica<?, ?>>> replicas) {
        this.host = host;
        this.view = view;
        this.replicas = replicas;
        this.exchange =
                new JsonExchange(host.system(), "ringfence.calls-" + host.group(), this::serve);
    }

    /** Asks the node that leads the partition, or else another one that has a replica. */
    public CompletionStage<Answer> call(
            int partition, String operation, JsonNode parameters, Duration within) {
        Optional<String> node = nodeFor(partition);
        if (node.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Answer(
                            partition, "", Optional.empty(), "no reachable node runs a replica"));
        }
        ObjectNode request = object().put("partition", partition).put("operation", operation);
        return send(node.get(), request.set("parameters", parameters), within)
                .toCompletableFuture()
                .orTimeout(within.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> failed(failure, node.get()))
                .thenApply(
                        response ->
                                new Answer(
                                        partition,
                                        node.get(),
                                        Optional.ofNullable(response.get("result")),
                                        response.path("whyNot").asText()));
    }

    private Optional<String> nodeFor(int partition) {
        PartitionsView now = view.get();
        return now.leader(partition)
                .or(() -> replicas.apply(partition).map(own -> host.here()))
                .or(
                        () ->
                                now.up().stream()
                                        .filter(node -> runs(now, node, partition))
                                        .max(Comparator.naturalOrder()));
    }

    private static boolean runs(PartitionsView view, String node, int partition) {
        return view.replica(node, partition)
                .filter(replica -> !replica.role().equals(NodeReport.DELETING))
                .isPresent();
    }

    private CompletionStage<JsonNode> send(String node, JsonNode request, Duration within) {
        if (node.equals(host.here())) return serve(request);
        return GroupNodes.of(host.system(), host.table().shared())
                .node(ReplicaId.of(node))
                .map(member -> exchange.send(member.address(), request, within))
                .orElseGet(() -> refused(node + " is not in the cluster"));
    }

    private CompletionStage<JsonNode> serve(JsonNode request) {
        Operation operation = OPERATIONS.get(request.path("operation").asText());
        if (operation == null) return refused(host.here() + " runs an earlier release");
        Optional<? extends RunningReplica<?, ?>> replica =
                replicas.apply(request.path("partition").asInt());
        if (replica.isEmpty()) return refused(host.here() + " no longer runs a replica");
        return CompletableFuture.completedFuture(request.path("parameters"))
                .thenCompose(parameters -> operation.run(replica.get(), parameters))
                .<JsonNode>thenApply(result -> object().set("result", result))
                .exceptionally(failure -> failed(failure, host.here()));
    }

    private static JsonNode failed(Throwable failure, String node) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String why =
                cause instanceof TimeoutException
                        ? " did not answer in time; it may be busy, or run an earlier release"
                        : ": " + (cause.getMessage() == null ? cause : cause.getMessage());
        return object().put("whyNot", node + why);
    }

    private static CompletionStage<JsonNode> refused(String why) {
        return CompletableFuture.completedFuture(object().put("whyNot", why));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
