package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes of the service. Elections that a busy machine causes do no harm here. */
final class SeatsCluster implements AutoCloseable {
    private static final Duration TIMEOUT = TestCluster.FORMING;
    private static final int UNKNOWN = 504;

    final SeatsPartners partners;
    final List<Node> nodes;
    private final Path directory;
    private final Map<Node, Integer> pages = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Thread shutdownHook = new Thread(this::end, "ends the nodes of the seats");

    SeatsCluster(String name) throws IOException, InterruptedException, SQLException {
        directory = Path.of("target", "multi-jvm", name).toAbsolutePath();
        end();
        TestCluster.delete(directory);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        partners = new SeatsPartners(directory.resolve("history"));
        nodes = Stream.of("r1", "r2", "r3").map(replica -> new Node(replica, directory)).toList();
        nodes.forEach(node -> pages.put(node, Ports.free()));
    }

    void startAll(SeatsRelease release, String... options) {
        nodes.forEach(node -> start(node, release, options));
        nodes.forEach(this::awaitReady);
    }

    void start(Node node, SeatsRelease release, String... options) {
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.addAll(partners.options());
        jvm.addAll(List.of(options));
        jvm.addAll(
                List.of(
                        "-Dlogback.configurationFile=io/ringfence/app/logback.xml",
                        "-Dakka.cluster.failure-detector.acceptable-heartbeat-pause=15s",
                        "-Dringfence.snapshots.tail-entries=2",
                        "-Dringfence.replica=" + node.replica(),
                        "-Dakka.remote.artery.canonical.port=" + node.port(),
                        "-Dseats.directory=" + node.dataDirectory(),
                        "-Dseats.port=" + pages.get(node),
                        "-Dseats.operator-port=" + node.httpPort()));
        for (int i = 0; i < nodes.size(); i++) {
            jvm.add(
                    "-Dakka.cluster.seed-nodes."
                            + i
                            + "=akka://ringfence@"
                            + nodes.get(i).address());
        }
        jvm.addAll(List.of("-cp", release.classPath()));
        node.start(List.of("seats.Main"), jvm);
    }

    void awaitReady(Node node) {
        await(
                node.replica() + " is ready",
                () -> get(node, "/health/ready").path("ready").asBoolean());
    }

    /** Stops the node gracefully, and starts it with that release. */
    void replace(Node node, SeatsRelease release) {
        node.stop(TIMEOUT);
        start(node, release);
        awaitReady(node);
    }

    void wipe(Node node) {
        node.kill();
        ProcessSet.below(node.dataDirectory()).end();
        TestCluster.delete(node.dataDirectory());
    }

    /** A JSON {@code MissingNode} if the request fails. */
    JsonNode get(Node node, String path) {
        Answer<JsonNode> answer =
                node.client().within(Duration.ofSeconds(5)).raw("GET", path, new byte[0]);
        return answer.isDone() ? answer.done() : MissingNode.getInstance();
    }

    /** A node that leads and serves, and is not paused. */
    Node leader() {
        AtomicReference<Node> found = new AtomicReference<>();
        await(
                "a node leads",
                () -> {
                    nodes.stream()
                            .filter(node -> node.view().filter(ReplicaView::leads).isPresent())
                            .forEach(found::set);
                    return found.get() != null;
                });
        return found.get();
    }

    Node follower() {
        Node leader = leader();
        return nodes.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    void lead(Node node) {
        Await.done(
                node.replica() + " leads",
                () -> node.client().lead("transfer", "{\"to\":\"" + node.replica() + "\"}"));
    }

    /** Waits until all replicas have the snapshot, whose digests they compare. */
    void snapshot() {
        long at = Await.done("a snapshot", () -> leader().client().snapshot());
        for (Node node : nodes) {
            await(
                    node.replica() + " has the snapshot",
                    () -> get(node, "/v1/status").at("/snapshot/index").asLong() >= at);
        }
    }

    /** The status of the response; 504 without one. */
    int post(Node node, String path, String form) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pages.get(node) + path))
                        .timeout(Duration.ofSeconds(3))
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null ? response.statusCode() : UNKNOWN)
                .join();
    }

    /**
     * Repeats the request until the state machine has decided on it. A repetition may be rejected.
     */
    int decide(String path, String form) {
        AtomicInteger status = new AtomicInteger();
        await(
                path + " is decided",
                () -> {
                    status.set(post(leader(), path, form));
                    return status.get() < 500;
                });
        return status.get();
    }

    static String form(String seat, int seconds) {
        return "seat=" + seat + "&customer=" + seat + "&seconds=" + seconds;
    }

    /** Until no timer waits, and both outboxes are empty. */
    void awaitDrained() {
        await(
                "timers and outboxes are empty",
                () -> {
                    JsonNode status = get(leader(), "/v1/status");
                    return status.at("/timers/count").asLong(-1) == 0
                            && status.at("/appliedIndex").equals(status.at("/last/index"))
                            && status.path("outboxes").findValues("events").stream()
                                    .allMatch(events -> events.asLong() == 0);
                });
    }

    /** Runs {@code ./ringfence}, and returns what it prints. */
    String ringfence(String words) {
        Terminal command =
                Terminal.run(
                        "java "
                                + String.join(" ", SharedClasses.options())
                                + " -jar "
                                + NodeProcess.jar()
                                + " "
                                + words,
                        directory,
                        "command");
        assertThat(command.exitCode()).as(command::output).isZero();
        return command.output();
    }

    void assertUndamaged() {
        for (Node node : nodes) {
            assertThat(node.process().output()).noneMatch(line -> line.contains("CRITICAL"));
            awaitReady(node);
        }
    }

    void await(String what, BooleanSupplier condition) {
        Await.until(
                what,
                TIMEOUT,
                condition,
                () ->
                        nodes.stream()
                                .map(node -> node.describe() + "\n" + node.process().lastLines(15))
                                .collect(Collectors.joining("\n")));
    }

    private void end() {
        ProcessSet.below(directory).end();
    }

    @Override
    public void close() {
        nodes.stream().filter(Node::isRunning).forEach(Node::kill);
        partners.close();
        end();
        nodes.forEach(node -> TestCluster.delete(node.dataDirectory()));
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
