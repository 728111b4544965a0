package bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.entity.EntityClient;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * The page and its requests.
 *
 * @param operators this node's server for operators, which has the grid of partitions
 */
record Web(
        EntityClient<Account.State, Account.Command, Boolean> accounts,
        EntityClient<Transfer.State, Transfer.Command, Transfer.Status> transfers,
        Reports reports,
        URI operators) {
    private static final Duration WITHIN = Duration.ofSeconds(10);
    private static final Duration RESULT_WITHIN = Duration.ofMinutes(1);

    void listen(int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        // Transfers that wait must not take the thread that their approval needs.
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try {
            Map<String, String> form = form(exchange);
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /" ->
                        send(exchange, "text/html", Web.class.getResourceAsStream("/index.html"));
                case "GET /partitions" ->
                        send(
                                exchange,
                                "application/json",
                                operators.resolve("/v1/partitions").toURL().openStream());
                case "GET /total" -> sendSum(exchange, demoAccounts());
                case "GET /report" -> send(exchange, 200, "application/json", reports.report());
                case "POST /accounts" -> list(exchange, form);
                case "POST /statement" -> statement(exchange, name(form, "account"));
                case "POST /balance" -> balance(exchange, name(form, "account"));
                case "POST /open" -> open(exchange, name(form, "account"));
                case "POST /transfer" -> transfer(exchange, order(form));
                case "POST /approve" -> approve(exchange, name(form, "id"));
                default -> send(exchange, 404, "text/plain", "there is no such page");
            }
        } catch (NotDone e) {
            send(exchange, status(e.outcome()), "text/plain", e.getMessage());
        } catch (SQLException e) {
            send(exchange, 503, "text/plain", "the reports are not available: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            send(exchange, 400, "text/plain", "invalid request: " + e.getMessage());
        }
    }

    /** Responds with the final result, which a retry with the same id gets too, from any node. */
    private void transfer(HttpExchange exchange, Transfer.Start order) throws IOException {
        var result = done(transfers.submitAndAwait(order, RESULT_WITHIN, Transfer.State::finished));
        if (result.status() == Transfer.Status.DONE) send(exchange, 200, "text/plain", "done");
        else send(exchange, 409, "text/plain", result.failure());
    }

    private void approve(HttpExchange exchange, String id) throws IOException {
        var status = done(transfers.submit(new Transfer.Approve(id), WITHIN));
        switch (status) {
            case CREDITING, DONE -> send(exchange, 200, "text/plain", "done");
            default -> send(exchange, 409, "text/plain", "the transfer is not held, but " + status);
        }
    }

    private void open(HttpExchange exchange, String name) throws IOException {
        done(accounts.submit(new Account.Open(name), WITHIN));
        send(exchange, 200, "text/plain", "done");
    }

    private void balance(HttpExchange exchange, String name) throws IOException {
        var account = done(accounts.find(name, WITHIN));
        if (account.isPresent()) sendSum(exchange, List.of(account.get()));
        else send(exchange, 409, "text/plain", "there is no such account");
    }

    private void list(HttpExchange exchange, Map<String, String> form)
            throws IOException, SQLException {
        String after = form.getOrDefault("after", "").isEmpty() ? "" : name(form, "after");
        send(exchange, 200, "application/json", reports.accounts(after));
    }

    private void statement(HttpExchange exchange, String name) throws IOException, SQLException {
        var statement = reports.statement(name);
        if (statement.isPresent()) send(exchange, 200, "application/json", statement.get());
        else send(exchange, 409, "text/plain", "there is no such account");
    }

    /**
     * The accounts a1 to a100. They are read at different moments, so their sum is exact only at
     * rest.
     */
    private List<Account.State> demoAccounts() {
        var reads =
                IntStream.rangeClosed(1, 100)
                        .mapToObj(n -> accounts.find("a" + n, WITHIN))
                        .toList();
        return reads.stream().map(Web::done).flatMap(Optional::stream).toList();
    }

    private static Transfer.Start order(Map<String, String> form) {
        int seconds = Integer.parseInt(form.getOrDefault("seconds", "20"));
        if (seconds < 1) throw new IllegalArgumentException("seconds must be positive");
        return new Transfer.Start(
                form.containsKey("id") ? name(form, "id") : UUID.randomUUID().toString(),
                name(form, "account"),
                name(form, "to"),
                Long.parseLong(form.getOrDefault("cents", "")),
                Duration.ofSeconds(seconds));
    }

    private static String name(Map<String, String> form, String field) {
        String name = form.getOrDefault(field, "");
        if (name.matches("[\\p{L}\\p{N} .'-]{1,40}")) return name;
        throw new IllegalArgumentException(field + " must be 1 to 40 letters or digits");
    }

    private static <T> T done(CompletionStage<Outcome<T>> request) {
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

    private static void sendSum(HttpExchange exchange, List<Account.State> all) throws IOException {
        String json = "{\"accounts\":%s,\"cents\":%s,\"sent\":%s,\"received\":%s}";
        send(
                exchange,
                200,
                "application/json",
                json.formatted(
                        all.size(),
                        all.stream().mapToLong(Account.State::cents).sum(),
                        all.stream().mapToLong(Account.State::debits).sum(),
                        all.stream().mapToLong(Account.State::credits).sum()));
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
