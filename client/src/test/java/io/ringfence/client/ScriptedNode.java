package io.ringfence.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server on loopback that records its requests, and responds as a node in some state would. */
final class ScriptedNode implements AutoCloseable {
    static final String PING = "GET /health/alive";

    /** It has the fields of all responses that the tests read. */
    private static final String DONE =
            "{\"epoch\":1,\"index\":7,\"id\":\"1/2\",\"outstandingMax\":8,\"expiresInMillis\":9}";

    private static final String CHANGE =
            "id: 7\ndata: {\"change\":\"delete\",\"key\":\"k\",\"epoch\":1,\"index\":7}\n\n";

    enum State {
        SERVING,
        /** Reads requests, and never responds. */
        HUNG,
        /** A follower whose requests to the leader time out. */
        LEADER_HUNG,
        /** Rejects writes with 507. */
        FULL
    }

    private final HttpServer server;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile State state;

    ScriptedNode(State state) {
        this.state = state;
        try {
            var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            server = HttpServer.create(loopback, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void become(State next) {
        state = next;
    }

    /** Each as its method, its path, and its number if it is in a session. */
    List<String> requests() {
        return requests;
    }

    private void handle(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String request = describe(exchange);
        requests.add(request);
        State now = state;
        if (now == State.HUNG) return;
        boolean read = request.startsWith("GET");
        exchange.getResponseHeaders().set("Ringfence-Api", "1");
        exchange.getResponseHeaders().set("ETag", "\"7\"");
        if (now == State.LEADER_HUNG && !request.equals(PING)) {
            respond(exchange, read ? 503 : 504, problem(read ? "rejected" : "unknown"));
        } else if (now == State.FULL && !read) {
            respond(exchange, 507, problem("rejected"));
        } else if (request.equals("GET /v1/watch")) {
            exchange.sendResponseHeaders(200, 0);
            boolean first = exchange.getRequestURI().getQuery().endsWith("from=1");
            String event = first ? CHANGE : CHANGE.replace('7', '8');
            exchange.getResponseBody().write(event.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush();
        } else respond(exchange, 200, DONE);
    }

    private static String describe(HttpExchange exchange) {
        String override = exchange.getRequestHeaders().getFirst("Ringfence-Method");
        String sequence = exchange.getRequestHeaders().getFirst("Ringfence-Sequence");
        return (override == null ? exchange.getRequestMethod() : override)
                + " "
                + exchange.getRequestURI().getPath()
                + (sequence == null ? "" : " #" + sequence);
    }

    private static String problem(String outcome) {
        return "{\"outcome\":\"" + outcome + "\",\"detail\":\"the script says so\"}";
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
