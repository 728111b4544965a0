package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The service on a cluster, with its partners. Elections that a busy machine causes do no harm
 * here.
 */
final class SeatsService implements AutoCloseable {
    private static final int UNKNOWN = 504;

    /** Longer than the service waits: a hold that is repeated after it has expired counts twice. */
    private static final Duration DECISION = Duration.ofSeconds(15);

    private static final String[] JVM = {
        "-Dakka.cluster.failure-detector.acceptable-heartbeat-pause=15s",
        "-Dringfence.snapshots.tail-entries=2"
    };

    final TestCluster cluster;
    final SeatsPartners partners;
    private final Map<Node, Integer> pages = new HashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    SeatsService(String name) throws IOException, InterruptedException, SQLException {
        cluster = TestCluster.prepare(ClusterPlan.three(name).withProfile("default").withJvm(JVM));
        partners = new SeatsPartners(cluster.directory().resolve("history"));
        cluster.nodes().forEach(node -> pages.put(node, Ports.free()));
    }

    /** Starts these nodes, and waits until they are ready. */
    void start(List<Node> nodes, SeatsRelease release, String... options) {
        Application application =
                new Application(
                        NodeProcess.jar(),
                        List.of(
                                release.classes(),
                                SeatsRelease.EXAMPLE.resolve("src/main/resources")),
                        this::words);
        nodes.forEach(node -> cluster.start(node.replica(), application, options));
        nodes.forEach(this::awaitReady);
    }

    private List<String> words(Node node) {
        List<String> words = new ArrayList<>(partners.options());
        words.add("-Dseats.directory=" + node.dataDirectory());
        words.add("-Dseats.port=" + pages.get(node));
        words.add("-Dseats.operator-port=" + node.httpPort());
        words.add("seats.Main");
        return words;
    }

    void awaitReady(Node node) {
        cluster.await(
                node.replica() + " is ready",
                () -> node.get("/health/ready").path("ready").asBoolean());
    }

    /** The status of the response; 504 without one. */
    int post(Node node, String path, String form) {
        return post(node, path, form, Duration.ofSeconds(3));
    }

    private int post(Node node, String path, String form, Duration timeout) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pages.get(node) + path))
                        .timeout(timeout)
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
        cluster.await(
                path + " is decided",
                () -> {
                    status.set(post(cluster.awaitLeaderNode(), path, form, DECISION));
                    return status.get() < 500;
                });
        return status.get();
    }

    static String form(String seat, int seconds) {
        return "seat=" + seat + "&customer=" + seat + "&seconds=" + seconds;
    }

    /** Until no timer waits, and both outboxes are empty. */
    void awaitDrained() {
        cluster.await(
                "timers and outboxes are empty",
                () -> {
                    JsonNode status = cluster.awaitLeaderNode().get("/v1/status");
                    return status.at("/timers/count").asLong(-1) == 0
                            && status.at("/appliedIndex").equals(status.at("/last/index"))
                            && status.path("outboxes").findValues("events").stream()
                                    .allMatch(events -> events.asLong() == 0);
                });
    }

    /** Runs {@code ./ringfence}, and returns what it prints. */
    String ringfence(Object... arguments) {
        List<String> words = Stream.of(arguments).map(String::valueOf).toList();
        NodeProcess command = NodeProcess.start(words, cluster.directory(), words.get(0));
        assertThat(command.exitCode(TestCluster.FORMING)).as(() -> command.lastLines(20)).isZero();
        return String.join("\n", command.output());
    }

    void assertUndamaged() {
        for (Node node : cluster.nodes()) {
            assertThat(node.process().output()).noneMatch(line -> line.contains("CRITICAL"));
            awaitReady(node);
        }
    }

    @Override
    public void close() throws SQLException {
        cluster.killAll();
        partners.close();
        cluster.close();
    }
}
