package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three shop nodes, each of which may run a different release. */
public final class ShopCluster implements AutoCloseable {
    /** Settings with which a busy machine causes no election. */
    public static final String PATIENT = String.join("\n", ClusterPlan.patientSettings());

    private static final Duration WITHIN = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = TestCluster.FORMING;
    private static final Path ROOT = Path.of("target", "multi-jvm").toAbsolutePath();
    private static final String SETTINGS =
            """
            %s
            akka.remote.artery.canonical.hostname = 127.0.0.1
            akka.cluster.seed-nodes = [%s]
            """;
    private static final String ALL = "{\"ListOrders\":{}}";

    private final Path directory;
    private final List<ShopNode> nodes;
    private final Path settings;
    private final Thread lastLine = new Thread(this::end, "ends the nodes of the shop");

    private ShopCluster(String name) {
        this.directory = ROOT.resolve(name);
        this.nodes =
                Stream.of("r1", "r2", "r3").map(r -> new ShopNode(new Node(r, directory))).toList();
        this.settings = directory.resolve("application.conf");
    }

    /** Starts all nodes in empty directories, the oldest first, and waits until they serve. */
    public static ShopCluster start(String name, ShopRelease release) {
        return start(name, release, PATIENT);
    }

    /** Starts the nodes with these settings instead of {@link #PATIENT}. */
    public static ShopCluster start(String name, ShopRelease release, String settings) {
        ShopCluster cluster = new ShopCluster(name);
        Runtime.getRuntime().addShutdownHook(cluster.lastLine);
        cluster.end();
        TestCluster.delete(cluster.directory);
        cluster.writeSettings(settings);
        try {
            cluster.nodes.forEach(node -> node.start(release, cluster.settings));
            cluster.awaitEqual();
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private void writeSettings(String more) {
        String seeds =
                nodes.stream()
                        .map(node -> "\"akka://ringfence@" + node.place().address() + "\"")
                        .collect(Collectors.joining(", "));
        try {
            Files.createDirectories(directory);
            Files.writeString(settings, SETTINGS.formatted(more, seeds));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<ShopNode> nodes() {
        return nodes;
    }

    public ShopNode node(String replica) {
        return nodes.stream().filter(n -> n.replica().equals(replica)).findFirst().orElseThrow();
    }

    /** Runs these releases, starting with r1's. Restarts only the nodes that run another one. */
    public void run(ShopRelease... releases) {
        for (int i = 0; i < releases.length; i++) {
            if (!nodes.get(i).runs(releases[i])) replace(nodes.get(i).replica(), releases[i]);
        }
        awaitBack();
    }

    /**
     * Stops the node gracefully, starts it with that release, and waits until it follows the
     * leader.
     */
    public void replace(String replica, ShopRelease release) {
        node(replica).stop();
        begin(replica, release);
        awaitBack();
    }

    public void begin(String replica, ShopRelease release) {
        node(replica).start(release, settings);
    }

    public void lead(String replica) {
        await(
                replica + " leads",
                () ->
                        leader().equals(replica)
                                || (ask(replica, "/transfer", replica).isDone()
                                        && leader().equals(replica)));
    }

    /** Waits for a leader that all running nodes agree on. */
    String awaitLeader() {
        return awaitLeaderOtherThan("");
    }

    public String awaitLeaderOtherThan(String replica) {
        AtomicReference<String> leader = new AtomicReference<>("");
        await(
                "another leads than '" + replica + "'",
                () -> {
                    leader.set(leader());
                    return !leader.get().isEmpty() && !leader.get().equals(replica);
                });
        return leader.get();
    }

    /** The leader; empty while a running node does not respond, or the nodes disagree. */
    String leader() {
        List<String> said =
                nodes.stream()
                        .filter(node -> node.place().isRunning())
                        .map(node -> own(node).path("leader").asText())
                        .distinct()
                        .toList();
        return said.size() == 1 ? said.get(0) : "";
    }

    public Answer<JsonNode> submit(String replica, String command, String... headers) {
        return ask(replica, "/submit", command, headers);
    }

    public Answer<JsonNode> ask(String replica, String path, String body, String... headers) {
        return node(replica)
                .ask(client -> ShopNode.post(client.within(WITHIN), path, body, headers))
                .orElseThrow(() -> new AssertionError(replica + " does not run"));
    }

    /** The status of the node's own replica. */
    public JsonNode own(ShopNode node) {
        for (JsonNode replica : replicas(node)) {
            if (replica.path("replica").asText().equals(node.replica())) return replica;
        }
        return MissingNode.getInstance();
    }

    private static List<JsonNode> replicas(ShopNode node) {
        List<JsonNode> replicas = new ArrayList<>();
        node.ask(client -> ShopNode.post(client.within(POLL), "/cluster", ""))
                .filter(Answer::isDone)
                .ifPresent(answer -> answer.done().forEach(replicas::add));
        return replicas;
    }

    /** Makes all running nodes take a snapshot at the same entry, and thus compare their states. */
    public void snapshot(String replica) {
        long at = ask(replica, "/snapshot", "").done().asLong();
        await(
                "all have a snapshot at " + at,
                () ->
                        nodes.stream()
                                .filter(n -> n.place().isRunning())
                                .allMatch(n -> own(n).path("snapshotIndex").asLong() >= at));
    }

    /** Waits until all have applied the same, and have the same state. */
    public JsonNode awaitEqual() {
        await("all replicas have the same digest", this::isEqual);
        List<JsonNode> states =
                nodes.stream()
                        .map(node -> ask(node.replica(), "/own", ALL).done())
                        .distinct()
                        .toList();
        if (states.size() > 1) throw new AssertionError("replicas differ: " + states);
        return states.get(0).path("reply").path("Orders").path("orders");
    }

    /**
     * Rolls a node back to the earlier release, which cannot read the log. The node reports that,
     * the group serves without its state, and the later release repairs it.
     */
    void verifyTheEarlierReleaseWaits(String replica, ShopRelease earlier, ShopRelease later) {
        replace(replica, earlier);
        await(
                replica + " says what it needs",
                () -> own(node(replica)).path("all").asText().contains("needs a later release"));
        for (ShopNode node : nodes) {
            String order = ShopLoad.reserve("meanwhile at " + node.replica(), 1);
            assertThat(submit(node.replica(), order).isDone()).as(order).isTrue();
        }
        replace(replica, later);
        awaitEqual();
    }

    /** Waits until all nodes are up, and agree on the leader. */
    public void awaitBack() {
        await("all replicas have one leader", () -> !leader().isEmpty());
    }

    private boolean isEqual() {
        List<JsonNode> all = nodes.stream().map(this::own).toList();
        return all.stream().noneMatch(own -> own.path("leader").asText().isEmpty())
                && all.stream().map(own -> own.get("appliedIndex")).distinct().count() == 1
                && all.stream().map(own -> own.get("digest")).distinct().count() == 1;
    }

    public void await(String what, BooleanSupplier condition) {
        Await.until(what, TIMEOUT, condition, this::describe);
    }

    private String describe() {
        return nodes.stream()
                .map(n -> n.replica() + ": " + own(n) + "\n" + n.place().process().lastLines(15))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        end();
        nodes.forEach(node -> TestCluster.delete(node.place().dataDirectory()));
        Runtime.getRuntime().removeShutdownHook(lastLine);
    }

    private void end() {
        ProcessSet.below(directory).end();
    }
}
