package carts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Starts a {@link Node}, and serves its carts and the switch over HTTP, on loopback only. */
public record Main(Node node) {
    private static final Pattern GET = Pattern.compile("GET /carts/(\\w{1,200})");
    private static final Pattern CHANGE =
            Pattern.compile("POST /carts/(\\w{1,200})/(\\w{1,200})/(-?\\d{1,3})");
    private static final Pattern SWITCH = Pattern.compile("POST /mode/(OLD|NEW)");

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config settings = ConfigFactory.load().getConfig("carts");
        if (settings.getString("jdbc-url").isEmpty()) {
            throw new IllegalStateException("start carts.LocalDatabase, or set carts.jdbc-url");
        }
        Node node = Node.start(ConfigFactory.empty());
        OperatorHttp.start(node.host(), "127.0.0.1", settings.getInt("operator-port"));
        var address = new InetSocketAddress("127.0.0.1", settings.getInt("port"));
        HttpServer server = HttpServer.create(address, 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", new Main(node)::respond);
        server.start();
        System.out.println("process " + ProcessHandle.current().pid());
    }

    private void respond(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        Matcher get = GET.matcher(request);
        Matcher change = CHANGE.matcher(request);
        Matcher mode = SWITCH.matcher(request);
        try {
            if (get.matches()) send(exchange, node.carts().get(get.group(1)));
            else if (change.matches()) send(exchange, change(change, exchange));
            else if (mode.matches()) switchTo(Mode.valueOf(mode.group(1)), exchange);
            else send(exchange, 404, "unknown request: see README.md");
        } catch (RuntimeException | InterruptedException | TimeoutException e) {
            send(exchange, 503, e.toString());
        } finally {
            exchange.close();
        }
    }

    private Cart change(Matcher path, HttpExchange exchange)
            throws InterruptedException, TimeoutException {
        var change = new Cart.Change(path.group(1), path.group(2), Integer.parseInt(path.group(3)));
        String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        return node.carts().change(change, Optional.ofNullable(key));
    }

    /** The response shows the progress, and its last line is the result. */
    private void switchTo(Mode target, HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        var out = new PrintStream(exchange.getResponseBody(), true, UTF_8);
        try {
            Switch.to(target, node, out::println);
            out.println("done");
        } catch (RuntimeException | SQLException | InterruptedException e) {
            out.println("failed: " + e.getMessage());
        }
    }

    private static void send(HttpExchange exchange, Cart cart) throws IOException {
        send(exchange, 200, new TreeMap<>(cart.pieces()).toString());
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = (text + "\n").getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
