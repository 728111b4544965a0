package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.io.entity.StringEntity;

/** The processes of {@code examples/bank}. A response is its status, a space, and its body. */
final class BankProcesses implements AutoCloseable {
    static final Duration WITHIN = Duration.ofMinutes(4);

    private static final Path EXAMPLE =
            Path.of("..", "examples", "bank", "src", "main").toAbsolutePath();

    /** The bank uses six ports above each of this one, and 100 and 200 more. */
    private final int base = Ports.freeInARow(207);

    private final Path root;
    private final String classPath;
    private Terminal running;
    private int firstNodes;

    BankProcesses(Path root) throws IOException {
        this.root = root;
        try (Stream<Path> files = Files.walk(EXAMPLE.resolve("java"))) {
            Path classes =
                    Application.compile(
                            "bank", NodeProcess.jar(), files.filter(Files::isRegularFile).toList());
            // Ringfence comes first, so that its class data sharing archive matches.
            classPath = NodeProcess.jar() + ":" + classes + ":" + EXAMPLE.resolve("resources");
        }
    }

    void startDemo(int nodes, int partitions) {
        if (firstNodes == 0) firstNodes = nodes;
        start(
                "demo" + nodes + "-" + partitions,
                "-Dbank.nodes=" + nodes,
                "-Dbank.partitions=" + partitions,
                "-Dbank.base-port=" + base,
                "bank.demo.Demo data");
        Await.until(
                "the bank is ready",
                WITHIN,
                () -> running.output().contains("Ready.") || !running.isAlive(),
                running::output);
        assertThat(running.output()).contains("Ready.");
    }

    /** Replaces the nodes with others that have the backup. The read model stays. */
    void restore(Path backup, int nodes, int partitions) throws IOException {
        running.end();
        Path old = Files.createTempDirectory(root, "old");
        for (int n = 1; Files.exists(directory(n)); n++) {
            Files.move(directory(n), old.resolve("r" + n));
        }
        String voters =
                String.join(",", IntStream.rangeClosed(1, nodes).mapToObj(n -> "r" + n).toList());
        for (int n = 1; n <= nodes; n++) {
            run(
                    "restore",
                    backup.toString(),
                    "--partitions=" + partitions,
                    "--replica=r" + n,
                    "--voters=" + voters,
                    "--data-dir=" + directory(n));
        }
        startDemo(nodes, partitions);
    }

    /** The number of nodes before any restore. */
    int firstNodes() {
        return firstNodes;
    }

    private Path directory(int node) {
        return root.resolve("data/r" + node);
    }

    private void start(String name, String... words) {
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        // So most entities are in files, and a replica that moves needs a snapshot.
        jvm.add("-Dringfence.snapshots.every-entries=40");
        jvm.add("-Dringfence.snapshots.tail-entries=10");
        String line = "java -cp '" + classPath + "' " + String.join(" ", words);
        running = Terminal.run(line, root, name, jvm.toArray(String[]::new));
    }

    /** Kills the node's first process with SIGKILL. The demo restarts it. */
    void kill(int node) {
        Matcher line =
                Pattern.compile("r" + node + ": .* process (\\d+)").matcher(running.output());
        assertThat(line.find()).as(running::output).isTrue();
        assertThat(ProcessHandle.of(Long.parseLong(line.group(1))).orElseThrow().destroyForcibly())
                .isTrue();
    }

    void operate(String... words) {
        run(
                Stream.concat(Stream.of(words), Stream.of("--url", url(101, "")))
                        .toArray(String[]::new));
    }

    private void run(String... words) {
        NodeProcess command = NodeProcess.start(List.of(words), root, words[0]);
        try {
            assertThat(command.exitCode(WITHIN)).as("%s", command.errorOutput()).isZero();
        } finally {
            command.kill();
        }
    }

    String get(String path) {
        return untilAnswered(WITHIN, () -> new HttpGet(url(1, path)));
    }

    String getAsOperator(String path) {
        String response = untilAnswered(WITHIN, () -> new HttpGet(url(101, path)));
        assertThat(response).startsWith("200");
        return response;
    }

    String post(int node, String path, String form) {
        return post(node, path, form, WITHIN);
    }

    String post(int node, String path, String form, Duration within) {
        return untilAnswered(
                within,
                () -> {
                    HttpPost request = new HttpPost(url(node, path));
                    request.setEntity(new StringEntity(form));
                    return request;
                });
    }

    /** Repeats the request after 503, 504 or a lost connection, as the bank's README says. */
    private static String untilAnswered(Duration within, Supplier<HttpUriRequestBase> request) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(
                request.get() + " is answered",
                within,
                () -> {
                    last.set(send(request.get()));
                    return !last.get().matches("(?s)(503|504|lost) .*");
                },
                last::get);
        return last.get();
    }

    private static String send(HttpUriRequestBase request) {
        try {
            var response = ClientAccess.of(List.of()).http().send(request, WITHIN);
            return response.status() + " " + new String(response.body(), UTF_8);
        } catch (IOException e) {
            return "lost " + e;
        }
    }

    private String url(int offset, String path) {
        return "http://127.0.0.1:" + (base + offset) + path;
    }

    @Override
    public void close() {
        if (running != null) running.end();
    }
}
