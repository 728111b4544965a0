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

    /** The bank uses four ports above each of this one, and 100 and 200 more. */
    private final int base = Ports.freeInARow(205);

    private final Path root;
    private final String classPath;
    private Terminal running;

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

    void startDemo() {
        start("demo", "-Dbank.base-port=" + base, "bank.demo.Demo data");
        Await.until(
                "the bank is ready",
                WITHIN,
                () -> running.output().contains("Ready.") || !running.isAlive(),
                running::output);
        assertThat(running.output()).contains("Ready.");
    }

    /** Replaces the demo with one node that has the backup, on the ports of r1. */
    void restore(Path backup) {
        running.end();
        String data = root.resolve("n1").toString();
        run("restore", backup.toString(), "--replica", "n1", "--voters", "n1", "--data-dir", data);
        start(
                "restored",
                "-Dlogback.configurationFile=io/ringfence/app/logback.xml",
                "-Dringfence.replica=n1 -Dbank.voters=n1 -Dbank.directory=n1",
                "-Dbank.port=" + (base + 1),
                "-Dbank.operator-port=" + (base + 101),
                "-Dakka.remote.artery.canonical.port=" + (base + 201),
                "-Dakka.cluster.seed-nodes.0=akka://ringfence@127.0.0.1:" + (base + 201),
                "bank.Main");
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

    void operate(String command, String argument) {
        run(command, argument, "--url", url(101, ""));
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
        return untilAnswered(() -> new HttpGet(url(1, path)));
    }

    String getAsOperator(String path) {
        String response = untilAnswered(() -> new HttpGet(url(101, path)));
        assertThat(response).startsWith("200");
        return response;
    }

    String post(int node, String path, String form) {
        return untilAnswered(
                () -> {
                    HttpPost request = new HttpPost(url(node, path));
                    request.setEntity(new StringEntity(form));
                    return request;
                });
    }

    /** Repeats the request after 503, 504 or a lost connection, as the bank's README says. */
    private static String untilAnswered(Supplier<HttpUriRequestBase> request) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(
                request.get() + " is answered",
                WITHIN,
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
