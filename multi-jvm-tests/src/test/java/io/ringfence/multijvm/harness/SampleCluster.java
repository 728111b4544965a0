package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Drives the nodes of an application that uses {@link io.ringfence.sample.SampleNode}, as its
 * clients and as its operator. The methods that name a partition expect that each node has all
 * partitions.
 */
public class SampleCluster {
    /** A drain moves the replicas one after another. */
    private static final Duration COMMAND = Duration.ofMinutes(8);

    public final TestCluster cluster;
    private final String group;
    private final Map<String, Integer> controlPorts = new ConcurrentHashMap<>();
    private volatile int partitions;
    private volatile String gateway;
    private int commands;

    public SampleCluster(TestCluster cluster, String group, int partitions) {
        this.cluster = cluster;
        this.group = group;
        this.partitions = partitions;
        this.gateway = cluster.nodes().get(0).replica();
    }

    public final int partitions() {
        return partitions;
    }

    /** The node's command line. */
    protected final List<Object> arguments(Node node, Path directory, Optional<Login> database) {
        List<Object> words =
                new ArrayList<>(List.of(directory, node.httpPort(), controlPort(node), partitions));
        database.ifPresent(
                login -> words.addAll(List.of(login.url(), login.user(), login.password())));
        return words;
    }

    private int controlPort(Node node) {
        return controlPorts.computeIfAbsent(node.replica(), any -> Ports.free());
    }

    protected final NodeClient control(Node node) {
        return NodeClient.at(controlPort(node), ClientAccess.of(List.of()));
    }

    /** Sends a verb and its arguments to the node's application, once. */
    public final Answer<JsonNode> request(Node node, Object... words) {
        String path = Stream.of(words).map(word -> "/" + word).collect(Collectors.joining());
        return control(node).within(TestCluster.FORMING).raw("POST", path, new byte[0]);
    }

    /** The result of a request that must be done. Waits for a node that is still starting. */
    public final JsonNode ask(Node node, Object... words) {
        AtomicReference<Answer<JsonNode>> last = new AtomicReference<>();
        cluster.await(
                node.replica() + " takes requests",
                () -> {
                    assertThat(node.isRunning()).as(node::describe).isTrue();
                    last.set(request(node, words));
                    return !last.get().isRejected(Answer.UNREACHED);
                });
        return last.get().done();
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

    /** Runs a command that must succeed against the gateway, and returns its output. */
    public final List<String> run(String... words) {
        return succeeded(launch(words));
    }

    /** Starts a command against the gateway. */
    public final NodeProcess launch(String... words) {
        String url = "--url=http://127.0.0.1:" + gateway().httpPort();
        return local(Stream.concat(Stream.of(words), Stream.of(url)).toList());
    }

    /** Kills the node and its database, and deletes their data. */
    public void wipe(String replica) {
        cluster.killAndWipe(replica);
    }

    /** Replaces the data of all nodes, with that many partitions, and leaves them stopped. */
    public final void restore(Path backup, int count) {
        partitions = count;
        restoreAll(backup, "--partitions=" + count);
    }

    protected final void restoreAll(Path backup, String... options) {
        cluster.killAll();
        List<NodeProcess> restores = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            wipe(node.replica());
            restores.add(restore(backup, node.replica(), options));
        }
        restores.forEach(SampleCluster::succeeded);
    }

    /** Starts the restore of one stopped node. All nodes of the cluster are the initial ones. */
    public final NodeProcess restore(Path backup, String replica, String... options) {
        List<String> voters = cluster.nodes().stream().map(Node::replica).toList();
        Stream<String> words =
                Stream.of(
                        "restore",
                        backup.toString(),
                        "--replica=" + replica,
                        "--voters=" + String.join(",", voters),
                        "--data-dir=" + cluster.node(replica).dataDirectory());
        return local(Stream.concat(words, Stream.of(options)).toList());
    }

    private NodeProcess local(List<String> words) {
        return NodeProcess.start(words, cluster.directory(), words.get(0) + "-" + ++commands);
    }

    /** Waits for the command, and returns its output. */
    public static List<String> succeeded(NodeProcess command) {
        int code = command.exitCode(COMMAND);
        assertThat(code).as("%s %s", command.output(), command.errorOutput()).isZero();
        return command.output();
    }

    /** Waits for a command that must be rejected, and returns its error output. */
    public static String failure(NodeProcess command) {
        assertThat(command.exitCode(COMMAND)).isOne();
        return String.join("\n", command.errorOutput());
    }
}
