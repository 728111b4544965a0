package seats.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for production: runs three nodes, a bank and the read model's PostgreSQL on this
 * machine.
 */
public final class Demo {
    /** The bank's port. The pages follow it; operators are 100 higher, and Akka is 200 higher. */
    private static final int BASE = Integer.getInteger("seats.base-port", 8100);

    private final Path data;
    private final List<Process> nodes = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> charges = new ConcurrentHashMap<>();

    private Demo(Path data) {
        this.data = data;
    }

    /**
     * @param arguments the data directory
     */
    public static void main(String[] arguments)
            throws IOException, InterruptedException, SQLException {
        new Demo(Path.of(arguments[0]).toAbsolutePath()).run();
    }

    private void run() throws IOException, InterruptedException, SQLException {
        System.out.println("Starting PostgreSQL and three nodes in " + data + " ...");
        HttpServer bank = HttpServer.create(new InetSocketAddress("127.0.0.1", BASE), 0);
        bank.createContext("/charges", this::charge);
        EmbeddedPostgres postgres =
                EmbeddedPostgres.start(
                        DataDirectory.open(
                                data.resolve("history"), "history", ReplicaId.of("history")));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(postgres)));
        try (InputStream schema = Demo.class.getResourceAsStream("/schema.sql");
                Connection sql = postgres.database().connect(Duration.ofSeconds(30));
                Statement statement = sql.createStatement()) {
            statement.execute(new String(schema.readAllBytes(), UTF_8));
        }
        bank.start();
        for (int n = 1; n <= 3; n++) nodes.add(start(n, postgres.database()));
        for (int n = 1; n <= 3; n++) {
            awaitServing(n);
            System.out.printf(
                    "r%d: seats http://127.0.0.1:%d/, status http://127.0.0.1:%d/, process %d%n",
                    n, BASE + n, BASE + 100 + n, nodes.get(n - 1).pid());
        }
        System.out.println(
                "Read model: table seat_history, "
                        + postgres.database()
                        + "\nReady. Ctrl-C stops everything.");
    }

    private Process start(int n, Database history) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:TieredStopAtLevel=1",
                                "-Dlogback.configurationFile=io/ringfence/app/logback.xml",
                                "-Dringfence.replica=r" + n,
                                "-Dakka.remote.artery.canonical.port=" + (BASE + 200 + n),
                                "-Dseats.directory=" + data.resolve("r" + n),
                                "-Dseats.port=" + (BASE + n),
                                "-Dseats.operator-port=" + (BASE + 100 + n),
                                "-Dseats.bank=http://127.0.0.1:" + BASE + "/charges",
                                "-Dseats.database.url=" + history.jdbcUrl(),
                                "-Dseats.database.user=" + history.user()));
        for (int i = 0; i < 3; i++) {
            command.add(
                    "-Dakka.cluster.seed-nodes."
                            + i
                            + "=akka://ringfence@127.0.0.1:"
                            + (BASE + 201 + i));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "seats.Main"));
        ProcessBuilder node =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log(n).toFile());
        node.environment().put("SEATS_DATABASE_PASSWORD", history.password());
        return node.start();
    }

    private Path log(int n) {
        return data.resolve("r" + n + ".log");
    }

    private void awaitServing(int n) throws IOException, InterruptedException {
        HttpClient http = HttpClient.newHttpClient();
        while (!responds(http, BASE + 100 + n, "/health/ready") || !responds(http, BASE + n, "/")) {
            for (int i = 0; i < nodes.size(); i++) {
                if (nodes.get(i).isAlive()) continue;
                System.err.println("A node has exited: see " + log(i + 1));
                System.exit(1);
            }
            TimeUnit.MILLISECONDS.sleep(300);
        }
    }

    private static boolean responds(HttpClient http, int port, String path)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (ConnectException notListeningYet) {
            return false;
        }
    }

    /** A repeated key gets the first response, and charges nothing. */
    private void charge(HttpExchange exchange) throws IOException {
        try (exchange) {
            String customer = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            int status =
                    charges.computeIfAbsent(
                            exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                            key -> {
                                boolean paid = !customer.equalsIgnoreCase("Broke");
                                System.out.println(
                                        "Bank: "
                                                + (paid ? "charged " : "declined ")
                                                + customer
                                                + ", key "
                                                + key);
                                return paid ? 200 : 402;
                            });
            exchange.sendResponseHeaders(status, -1);
        }
    }

    private void stop(EmbeddedPostgres postgres) {
        nodes.forEach(Process::destroy);
        nodes.forEach(node -> node.onExit().join());
        // A node that was killed has left its own PostgreSQL running.
        for (int n = 1; n <= 3; n++) EmbeddedPostgres.stopLeftover(data.resolve("r" + n));
        postgres.stop();
    }
}
