package io.ringfence.http.internal.status;

import io.ringfence.EffectsStatus;
import io.ringfence.GroupHandle;
import io.ringfence.HostedPartitions;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.status.GroupHealth.State;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.effects.Freeze;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The status of a group with partitions, as JSON. Every route and Spring show the same health.
 *
 * @param table the replicas of the placement table
 * @param serving this node's view of the table's leader
 * @param strangers the nodes of other groups of this name
 */
public record PartitionsStatus(
        String group,
        PartitionsView view,
        List<PartitionStatus> partitions,
        List<ReplicaStatus> table,
        ServingState serving,
        List<Stranger> strangers) {
    private static final String DOWN =
            "The node %s is down or unreachable: restart it, or add another node and run ringfence"
                    + " drain %s";

    /** Asks all replicas. Fails while the node has no actor system. */
    public static CompletionStage<PartitionsStatus> of(HostedPartitions<?, ?> hosted) {
        return Internals.of(hosted)
                .current()
                .map(PartitionsStatus::of)
                .orElseGet(
                        () ->
                                CompletableFuture.failedFuture(
                                        new IllegalStateException("the node starts or stops")));
    }

    private static CompletionStage<PartitionsStatus> of(NodePartitions<?, ?> node) {
        GroupHandle<?, ?> table = node.tableHandle();
        return node.statuses()
                .all()
                .thenCombine(
                        table.cluster(),
                        (all, own) ->
                                new PartitionsStatus(
                                        own.get(0).group(),
                                        node.view().withoutReportsOf(silent(own)),
                                        all,
                                        own,
                                        table.serving(),
                                        StatusRoutes.strangers(table)));
    }

    /** A process that hangs, or has just been killed, is still reachable for Akka. */
    private static List<String> silent(List<ReplicaStatus> table) {
        return table.stream()
                .filter(each -> !each.reachable())
                .map(ReplicaStatus::replica)
                .toList();
    }

    public JsonObject health() {
        GroupHealth placement = new PartitionsJson(group, view).health();
        Troubles troubles = Troubles.of(table, strangers);
        List<String> problems = new ArrayList<>(troubles.strangers());
        if (!view.table().rows().isEmpty()) problems.addAll(problems(troubles.full()));
        boolean degraded = placement.state() == State.HEALTHY && !problems.isEmpty();
        // A node that is down degrades the group only through the replicas that it hosts.
        List<String> down =
                view.table().nodes().keySet().stream().filter(n -> !view.up().contains(n)).toList();
        problems.addAll(0, down.stream().map(node -> DOWN.formatted(node, node)).toList());
        List<String> sentences = new ArrayList<>(problems);
        sentences.add(0, placement.summary());
        for (TableStatus each : TableStatus.of(partitions)) {
            if (each.refilled().isEmpty()) continue;
            sentences.add("Table " + each.name() + ": " + each.summary());
        }
        troubles.warning().ifPresent(sentences::add);
        return JsonObject.with("state", (degraded ? State.DEGRADED : placement.state()).text())
                .and("summary", String.join(". ", sentences))
                .and("missing", down)
                .and("problems", problems);
    }

    private List<String> problems(List<String> full) {
        List<String> problems = new ArrayList<>();
        if (view.partitions().anyMatch(view::isFrozen)) {
            problems.add("Commands are rejected, and timers wait, because " + Freeze.REASON);
        }
        if (!full.isEmpty()) {
            problems.add(
                    "Commands that add data are rejected where a node is full (%s): %s"
                            .formatted(String.join("; ", full), "delete data, or raise -Xmx"));
        }
        RollbackHealth.of(Stream.concat(table.stream(), replicas()).toList())
                .ifPresent(text -> problems.add("Rolled back: " + text));
        problems.addAll(new PartitionsHealth(partitions, table).problems());
        if (!(serving instanceof ServingState.Serving)) {
            problems.add("Moves, backups and membership changes wait: " + remedyOfTable());
        }
        return problems;
    }

    /** Starting nodes does not help if those that are missing run already, without their data. */
    private String remedyOfTable() {
        GroupHealth health = GroupHealth.of(table, serving);
        boolean empty =
                table.stream()
                        .anyMatch(
                                each ->
                                        each.reachable()
                                                && health.missing().contains(each.replica()));
        return health.state() == State.NO_QUORUM && empty
                ? "too few of the running nodes have the data of the placement table. Start any"
                        + " other node. If disks were lost, or a recovery is unfinished, stop all"
                        + " nodes, and run ringfence recover-group"
                : "start the missing nodes";
    }

    /** The fields of {@code /v1/status} that describe the whole group. */
    public JsonObject summary() {
        long timers = effects().mapToLong(EffectsStatus::timers).sum();
        long late = effects().mapToLong(EffectsStatus::timersLateMillis).max().orElse(0);
        List<Map<String, Object>> outboxes = new ArrayList<>();
        List<JsonObject> unanswered = new ArrayList<>();
        for (PartitionStatus each : partitions) {
            outboxes.addAll(outboxes(each.partition(), each.name(), each.outboxes()));
            each.whyNoLeader().ifPresent(why -> unanswered.add(named(each).and("reason", why)));
        }
        return JsonObject.with("health", health())
                .and("committedEntries", leaders().mapToLong(ReplicaStatus::commitIndex).sum())
                .and("lastFailover", lastFailover())
                .and("timers", JsonObject.with("count", timers).and("lateMillis", late))
                .and("outboxes", outboxes)
                .and("tables", tables())
                .and("overdueTasks", overdueTasks())
                .and("unanswered", unanswered);
    }

    /** The health, and the sums under the names that Spring's health has for any group. */
    public Map<String, Object> details() {
        Map<String, Map<String, Long>> outboxes = new TreeMap<>();
        for (PartitionStatus partition : partitions) {
            for (OutboxStatus each : partition.outboxes()) {
                if (each.table().isPresent() || each.isRetention()) continue;
                Map<String, Long> sums =
                        outboxes.computeIfAbsent(each.name(), any -> new TreeMap<>());
                sums.merge("events", each.events(), Long::sum);
                sums.merge("deadLetters", each.deadLetters(), Long::sum);
            }
        }
        return health().and("timers", effects().mapToLong(EffectsStatus::timers).sum())
                .and("outboxes", outboxes)
                .and("tables", tables());
    }

    private List<JsonObject> tables() {
        return TableStatus.of(partitions).stream().map(TableStatus::json).toList();
    }

    private Stream<ReplicaStatus> leaders() {
        return partitions.stream().flatMap(each -> each.leader().stream());
    }

    private Stream<EffectsStatus> effects() {
        return leaders().flatMap(each -> each.effects().stream());
    }

    /** The outboxes of one partition, in a list of those of all. */
    public static List<Map<String, Object>> outboxes(
            int partition, String name, List<OutboxStatus> outboxes) {
        List<Map<String, Object>> json = StatusJson.outboxes(outboxes);
        for (Map<String, Object> each : json) {
            each.putAll(JsonObject.with("partition", partition).and("group", name));
        }
        return json;
    }

    private Optional<JsonObject> lastFailover() {
        record Won(PartitionStatus partition, ReplicaStatus by, long atMillis) {}
        List<Won> all = new ArrayList<>();
        for (PartitionStatus each : partitions) {
            for (ReplicaStatus by : each.replicas()) {
                by.lastFailover().ifPresent(f -> all.add(new Won(each, by, f.servedAtMillis())));
            }
        }
        return all.stream()
                .max(Comparator.comparingLong(Won::atMillis))
                .map(won -> failover(won.partition(), won.by()));
    }

    private static JsonObject failover(PartitionStatus partition, ReplicaStatus by) {
        JsonObject json = named(partition).and("replica", by.replica());
        json.putAll(StatusJson.of(by.lastFailover().orElseThrow()));
        return json;
    }

    private List<Map<String, Object>> overdueTasks() {
        return Stream.concat(table.stream(), replicas())
                .filter(ReplicaStatus::reachable)
                .flatMap(each -> each.effects().stream())
                .flatMap(effects -> effects.overdueTasks().stream())
                .map(StatusJson::of)
                .toList();
    }

    /** The body of {@code /v1/cluster}. Its replicas and members are the nodes. */
    public Map<String, Object> cluster() {
        Map<String, Object> body = StatusJson.of(table, serving, strangers);
        body.put("table", body.put("health", health()));
        if (replicas().anyMatch(ReplicaStatus::reachable)) {
            body.put("rules", ReleaseJson.of(table, replicas().toList()));
        }
        body.put("tables", tables());
        body.put("partitions", partitions.stream().map(PartitionsStatus::cluster).toList());
        return body;
    }

    private static JsonObject cluster(PartitionStatus partition) {
        ServingState serving =
                partition
                        .whyNoLeader()
                        .<ServingState>map(ServingState.NotServing::new)
                        .orElseGet(() -> partition.leader().orElseThrow().serving());
        JsonObject json =
                named(partition).and("leader", partition.leader().map(ReplicaStatus::replica));
        json.putAll(StatusJson.of(partition.replicas(), serving));
        return json;
    }

    private Stream<ReplicaStatus> replicas() {
        return partitions.stream().flatMap(each -> each.replicas().stream());
    }

    private static JsonObject named(PartitionStatus partition) {
        return JsonObject.with("partition", partition.partition()).and("name", partition.name());
    }
}
