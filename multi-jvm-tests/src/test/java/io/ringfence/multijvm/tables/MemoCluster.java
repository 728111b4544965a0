package io.ringfence.multijvm.tables;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.MemoNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three nodes of {@link MemoNode}, and what an operator does with them. Their logs are compacted
 * only on request, so a test knows when a history may have a gap.
 */
final class MemoCluster {
    static final List<String> NODES = List.of("r1", "r2", "r3");

    private final TestCluster cluster;
    private final Login database;
    private final Map<String, Integer> ports =
            Map.of("r1", Ports.free(), "r2", Ports.free(), "r3", Ports.free());
    private int partitions;
    private boolean migrates;
    private int commands;

    /** The node that gets all requests. No fault hits it, so each write has a known outcome. */
    private volatile String gateway = "r1";

    MemoCluster(TestCluster cluster, Login database, int partitions) {
        this.cluster = cluster;
        this.database = database;
        this.partitions = partitions;
    }

    static ClusterPlan plan(String name) {
        return ClusterPlan.three(name)
                .withProfile("default")
                .withJvm(
                        "-Dringfence.downing.replica-margin=1h",
                        "-Dringfence.snapshots.every-entries=0",
                        "-Dringfence.snapshots.tail-size=1KiB",
                        "-Dsun.net.httpserver.nodelay=true");
    }

    int partitions() {
        return partitions;
    }

    void startAll() {
        NODES.forEach(this::start);
        awaitServing();
    }

    void start(String replica) {
        cluster.start(replica, Application.of(MemoNode.class, this::arguments));
    }

    private List<Object> arguments(Node node) {
        return List.of(
                node.dataDirectory(),
                node.httpPort(),
                ports.get(node.replica()),
                partitions,
                migrates,
                database.url(),
                database.user(),
                database.password());
    }

    /** Later starts run the second release. */
    void release() {
        migrates = true;
    }

    /** The group's health would not do, because a table that has stopped degrades it. */
    void awaitServing() {
        for (Node node : cluster.nodes()) {
            cluster.await(
                    node.replica() + " is ready, and all its replicas know a leader",
                    () ->
                            node.get("/health/ready").path("ready").asBoolean()
                                    && IntStream.range(0, partitions)
                                            .mapToObj(p -> statusOf(node, p).at("/serving/state"))
                                            .allMatch(state -> state.asText().equals("serving")));
        }
    }

    /** Sends later requests to another node. */
    void avoid(String replica) {
        gateway = cluster.others(replica).get(0).replica();
    }

    Answer<JsonNode> request(String path) {
        return NodeClient.at(ports.get(gateway), ClientAccess.of(List.of()))
                .within(TestCluster.FORMING)
                .raw("POST", path, new byte[0]);
    }

    /** The version of each entity. */
    SortedMap<String, Long> scan() {
        SortedMap<String, Long> all = new TreeMap<>();
        while (true) {
            String after = all.isEmpty() ? "" : all.lastKey();
            JsonNode page = request("/scan/" + after).done();
            if (page.isEmpty()) return all;
            page.properties().forEach(each -> all.put(each.getKey(), each.getValue().asLong()));
        }
    }

    /** What each partition's leader says of the table. */
    List<String> statuses() {
        return IntStream.range(0, partitions)
                .mapToObj(p -> request("/table/" + p))
                .map(answer -> answer.isDone() ? answer.done().path(0).asText() : answer + "")
                .toList();
    }

    void awaitStatuses(String what, Predicate<Stream<String>> condition) {
        Await.until(
                what,
                TestCluster.FORMING,
                () -> condition.test(statuses().stream()),
                () -> "the table: " + statuses());
    }

    /** Waits until one of the responsive nodes leads that partition. */
    String leaderOf(int partition) {
        List<String> leaders = new ArrayList<>();
        cluster.await(
                "partition " + partition + " has a leader",
                () -> {
                    for (Node node : cluster.responsive()) {
                        JsonNode status = statusOf(node, partition);
                        if (status.path("role").asText().equals("leader")) {
                            leaders.add(node.replica());
                        }
                    }
                    return !leaders.isEmpty();
                });
        return leaders.get(0);
    }

    private static JsonNode statusOf(Node node, int partition) {
        return node.get("/groups/memos-" + partition + "/v1/status");
    }

    JsonNode post(String route, String body) {
        NodeClient client = cluster.node(gateway).client();
        return Await.done(
                route, () -> client.raw("POST", route, body.getBytes(StandardCharsets.UTF_8)));
    }

    /** A leader keeps entries for a replica that lags, and none does after the first snapshot. */
    void compact() {
        snapshot();
        snapshot();
    }

    private void snapshot() {
        JsonNode markers = post("/v1/snapshot", "").required("partitions");
        for (int p = 0; p < partitions; p++) {
            int partition = p;
            long index = markers.get(p).required("index").asLong();
            for (Node node : cluster.nodes()) {
                cluster.await(
                        node.replica() + " has the snapshot at " + index,
                        () -> statusOf(node, partition).at("/snapshot/index").asLong() >= index);
            }
        }
    }

    /** Runs a command against the gateway. */
    void run(String... words) {
        String url = "--url=http://127.0.0.1:" + cluster.node(gateway).httpPort();
        succeeded(launch(Stream.concat(Stream.of(words), Stream.of(url)).toList()));
    }

    /** Replaces the data of all nodes, and leaves them stopped. */
    void restore(Path backup, int count) {
        cluster.killAll();
        partitions = count;
        List<NodeProcess> restores = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            cluster.killDatabase(node.replica());
            TestCluster.delete(node.dataDirectory());
            restores.add(
                    launch(
                            List.of(
                                    "restore",
                                    backup.toString(),
                                    "--partitions=" + count,
                                    "--replica=" + node.replica(),
                                    "--voters=" + String.join(",", NODES),
                                    "--data-dir=" + node.dataDirectory())));
        }
        restores.forEach(MemoCluster::succeeded);
    }

    private NodeProcess launch(List<String> words) {
        return NodeProcess.start(words, cluster.directory(), words.get(0) + "-" + ++commands);
    }

    private static void succeeded(NodeProcess command) {
        int code = command.exitCode(TestCluster.FORMING);
        assertThat(code).as("%s %s", command.output(), command.errorOutput()).isZero();
    }
}
