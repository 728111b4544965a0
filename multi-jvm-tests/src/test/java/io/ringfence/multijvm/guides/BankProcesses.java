package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.Login;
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
import java.util.Map;
import java.util.TreeMap;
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

    /** The bank uses six ports above each of this one, and 100 and 200 more. */
    private final int base = Ports.freeInARow(207);

    private final Path root;

    /** The nodes that run in place of the demo's. */
    private final Map<Integer, Terminal> replacements = new TreeMap<>();

    /** The JVM options that the demo gave to each of those. */
    private final Map<Integer, List<String>> options = new TreeMap<>();

    private String classPath;
    private int restarts;
    private Terminal running;
    private int firstNodes;

    BankProcesses(Path root) throws IOException {
        this.root = root;
        classPath = BankRelease.example().compile();
    }

    String release() {
        return classPath;
    }

    /** Nodes that start from now on have this class path. */
    void deploy(String release) {
        classPath = release;
    }

    void startDemo(int nodes, int partitions) {
        if (firstNodes == 0) firstNodes = nodes;
        running =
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

    /** Stops the demo and its nodes gracefully. */
    void stopDemo() {
        running.end();
    }

    /** Replaces the nodes with others that have the backup. The read model stays. */
    void restore(Path backup, int nodes, int partitions) throws IOException {
        close();
        Path old = Files.createTempDirectory(root, "old");
        for (int n = 1; Files.exists(directory(n)); n++) {
            Files.move(directory(n), old.resolve("r" + n));
        }
        String voters =
                String.join(",", IntStream.rangeClosed(1, nodes).mapToObj(n -> "r" + n).toList());
        List<NodeProcess> commands = new ArrayList<>();
        for (int n = 1; n <= nodes; n++) {
            List<String> words =
                    List.of(
                            "restore",
                            backup.toString(),
                            "--partitions=" + partitions,
                            "--replica=r" + n,
                            "--voters=" + voters,
                            "--data-dir=" + directory(n));
            commands.add(NodeProcess.start(words, root, "restore-r" + n));
        }
        awaitSuccess(commands);
        startDemo(nodes, partitions);
    }

    /** The number of nodes before any restore. */
    int firstNodes() {
        return firstNodes;
    }

    private Path directory(int node) {
        return root.resolve("data/r" + node);
    }

    private Terminal start(String name, String... words) {
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        // So most entities are in files, and a replica that moves needs a snapshot.
        jvm.add("-Dringfence.snapshots.every-entries=40");
        jvm.add("-Dringfence.snapshots.tail-entries=10");
        String line = "java -cp '" + classPath + "' " + String.join(" ", words);
        return Terminal.run(line, root, name, jvm.toArray(String[]::new));
    }

    /** Kills the node's first process with SIGKILL. The demo restarts it. */
    void kill(int node) {
        assertThat(firstProcess(node).destroyForcibly()).isTrue();
    }

    private ProcessHandle firstProcess(int node) {
        Matcher line =
                Pattern.compile("r" + node + ": .* process (\\d+)").matcher(running.output());
        assertThat(line.find()).as(running::output).isTrue();
        return ProcessHandle.of(Long.parseLong(line.group(1))).orElseThrow();
    }

    /** Sends SIGTERM, after which the demo does not restart the node. */
    ProcessHandle terminate(int node) {
        Terminal replacement = replacements.get(node);
        ProcessHandle process = replacement == null ? firstProcess(node) : replacement.handle();
        options.computeIfAbsent(node, n -> optionsOf(process));
        assertThat(process.destroy()).isTrue();
        return process;
    }

    private static List<String> optionsOf(ProcessHandle node) {
        return Stream.of(node.info().arguments().orElseThrow())
                .takeWhile(word -> !word.equals("-cp"))
                .toList();
    }

    /** Starts a node that has terminated. */
    void restart(int node) {
        Login reports = Login.to(root.resolve("data/reports"));
        replacements.put(
                node,
                start(
                        "restart" + ++restarts + "-r" + node,
                        "'" + String.join("' '", options.get(node)) + "'",
                        "'-Dbank.reports-url=%s?user=%s&password=%s'"
                                .formatted(reports.url(), reports.user(), reports.password()),
                        "bank.Main"));
    }

    /** Whether a restarted node serves. Fails if it has exited. */
    boolean isReady(int node) {
        Terminal process = replacements.get(node);
        assertThat(process.isAlive()).as(process::output).isTrue();
        return send(new HttpGet(url(100 + node, "/health/ready"))).startsWith("200")
                && send(new HttpGet(url(node, "/"))).startsWith("200");
    }

    void operate(String... words) {
        List<String> line =
                Stream.concat(Stream.of(words), Stream.of("--url", url(101, ""))).toList();
        awaitSuccess(List.of(NodeProcess.start(line, root, words[0])));
    }

    private static void awaitSuccess(List<NodeProcess> commands) {
        try {
            for (NodeProcess command : commands) {
                assertThat(command.exitCode(WITHIN)).as("%s", command.errorOutput()).isZero();
            }
        } finally {
            commands.forEach(NodeProcess::kill);
        }
    }

    String get(String path) {
        return untilAnswered(WITHIN, () -> new HttpGet(url(1, path)));
    }

    String getAsOperator(int node, String path) {
        return untilAnswered(WITHIN, () -> new HttpGet(url(100 + node, path)));
    }

    String post(int node, String path, String form) {
        return post(node, path, form, WITHIN);
    }

    String post(int node, String path, String form, Duration within) {
        return untilAnswered(within, () -> postOf(node, path, form));
    }

    String postOnce(int node, String path, String form) {
        return send(postOf(node, path, form));
    }

    private HttpPost postOf(int node, String path, String form) {
        HttpPost request = new HttpPost(url(node, path));
        request.setEntity(new StringEntity(form));
        return request;
    }

    static void await(Supplier<String> response, String part) {
        Await.until(
                "the response contains " + part,
                WITHIN,
                () -> response.get().contains(part),
                response);
    }

    static String sum(int accounts, long cents, int debits, int credits) {
        return "200 {\"accounts\":%d,\"cents\":%d,\"sent\":%d,\"received\":%d}"
                .formatted(accounts, cents, debits, credits);
    }

    /** Repeats the request after 503, 504 or a lost connection, as the bank's README says. */
    private static String untilAnswered(Duration within, Supplier<HttpUriRequestBase> request) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.untilLasting(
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

    String pageUrl() {
        return url(1, "/");
    }

    private String url(int offset, String path) {
        return "http://127.0.0.1:" + (base + offset) + path;
    }

    /** Kills the nodes, because those that all leave at once wait for a timeout. */
    @Override
    public void close() {
        replacements.values().forEach(Terminal::kill);
        replacements.clear();
        options.clear();
        if (running == null || !running.isAlive()) return;
        running.handle().children().forEach(ProcessHandle::destroyForcibly);
        // The demo stops the databases that they leave behind.
        stopDemo();
    }
}
