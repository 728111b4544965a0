package io.ringfence.internal.node.calls;

import akka.actor.typed.DispatcherSelector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionHost;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.message.JsonExchange;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls an operation on the replica of a partition, on whichever node that runs. A call is sent
 * once, and never completes exceptionally. Thread-safe.
 */
public final class PartitionCalls {
    /** A record with the parameters of an operation whose response is an {@code A}. */
    interface Parameters<A> {}

    /** An operation on a node, whichever replicas it has. */
    interface NodeCall<A> extends Parameters<A> {
        /** May block. The message of a failure is the reason that the caller gets. */
        A serve(NodePartitions<?, ?> node);
    }

    /** An operation on the replica of a partition. */
    interface Call<A> extends Parameters<A> {
        /** Must not block. The message of a failure is the reason that the caller gets. */
        CompletionStage<A> serve(RunningReplica<?, ?> replica);
    }

    /**
     * @param node that was asked; empty if no reachable node has a replica
     * @param whyNot empty if there is a result
     */
    record Answer<A>(int partition, String node, Optional<A> result, String whyNot) {}

    /** Lets the other node report its own timeout, which says more than no response. */
    static final Duration GRACE = Duration.ofSeconds(1);

    /** Follows the name of a node that does not know the operation. All releases use this text. */
    static final String EARLIER_RELEASE = " runs an earlier release";

    private static final Map<Class<? extends Parameters<?>>, String> OPERATIONS =
            Map.ofEntries(
                    Map.entry(OperatorCall.class, "operate"),
                    Map.entry(FeedCall.class, "feed"),
                    Map.entry(FeedUse.class, "feed-use"),
                    Map.entry(PartitionsInspector.Request.class, "inspect"),
                    Map.entry(Freezing.class, "freeze"),
                    Map.entry(PurgeCheck.class, "check-purge"),
                    Map.entry(PurgeScrub.class, "scrub"),
                    Map.entry(ErasureCheck.class, "check-erasure"),
                    Map.entry(ErasureRoom.class, "check-room"),
                    Map.entry(BacklogSearch.class, "search-backlog"),
                    Map.entry(FeedErasure.Request.class, "erase-records"),
                    Map.entry(PurgeRounds.Request.class, "share-purge"),
                    Map.entry(JournalSamples.class, "resample"),
                    Map.entry(MarkCall.class, "mark-kind"),
                    Map.entry(RemovalCheck.class, "check-removal"),
                    Map.entry(LeaderTransfers.Request.class, "transfer"));

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final NodePartitions<?, ?> partitions;
    private final PartitionHost<?, ?> host;
    private final PurgeRounds rounds = new PurgeRounds(this);
    private final JsonExchange exchange;

    /** Also starts to serve the calls of other nodes. */
    public PartitionCalls(NodePartitions<?, ?> partitions) {
        this.partitions = partitions;
        this.host = partitions.host();
        this.exchange =
                new JsonExchange(host.system(), "ringfence.calls-" + host.group(), this::serve);
    }

    public NodePartitions<?, ?> partitions() {
        return partitions;
    }

    /** Asks the node that leads the partition, or else another one that has a replica. */
    <A> CompletionStage<Answer<A>> call(int p, Call<A> call, Class<A> type, Duration within) {
        return call(nodeFor(p).orElse(""), p, call, type, within);
    }

    <A> CompletionStage<Answer<A>> call(
            String node, int p, Parameters<A> call, Class<A> type, Duration within) {
        return send(node, request(p, call), within)
                .toCompletableFuture()
                .orTimeout(within.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(response -> answer(p, node, response, type))
                .exceptionally(failure -> answer(p, node, failed(failure, node), type));
    }

    private Optional<String> nodeFor(int p) {
        PartitionsView now = partitions.view();
        return now.leader(p)
                .or(() -> partitions.running(p).map(own -> host.here()))
                .or(() -> now.up().stream().filter(n -> now.runs(n, p)).max(String::compareTo));
    }

    private CompletionStage<JsonNode> send(String node, JsonNode request, Duration within) {
        if (node.isEmpty()) return refused("no reachable node runs a replica");
        if (node.equals(host.here())) return serve(request);
        return GroupNodes.of(host.system(), host.table().shared())
                .node(ReplicaId.of(node))
                .map(member -> exchange.send(member.address(), request, within))
                .orElseGet(() -> refused(node + " is not in the cluster"));
    }

    private CompletionStage<JsonNode> serve(JsonNode request) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(this::run)
                .exceptionally(failure -> failed(failure, host.here()));
    }

    private CompletionStage<JsonNode> run(JsonNode request) {
        Parameters<?> parameters = callOf(request).orElse(null);
        if (parameters instanceof PurgeRounds.Request round) {
            return CompletableFuture.completedFuture(response(rounds.serve(round)));
        }
        if (parameters instanceof NodeCall<?> call) {
            return CompletableFuture.supplyAsync(
                    () -> response(call.serve(partitions)),
                    host.system().dispatchers().lookup(DispatcherSelector.blocking()));
        }
        if (!(parameters instanceof Call<?> call)) {
            return refused(host.here() + EARLIER_RELEASE);
        }
        return partitions
                .running(request.path("partition").asInt())
                .map(replica -> call.serve(replica).thenApply(PartitionCalls::response))
                .orElseGet(() -> refused(host.here() + " no longer runs a replica"));
    }

    static JsonNode request(int partition, Parameters<?> call) {
        return JSON.createObjectNode()
                .put("partition", partition)
                .put("operation", OPERATIONS.get(call.getClass()))
                .set("parameters", JSON.valueToTree(call));
    }

    /** Empty for an operation of a later release. */
    static Optional<Parameters<?>> callOf(JsonNode request) {
        return OPERATIONS.keySet().stream()
                .filter(type -> OPERATIONS.get(type).equals(request.path("operation").asText()))
                .findAny()
                .map(type -> convert(request.path("parameters"), type));
    }

    static JsonNode response(Object result) {
        return JSON.createObjectNode().set("result", convert(result, JsonNode.class));
    }

    static <A> Answer<A> answer(int partition, String node, JsonNode response, Class<A> type) {
        Optional<A> result = Optional.ofNullable(response.get("result")).map(r -> convert(r, type));
        return new Answer<>(partition, node, result, response.path("whyNot").asText());
    }

    /** Passes a page of the inspector on as it is, because a copy would rewrite users' numbers. */
    private static <T> T convert(Object value, Class<T> type) {
        return type.isInstance(value) ? type.cast(value) : JSON.convertValue(value, type);
    }

    private static JsonNode failed(Throwable failure, String node) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String why =
                cause instanceof TimeoutException
                        ? " did not answer in time; it may be busy, or run an earlier release"
                        : ": " + (cause.getMessage() == null ? cause : cause.getMessage());
        return JSON.createObjectNode().put("whyNot", node + why);
    }

    private static CompletionStage<JsonNode> refused(String why) {
        return CompletableFuture.completedFuture(JSON.createObjectNode().put("whyNot", why));
    }
}
