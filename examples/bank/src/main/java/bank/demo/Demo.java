package bank.demo;

import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A small local deployment: runs the nodes and the database of the reports on this machine, and
 * restarts a node that is killed.
 */
public final class Demo {
    /** The pages follow this port. Operators are 100 higher, and Akka is 200 higher. */
    private static final int BASE = Integer.getInteger("bank.base-port", 8400);

    private static final int NODES = Integer.getInteger("bank.nodes", 4);
    private static final int PARTITIONS = Integer.getInteger("bank.partitions", 8);
    private static final int ACCOUNTS = 100;
    private static final int RESTART_SECONDS = 10;

    /** The exit code after {@code kill -9}. */
    private static final int KILLED = 137;

    private final Path data;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Process> nodes = new CopyOnWriteArrayList<>();
    private String reportsUrl;
    private boolean stopping;

    private Demo(Path data) {
        this.data = data;
    }

    /**
     * @param arguments the data directory
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        new Demo(Files.createDirectories(Path.of(arguments[0]).toAbsolutePath())).run();
    }

    private void run() throws IOException, InterruptedException {
        System.out.println("Starting " + NODES + " nodes in " + data + " ...");
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
        startReports();
        for (int n = 1; n <= NODES; n++) nodes.add(start(n));
        for (int n = 1; n <= NODES; n++) {
            awaitDone(HttpRequest.newBuilder(url(100 + n, "/health/ready")));
            System.out.printf(
                    "r%d: bank %s, status %s, process %d%n",
                    n, url(n, "/"), url(100 + n, "/"), nodes.get(n - 1).pid());
        }
        for (int a = 1; a <= ACCOUNTS; a++) {
            awaitDone(
                    HttpRequest.newBuilder(url(1, "/open"))
                            .POST(HttpRequest.BodyPublishers.ofString("account=a" + a)));
        }
        System.out.println("Ready. Ctrl-C stops everything.");
        while (true) {
            TimeUnit.SECONDS.sleep(1);
            for (int n = 1; n <= NODES; n++) {
                Process node = nodes.get(n - 1);
                if (!node.isAlive() && node.exitValue() == KILLED) restart(n);
            }
        }
    }

    private synchronized void startReports() throws InterruptedException {
        try (var directory =
                DataDirectory.open(data.resolve("reports"), "reports", ReplicaId.of("reports"))) {
            Database database = EmbeddedPostgres.start(directory).database();
            reportsUrl =
                    "%s?user=%s&password=%s"
                            .formatted(database.address(), database.user(), database.password());
        }
    }

    private static String voters() {
        return String.join(",", IntStream.rangeClosed(1, NODES).mapToObj(n -> "r" + n).toList());
    }

    private static URI url(int offset, String path) {
        return URI.create("http://127.0.0.1:" + (BASE + offset) + path);
    }

    private void restart(int n) throws IOException, InterruptedException {
        System.out.println("r" + n + " was killed, and restarts in " + RESTART_SECONDS + " s.");
        TimeUnit.SECONDS.sleep(RESTART_SECONDS);
        synchronized (this) {
            if (!stopping) nodes.set(n - 1, start(n));
        }
        System.out.println("r" + n + ": process " + nodes.get(n - 1).pid());
    }

    private Process start(int n) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:TieredStopAtLevel=1",
                                "-Dlogback.configurationFile=io/ringfence/app/logback.xml",
                                "-Dringfence.replica=r" + n,
                                "-Dakka.remote.artery.canonical.port=" + (BASE + 200 + n),
                                "-Dbank.directory=" + data.resolve("r" + n),
                                "-Dbank.voters=" + voters(),
                                "-Dbank.partitions=" + PARTITIONS,
                                "-Dbank.port=" + (BASE + n),
                                "-Dbank.operator-port=" + (BASE + 100 + n)));
        IntStream.range(0, NODES)
                .forEach(
                        i ->
                                command.add(
                                        "-Dakka.cluster.seed-nodes."
                                                + i
                                                + "=akka://ringfence@127.0.0.1:"
                                                + (BASE + 201 + i)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "bank.Main"));
        ProcessBuilder node = new ProcessBuilder(command);
        node.environment().put("BANK_REPORTS_URL", reportsUrl);
        return node.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(n).toFile()))
                .start();
    }

    private Path log(int n) {
        return data.resolve("r" + n + ".log");
    }

    private void awaitDone(HttpRequest.Builder request) throws InterruptedException {
        while (!isDone(request.build())) {
            for (int n = 1; n <= NODES; n++) {
                if (nodes.get(n - 1).isAlive()) continue;
                System.err.println("A node has exited: see " + log(n));
                System.exit(1);
            }
            TimeUnit.MILLISECONDS.sleep(300);
        }
    }

    /** The request must be safe to repeat. */
    private boolean isDone(HttpRequest request) throws InterruptedException {
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException noResponseYet) {
            return false;
        }
    }

    private synchronized void stop() {
        stopping = true;
        nodes.forEach(Process::destroy);
        nodes.forEach(node -> node.onExit().join());
        // A node that was killed has left its own PostgreSQL running.
        for (int n = 1; n <= NODES; n++) EmbeddedPostgres.stopLeftover(data.resolve("r" + n));
        EmbeddedPostgres.stopLeftover(data.resolve("reports"));
    }
}
