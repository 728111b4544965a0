package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The processes of {@code examples/from-akka}, built and started by the commands of its README. */
final class CartsService implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final Path EXAMPLE = Path.of("..", "examples", "from-akka");
    private static final int RESPONSE_MILLIS = 1_800_000;

    private final Path root;
    private final List<String> readme;
    private final int basePort = Ports.freeInARow(9) - 1;

    /** By node; the database is 0. */
    private final Map<Integer, Terminal> terminals = new TreeMap<>();

    CartsService(Path root) throws IOException {
        this.root = root;
        this.readme = Files.readAllLines(EXAMPLE.resolve("README.md"));
    }

    Login start() throws IOException {
        TutorialProject project = new TutorialProject(root);
        project.copy(EXAMPLE);
        project.build(command("mvn package") + " -DskipTests");
        terminals.put(0, Terminal.run(command("carts.LocalDatabase"), root, "database"));
        assertThat(terminals.get(0).nextLine()).contains("ready");
        NODES.forEach(this::launch);
        NODES.forEach(this::awaitReady);
        return Login.to(root.resolve("data/database"));
    }

    private String command(String part) {
        return readme.stream().filter(line -> line.contains(part)).findFirst().orElseThrow();
    }

    void restart(int node) {
        launch(node);
        awaitReady(node);
    }

    private void launch(int node) {
        List<String> options = new ArrayList<>();
        options.add("-Dcarts.port=" + (basePort + node));
        options.add("-Dcarts.operator-port=" + (basePort + 3 + node));
        options.add("-Dakka.remote.artery.canonical.port=" + (basePort + 6 + node));
        for (int seed : NODES) {
            String address = "akka://carts@127.0.0.1:" + (basePort + 6 + seed);
            options.add("-Dakka.cluster.seed-nodes." + seed + "=" + address);
        }
        options.add("-Dringfence.inspector=on");
        options.add("-Dsun.net.httpserver.nodelay=true");
        String command = command("-Dcarts.node=" + node);
        terminals.put(
                node, Terminal.run(command, root, "r" + node, options.toArray(String[]::new)));
    }

    private void awaitReady(int node) {
        assertThat(terminals.get(node).nextLine()).startsWith("process");
        Await.untilLasting(
                "r" + node + " is ready", TestCluster.FORMING, () -> isReady(node), this::logs);
    }

    private boolean isReady(int node) {
        try {
            return open(basePort + 3 + node, "/health/ready").getResponseCode() == 200;
        } catch (IOException e) {
            throw new UncheckedIOException(logs(), e);
        }
    }

    /** Like {@code kill -9}, this leaves the node's database running. */
    void kill(int node) {
        ProcessHandle process = terminals.get(node).handle();
        process.destroyForcibly();
        process.onExit().join();
    }

    String get(int node, String path) throws IOException {
        return body(open(basePort + node, path));
    }

    String post(int node, String path, String idempotencyKey) throws IOException {
        HttpURLConnection request = open(basePort + node, path);
        request.setRequestMethod("POST");
        request.setRequestProperty("Idempotency-Key", idempotencyKey);
        // In this mode the JDK never repeats a request by itself.
        request.setDoOutput(true);
        request.setFixedLengthStreamingMode(0);
        return body(request);
    }

    /** A page of the export. */
    String carts(String after) throws IOException {
        return body(open(basePort + 4, "/v1/entities/cart?after=" + after));
    }

    private static HttpURLConnection open(int port, String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
        request.setReadTimeout(RESPONSE_MILLIS);
        return request;
    }

    /** Throws an {@link IOException} only if there is no response. */
    private static String body(HttpURLConnection request) throws IOException {
        int status = request.getResponseCode();
        try (InputStream body =
                status == 200 ? request.getInputStream() : request.getErrorStream()) {
            String text = new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(status).as("%s: %s", request.getURL(), text).isEqualTo(200);
            return text;
        }
    }

    String logs() {
        return String.join("\n", terminals.values().stream().map(Terminal::output).toList());
    }

    @Override
    public void close() {
        terminals.values().forEach(Terminal::kill);
        ProcessSet.below(root).end();
    }
}
