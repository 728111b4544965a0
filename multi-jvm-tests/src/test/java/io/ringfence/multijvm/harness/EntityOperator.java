package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What an operator does with a group of entities, each of whose nodes has all partitions. */
public class EntityOperator {
    private final TestCluster cluster;
    private final String group;
    private volatile int partitions;
    private volatile String gateway = "r1";
    private int commands;

    public EntityOperator(TestCluster cluster, String group, int partitions) {
        this.cluster = cluster;
        this.group = group;
        this.partitions = partitions;
    }

    public final int partitions() {
        return partitions;
    }

    /** The node that gets the operator's requests. */
    public final Node gateway() {
        return cluster.node(gateway);
    }

    /** Sends later requests to another node. */
    public final void avoid(String replica) {
        gateway = cluster.others(replica).get(0).replica();
    }

    /** The group's health would not do, because a table that has stopped degrades it. */
    public final void awaitServing() {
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

    /** Waits until one of the responsive nodes leads that partition. */
    public final String leaderOf(int partition) {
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

    private JsonNode statusOf(Node node, int partition) {
        return node.get("/groups/" + group + "-" + partition + "/v1/status");
    }

    public final JsonNode post(String route, String body) {
        NodeClient client = gateway().client();
        return Await.done(
                route, () -> client.raw("POST", route, body.getBytes(StandardCharsets.UTF_8)));
    }

    /** A leader keeps entries for a replica that lags, and none does after the first snapshot. */
    public final void compact() {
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
    public final void run(String... words) {
        String url = "--url=http://127.0.0.1:" + gateway().httpPort();
        succeeded(launch(Stream.concat(Stream.of(words), Stream.of(url)).toList()));
    }

    /** Kills the node and its database, and deletes their data. */
    public void wipe(String replica) {
        cluster.killAndWipe(replica);
    }

    /** Replaces the data of all nodes, and leaves them stopped. */
    public final void restore(Path backup, int count) {
        cluster.killAll();
        partitions = count;
        List<String> voters = cluster.nodes().stream().map(Node::replica).toList();
        List<NodeProcess> restores = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            wipe(node.replica());
            restores.add(
                    launch(
                            List.of(
                                    "restore",
                                    backup.toString(),
                                    "--partitions=" + count,
                                    "--replica=" + node.replica(),
                                    "--voters=" + String.join(",", voters),
                                    "--data-dir=" + node.dataDirectory())));
        }
        restores.forEach(EntityOperator::succeeded);
    }

    private NodeProcess launch(List<String> words) {
        return NodeProcess.start(words, cluster.directory(), words.get(0) + "-" + ++commands);
    }

    private static void succeeded(NodeProcess command) {
        int code = command.exitCode(TestCluster.FORMING);
        assertThat(code).as("%s %s", command.output(), command.errorOutput()).isZero();
    }
}
