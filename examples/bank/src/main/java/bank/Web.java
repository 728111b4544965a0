package bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import bank.Accounts.Command;
import bank.Accounts.Sum;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;

/**
 * The page and its requests.
 *
 * @param operators this node's server for operators, which has the grid of partitions
 */
record Web(PartitionedClient<Command, Sum> accounts, URI operators) {
    private static final Duration WITHIN = Duration.ofSeconds(10);

    void listen(int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        server.setExecutor(Executors.newFixedThreadPool(16));
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try {
            Map<String, String> form = form(exchange);
            String account = form.getOrDefault("account", "");
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /" ->
                        send(exchange, "text/html", Web.class.getResourceAsStream("/index.html"));
                case "GET /partitions" ->
                        send(
                                exchange,
                                "application/json",
                                operators.resolve("/v1/partitions").toURL().openStream());
                case "GET /total" -> send(exchange, total());
                case "POST /balance" ->
                        send(exchange, done(accounts.query(new Accounts.Balance(account), WITHIN)));
                case "POST /open" -> submit(exchange, new Accounts.Open(account));
                case "POST /transfer" ->
                        submit(
                                exchange,
                                new Accounts.Transfer(
                                        account,
                                        form.getOrDefault("to", ""),
                                        Long.parseLong(form.getOrDefault("cents", ""))));
                default -> send(exchange, 404, "text/plain", "there is no such page");
            }
        } catch (NotDone e) {
            send(exchange, status(e.outcome()), "text/plain", e.getMessage());
        } catch (IllegalArgumentException e) {
            send(exchange, 400, "text/plain", "invalid request: " + e.getMessage());
        }
    }

    /** The partitions respond at different moments, so the sum is exact only at rest. */
    private Sum total() {
        return accounts.queryAll(new Accounts.Total(), WITHIN).toCompletableFuture().join().stream()
                .map(Outcome::orElseThrow)
                .reduce(Sum.ZERO, Sum::plus);
    }

    private void submit(HttpExchange exchange, Command command) throws IOException {
        done(accounts.submit(command, WITHIN));
        send(exchange, 200, "text/plain", "done");
    }

    private static Sum done(CompletionStage<Outcome<Sum>> request) {
        return request.toCompletableFuture().join().orElseThrow();
    }

    private static int status(Outcome<?> outcome) {
        if (!(outcome instanceof Outcome.Rejected<?> rejected)) return 504;
        return rejected.rejection() instanceof Rejection.Failed ? 409 : 503;
    }

    private static Map<String, String> form(HttpExchange exchange) throws IOException {
        Map<String, String> form = new HashMap<>();
        for (String field :
                new String(exchange.getRequestBody().readNBytes(4_096), UTF_8).split("&", -1)) {
            String[] parts = field.split("=", 2);
            if (parts.length == 2) form.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        return form;
    }

    private static void send(HttpExchange exchange, Sum sum) throws IOException {
        String json = "{\"accounts\":%s,\"cents\":%s,\"sent\":%s,\"received\":%s}";
        send(
                exchange,
                200,
                "application/json",
                json.formatted(sum.accounts(), sum.cents(), sum.sent(), sum.received()));
    }

    private static void send(HttpExchange exchange, String type, InputStream body)
            throws IOException {
        try (body) {
            send(exchange, 200, type, new String(body.readAllBytes(), UTF_8));
        }
    }

    private static void send(HttpExchange exchange, int status, String type, String text)
            throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
