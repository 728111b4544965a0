package io.ringfence.multijvm.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Signal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's first command, as a newcomer uses it. */
class DemoIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration STOP = TestCluster.FORMING;
    private static final int SIGTERM = 128 + 15;

    @TempDir Path root;

    private NodeProcess demo;

    @AfterEach
    void endAll() {
        if (demo != null) demo.kill();
        ProcessSet.below(root.toAbsolutePath()).end();
    }

    @Test
    @DisplayName(
            "the demo serves, survives a kill -9 of its leader, and leaves only its data behind")
    void theDemoWorksAsDocumented() {
        start();
        JsonNode ready = await("ready");
        JsonNode leader = node(ready, true);
        Await.done("it takes a write", () -> client(leader).put("greeting", "hello"));

        ProcessHandle.of(leader.path("pid").asLong()).ifPresent(Signal.KILL::send);
        NodeClient other = client(node(ready, false));
        Await.until(
                "another node takes a write",
                TestCluster.FAILOVER,
                () -> other.put("greeting", "again").isDone());
        assertThat(await("restarted").path("replica")).isEqualTo(leader.path("replica"));
        stop();

        start();
        NodeClient again = client(node(await("ready"), true));
        assertThat(Await.done("it is read", () -> again.get("greeting")).text()).isEqualTo("again");
        stop();
    }

    private void start() {
        List<String> words =
                List.of(
                        "demo",
                        "--json",
                        "--dir",
                        root.toAbsolutePath().resolve("data").toString(),
                        "--http-port",
                        Integer.toString(Ports.freeInARow(3)));
        demo = NodeProcess.start(words, root, "demo-" + System.nanoTime());
    }

    private void stop() {
        demo.terminate();
        assertThat(demo.exitCode(STOP)).isEqualTo(SIGTERM);
        assertThat(event("stopped")).isPresent();
        assertThat(ProcessSet.below(root.toAbsolutePath()).alive()).isEmpty();
    }

    private JsonNode await(String event) {
        Await.until(
                "the demo says " + event,
                TestCluster.FORMING,
                () -> event(event).isPresent(),
                () -> demo.lastLines(20));
        return event(event).orElseThrow();
    }

    private Optional<JsonNode> event(String name) {
        return demo.output().stream()
                .map(DemoIT::json)
                .filter(told -> told.path("event").asText().equals(name))
                .findFirst();
    }

    private static JsonNode json(String line) {
        try {
            return JSON.readTree(line);
        } catch (IOException e) {
            throw new UncheckedIOException("no JSON: " + line, e);
        }
    }

    private static JsonNode node(JsonNode ready, boolean leads) {
        return StreamSupport.stream(ready.path("nodes").spliterator(), false)
                .filter(node -> node.path("leads").asBoolean() == leads)
                .findFirst()
                .orElseThrow();
    }

    private static NodeClient client(JsonNode node) {
        int port = Integer.parseInt(node.path("url").asText().replaceAll(".*:", ""));
        return NodeClient.at(port, ClientAccess.of(List.of()));
    }
}
