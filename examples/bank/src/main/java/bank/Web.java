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
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The page and its requests.
 *
 * @param operators this node's server for operators, which has the partitions and the inspector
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
            Form form = Form.read(exchange.getRequestBody());
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /" ->
                        send(exchange, "text/html", Web.class.getResourceAsStream("/index.html"));
                case "GET /partitions" ->
                        send(
                                exchange,
                                "application/json",
                                operators.resolve("/v1/partitions").toURL().openStream());
                case "GET /operators" -> {
                    exchange.getResponseHeaders().set("Location", operators + "/");
                    send(exchange, 302, "text/plain", "see " + operators);
                }
                case "GET /total" -> sendSum(exchange, demoAccounts());
                case "GET /report" -> send(exchange, 200, "application/json", reports.report());
                case "POST /accounts" -> list(exchange, form);
                case "POST /statement" -> statement(exchange, form.key("account"));
                case "POST /balance" -> balance(exchange, form.key("account"));
                case "POST /open" -> open(exchange, form.key("account"));
                case "POST /transfer" -> transfer(exchange, form);
                case "POST /approve" -> approve(exchange, form.key("id"));
                default -> send(exchange, 404, "text/plain", "there is no such page");
            }
        } catch (NotDone e) {
            send(exchange, status(e.outcome()), "text/plain", e.getMessage());
        } catch (SQLException e) {
            send(exchange, 503, "text/plain", "the reports are not available: " + e.getMessage());
        } catch (Form.Invalid e) {
            send(exchange, 400, "text/plain", e.getMessage());
        }
    }

    /**
     * The caller chooses the id, which is also the idempotency key. So a repeated request starts
     * nothing, at any node, and also after the transfer has deleted itself.
     */
    private void transfer(HttpExchange exchange, Form form) throws IOException {
        Transfer.Start order = order(form);
        boolean untilHeld = form.text("until").equals("held");
        Predicate<Transfer.State> settled =
                s -> !s.inProgress() || (untilHeld && s.status() == Transfer.Status.HELD);
        var result = done(transfers.submitAndAwait(order, order.id(), RESULT_WITHIN, settled));
        switch (result.status()) {
            case DONE -> send(exchange, 200, "text/plain", "done");
            case HELD -> send(exchange, 202, "text/plain", "held");
            case FAILED -> send(exchange, 409, "text/plain", result.failure());
            default -> send(exchange, 410, "text/plain", "finished earlier: see the statement");
        }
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

    private void list(HttpExchange exchange, Form form) throws IOException, SQLException {
        String after = form.text("after").isEmpty() ? "" : form.key("after");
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

    private static Transfer.Start order(Form form) {
        long seconds = form.text("seconds").isEmpty() ? 20 : form.number("seconds", 3_600);
        return new Transfer.Start(
                form.key("id"),
                form.key("account"),
                form.key("to"),
                form.number("cents", 1_000_000_000),
                Duration.ofSeconds(seconds));
    }

    private static <T> T done(CompletionStage<Outcome<T>> request) {
        return request.toCompletableFuture().join().orElseThrow();
    }

    private static int status(Outcome<?> outcome) {
        if (!(outcome instanceof Outcome.Rejected<?> rejected)) return 504;
        return rejected.rejection() instanceof Rejection.Failed ? 409 : 503;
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
