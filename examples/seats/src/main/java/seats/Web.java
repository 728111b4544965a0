package seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.HostedGroup;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;

/** The page and its requests. The page follows the seats through the watch at {@code watchPort}. */
record Web(HostedGroup<Seats.Command, Seats.Plan> seats, int watchPort) {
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
            String seat = form.getOrDefault("seat", "");
            String customer = form.getOrDefault("customer", "");
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /" -> send(exchange, 200, "text/html", page());
                case "POST /hold" ->
                        submit(
                                exchange,
                                new Seats.Hold(
                                        seat,
                                        customer,
                                        Long.parseLong(form.getOrDefault("seconds", "20"))));
                case "POST /confirm" -> submit(exchange, new Seats.Confirm(seat, customer));
                case "POST /schedule-holds" -> submit(exchange, new Seats.ScheduleHolds());
                default -> send(exchange, 404, "text/plain", "there is no such page");
            }
        } catch (IllegalArgumentException e) {
            send(exchange, 400, "text/plain", "invalid request: " + e.getMessage());
        }
    }

    private void submit(HttpExchange exchange, Seats.Command command) throws IOException {
        Outcome<Seats.Plan> outcome = seats.submit(command, WITHIN).toCompletableFuture().join();
        if (outcome instanceof Outcome.Rejected<Seats.Plan> rejected) {
            int status = rejected.rejection() instanceof Rejection.Failed ? 409 : 503;
            send(exchange, status, "text/plain", rejected.rejection().reason());
        } else if (outcome instanceof Outcome.Unknown<Seats.Plan> unknown) {
            send(exchange, 504, "text/plain", "the outcome is unknown: " + unknown.reason());
        } else {
            send(exchange, 200, "text/plain", "done");
        }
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

    private String page() throws IOException {
        try (InputStream page = Web.class.getResourceAsStream("/index.html")) {
            return new String(page.readAllBytes(), UTF_8)
                    .replace("WATCH_PORT", Integer.toString(watchPort));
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
