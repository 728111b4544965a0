package io.ringfence.http.internal.status;

import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.status.GroupHealth.State;
import io.ringfence.internal.node.partition.NodeReport;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.Room;
import io.ringfence.protocol.internal.partition.Row;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The body of {@code /v1/partitions}. */
public record PartitionsJson(String group, PartitionsView view) {
    /** Messages degrade the health once the oldest has waited for this long. */
    private static final long DELAYED_MILLIS = 10_000;

    /** All nodes, and the rows of those partitions. */
    public JsonObject of(IntStream partitions, JsonObject health) {
        return JsonObject.with("group", group)
                .and("count", view.table().rows().size())
                .and("health", health)
                .and("nodes", view.table().nodes().keySet().stream().map(this::node).toList())
                .and("partitions", partitions.mapToObj(this::row).toList());
    }

    /** As far as the placement shows it. {@link PartitionsStatus} adds the rest. */
    GroupHealth health() {
        int count = view.table().rows().size();
        if (count == 0) {
            return health(State.NOT_SERVING, "the partitions wait for all initial nodes");
        }
        int tolerated = view.tolerated();
        long parked = view.partitions().mapToLong(p -> view.backlog(p).parked()).sum();
        boolean delayed =
                view.partitions().anyMatch(p -> view.backlog(p).ageMillis() >= DELAYED_MILLIS);
        String summary = (count - view.leaderless()) + " of " + count + " partitions serve";
        if (view.leaderless() > 0) return health(State.NOT_SERVING, summary);
        summary += tolerated == 0 ? ", no node may fail" : ", any " + tolerated + " node may fail";
        summary += growth();
        if (delayed) summary += "; messages are held up";
        if (parked > 0) summary += "; parked messages: " + parked;
        return health(
                view.degraded() + view.waitingForRoom() > 0 || delayed || parked > 0
                        ? State.DEGRADED
                        : State.HEALTHY,
                summary);
    }

    /** Why the partitions have no spare replica, and what their moves wait for. */
    private String growth() {
        String text = "";
        if (view.growing() > 0) {
            text = "; partitions that are growing to three replicas: " + view.growing();
        } else if (view.table().rows().stream().anyMatch(row -> row.nodes().size() < 3)) {
            text = ", because a spare replica takes three nodes";
        }
        int waiting = view.waitingForRoom();
        return waiting == 0
                ? text
                : text
                        + "; partitions that wait for a node with more free heap or disk space: "
                        + waiting;
    }

    private static JsonObject shortage(Room.Shortage shortage) {
        return JsonObject.with("node", shortage.node())
                .and("neededBytes", shortage.neededBytes())
                .and("freeBytes", Math.max(0, shortage.freeBytes()));
    }

    private static GroupHealth health(State state, String summary) {
        return new GroupHealth(state, summary, List.of());
    }

    private JsonObject node(String node) {
        Placement.Host host = view.table().nodes().get(node);
        Optional<NodeReport> report = view.report(node);
        return JsonObject.with("node", node)
                .and("zone", host.zone())
                .and("reachable", view.up().contains(node))
                .and("draining", host.draining())
                .and("url", view.url(node))
                .and("replicas", view.left(node))
                .and(
                        "leaders",
                        view.partitions()
                                .filter(p -> view.leader(p).equals(Optional.of(node)))
                                .count())
                .and("liveBytes", report.map(NodeReport::liveBytes))
                .and("freeBytes", report.map(NodeReport::freeBytes));
    }

    private JsonObject row(int p) {
        Row row = view.table().rows().get(p);
        NodeReport.Backlog backlog = view.backlog(p);
        return JsonObject.with("partition", p)
                .and("name", Partition.name(group, p))
                .and("leader", view.leader(p))
                .and("nodes", row.nodes())
                .and("frozen", view.isFrozen(p))
                .and(
                        "move",
                        row.move()
                                .map(
                                        move ->
                                                JsonObject.with("from", move.from())
                                                        .and("to", move.to())
                                                        .and("grows", view.table().grows(row))))
                .and("waitsForRoom", view.room().shortage(p).map(PartitionsJson::shortage))
                .and(
                        "replicas",
                        view.table().nodes().keySet().stream()
                                .flatMap(
                                        node ->
                                                view
                                                        .replica(node, p)
                                                        .map(each -> replica(node, each))
                                                        .stream())
                                .toList())
                .and(
                        "messages",
                        JsonObject.with("waiting", backlog.messages())
                                .and("ageMillis", backlog.ageMillis())
                                .and("held", backlog.held())
                                .and("parked", backlog.parked())
                                .and("waitsFor", backlog.waitsFor()));
    }

    private static JsonObject replica(String node, NodeReport.Replica replica) {
        return JsonObject.with("node", node)
                .and("role", replica.role())
                .and("ready", replica.ready())
                .and("bytes", replica.bytes())
                .and(
                        "receivedPercent",
                        Optional.of(replica.receivedPercent()).filter(percent -> percent >= 0));
    }
}
