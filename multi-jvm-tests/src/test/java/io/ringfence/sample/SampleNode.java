package io.ringfence.sample;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.http.OperatorHttp;
import io.ringfence.persistence.Database;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;

/**
 * The command line and the control protocol of an application that a {@code SampleCluster} drives.
 * A request is a POST to {@code /verb/argument/...}, and its response is JSON. This class also runs
 * on the last release.
 *
 * @param database for the application's own use
 */
public record SampleNode(
        Path directory,
        int operatorPort,
        int controlPort,
        int partitions,
        Optional<Database> database) {
    /** The system property with the initial nodes, if they are not r1, r2 and r3. */
    public static final String VOTERS = "sample.voters";

    private static final ObjectMapper JSON = new ObjectMapper();

    interface Requests {
        /**
         * The test's client gets an {@link Outcome} that is not done as an unknown outcome. An
         * exception fails the test.
         *
         * @param words the verb and its arguments
         */
        Object respond(String[] words) throws InterruptedException;
    }

    /** The arguments are the fields in their order, with the database's URL, user and password. */
    static SampleNode of(String[] arguments) {
        return new SampleNode(
                Path.of(arguments[0]),
                Integer.parseInt(arguments[1]),
                Integer.parseInt(arguments[2]),
                Integer.parseInt(arguments[3]),
                arguments.length > 4
                        ? Optional.of(new Database(arguments[4], arguments[5], arguments[6]))
                        : Optional.empty());
    }

    /** The group with the partitions and the initial nodes of this cluster. */
    <S, C, R> Group<S, C, R> placed(Group<S, C, R> group) {
        return group.withPartitions(partitions)
                .withVoters(System.getProperty(VOTERS, "r1,r2,r3").split(",", -1));
    }

    <C, R> ReplicaSetup<C, R> setup(Group<?, C, R> group) {
        return ReplicaSetup.of(group, directory)
                .withOverrides(ConfigFactory.parseString("ringfence.inspector = on"));
    }

    /** Opens the operator's port last, so a node that reports that it is ready takes requests. */
    void serve(ReplicaHost<?, ?> host, Requests requests) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", controlPort), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", exchange -> handle(exchange, requests));
        server.start();
        OperatorHttp.start(host, "127.0.0.1", operatorPort);
    }

    private static void handle(HttpExchange exchange, Requests requests) throws IOException {
        String[] words = exchange.getRequestURI().getPath().substring(1).split("/", -1);
        try {
            Object result = requests.respond(words);
            if (result instanceof Outcome.Done<?> done) {
                send(exchange, 200, done.result());
            } else if (result instanceof Outcome) {
                send(exchange, 504, Map.of("outcome", "unknown", "detail", result.toString()));
            } else {
                send(exchange, 200, result);
            }
        } catch (RuntimeException | InterruptedException e) {
            // Without an outcome in the response, the test's client fails.
            send(exchange, 500, e.toString());
        }
    }

    private static void send(HttpExchange exchange, int status, Object value) throws IOException {
        byte[] body = JSON.writeValueAsBytes(value);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
