package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.HttpGroup;
import io.ringfence.http.HttpListening;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands at a node that hangs, and in a group that allows one session. */
@Tag("ci")
class FailoverCommandsTest {
    private static HttpGroup group;

    @TempDir Path directory;

    @BeforeAll
    static void serve() {
        group =
                new HttpGroup(
                        HttpListening.at("127.0.0.1", 0),
                        ConfigFactory.parseString("ringfence.sessions.open = 1"));
        group.goesUp();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private static Map<String, String> environment(String urls) {
        return Map.of("RINGFENCE_URL", urls, "RINGFENCE_TIMEOUT", "30s");
    }

    private static void succeed(Map<String, String> environment, String... line) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(environment, line)).as(line[0] + ": " + terminal.err()).isZero();
    }

    @Test
    void everyKindOfCommandPassesAHungNode() throws IOException {
        group.put("/v1/registry/read", "v");
        group.put("/v1/registry/deleted", "v");
        List<String[]> lines =
                List.of(
                        new String[] {"put", "once", "v", "--if-absent"},
                        new String[] {"get", "read"},
                        new String[] {"delete", "deleted"},
                        new String[] {"txn", file("txn", "{\"then\":[{\"get\":\"read\"}]}")},
                        new String[] {"lease", "acquire", "l", "--holder", "me"},
                        new String[] {"timestamp"},
                        new String[] {"member", "add", "r9"},
                        new String[] {"health"});
        try (ServerSocket hung = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String urls =
                    "http://127.0.0.1:%d,http://127.0.0.1:%d"
                            .formatted(hung.getLocalPort(), group.port());
            lines.stream()
                    .map(
                            line ->
                                    CompletableFuture.runAsync(
                                            () -> succeed(environment(urls), line),
                                            work -> new Thread(work).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** If the transaction were applied twice, its second run would find no key. */
    @Test
    void aBatchWhoseResponseIsLostIsAppliedOnce() throws IOException {
        group.put("/v1/registry/lost/1", "v");
        AtomicBoolean lost = new AtomicBoolean();
        deleteOneKeyThrough(exchange -> forward(exchange, lost), "lost/");
        assertThat(lost).isTrue();
    }

    @Test
    void aSeriesOfWritesWaitsWhileTheGroupIsOverloaded() throws IOException {
        group.put("/v1/registry/slow/1", "v");
        AtomicInteger rejections = new AtomicInteger(2);
        deleteOneKeyThrough(
                exchange -> {
                    boolean write = exchange.getRequestHeaders().containsKey("Ringfence-Sequence");
                    if (write && rejections.getAndDecrement() > 0) overloaded(exchange);
                    else forward(exchange, new AtomicBoolean());
                },
                "slow/");
        assertThat(rejections).hasNegativeValue();
    }

    private static void overloaded(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body =
                    "{\"outcome\":\"rejected\",\"detail\":\"overloaded\"}"
                            .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders()
                    .set(
                            "Ringfence-Api",
                            group.send(group.request("/health/alive")).header("Ringfence-Api"));
            exchange.sendResponseHeaders(429, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** The command knows the proxy first, and then the node. */
    private static void deleteOneKeyThrough(HttpHandler handler, String prefix) throws IOException {
        HttpServer proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", handler);
        proxy.start();
        try {
            String urls =
                    "http://127.0.0.1:%d,http://127.0.0.1:%d"
                            .formatted(proxy.getAddress().getPort(), group.port());
            Terminal terminal = new Terminal();
            assertThat(terminal.run(environment(urls), "delete", "--prefix", prefix))
                    .as(terminal.err())
                    .isZero();
            assertThat(terminal.out()).isEqualTo("deleted 1 key\n");
        } finally {
            proxy.stop(0);
        }
    }

    /** Passes a request to the node, and drops the response to a transaction. */
    private static void forward(HttpExchange exchange, AtomicBoolean lost) throws IOException {
        try (exchange) {
            var body = BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes());
            var request = group.request(exchange.getRequestURI().toString());
            for (String name : exchange.getRequestHeaders().keySet()) {
                if (!name.startsWith("Ringfence-")) continue;
                request.header(name, exchange.getRequestHeaders().getFirst(name));
            }
            HttpGroup.Answer answer = group.send(request.method(exchange.getRequestMethod(), body));
            if (exchange.getRequestURI().getPath().equals("/v1/transactions")) {
                lost.set(true);
                return;
            }
            exchange.getResponseHeaders().set("Ringfence-Api", answer.header("Ringfence-Api"));
            exchange.sendResponseHeaders(answer.status(), answer.response().body().length);
            exchange.getResponseBody().write(answer.response().body());
        }
    }

    @Test
    void commandsLeaveNoSessionBehindAndWorkWithoutOne() throws IOException {
        String keys = file("keys", "{\"key\":\"i/1\",\"value\":\"v\"}");
        writeAndDelete(keys);
        HttpGroup.Answer only =
                group.send(group.request("/v1/sessions").POST(BodyPublishers.noBody()));
        assertThat(only.status()).as(only.text()).isEqualTo(200);
        writeAndDelete(keys);
        String session = "/v1/sessions/" + only.json().path("id").asText();
        assertThat(group.send(group.request(session).DELETE()).status()).isEqualTo(200);
    }

    private static void writeAndDelete(String keys) {
        Map<String, String> variables = Terminal.environment(group.port());
        succeed(variables, "put", "i/2", "v");
        succeed(variables, "import", keys);
        Terminal terminal = new Terminal();
        assertThat(terminal.run(variables, "delete", "--prefix", "i/")).isEqualTo(Exit.OK);
        assertThat(terminal.out()).isEqualTo("deleted 2 keys\n");
    }
}
