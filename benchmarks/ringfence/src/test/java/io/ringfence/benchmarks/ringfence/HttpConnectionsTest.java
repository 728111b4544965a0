package io.ringfence.benchmarks.ringfence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
    private static final byte[] NOTHING = {};
    private static final int AT_ONCE = 3;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<InetSocketAddress> callers = ConcurrentHashMap.newKeySet();
    private final CountDownLatch all = new CountDownLatch(AT_ONCE);
    private HttpServer server;
    private HttpConnections client;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/echo", this::echo);
        server.createContext("/refused", exchange -> answer(exchange, 503, "busy".getBytes(UTF_8)));
        server.createContext("/together", this::together);
        server.start();
        client = new HttpConnections("127.0.0.1", server.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void oneConnectionTakesOneRequestAfterTheOther() {
        assertThat(client.send("PUT", "/echo/a", "first".getBytes(UTF_8)).join())
                .asString(UTF_8)
                .isEqualTo("PUT /echo/a first");
        assertThat(client.send("GET", "/echo/b", NOTHING).join())
                .asString(UTF_8)
                .isEqualTo("GET /echo/b ");
        assertThat(callers).hasSize(1);
    }

    @Test
    void bodiesLargerThanAnyBufferArrive() {
        String large = "x".repeat(5_000_000);
        assertThat(client.send("PUT", "/echo/a", large.getBytes(UTF_8)).join())
                .asString(UTF_8)
                .isEqualTo("PUT /echo/a " + large);
    }

    @Test
    void requestsAtTheSameTimeHaveConnectionsOfTheirOwn() {
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < AT_ONCE; i++) answers.add(client.send("GET", "/together", NOTHING));
        assertThat(answers).allSatisfy(answer -> assertThat(answer.join()).isEmpty());
    }

    @Test
    void anythingBut200IsAFailure() {
        CompletableFuture<byte[]> refused = client.send("PUT", "/refused", NOTHING);
        assertThatThrownBy(refused::join).hasRootCauseMessage("503 busy");
        assertThat(client.send("GET", "/echo", NOTHING).join()).isNotEmpty();
    }

    @Test
    void aServerThatIsGoneIsAFailure() {
        client.send("GET", "/echo", NOTHING).join();
        server.stop(0);
        assertThatThrownBy(client.send("GET", "/echo", NOTHING)::join)
                .hasRootCauseInstanceOf(IOException.class);
    }

    private void echo(HttpExchange exchange) throws IOException {
        callers.add(exchange.getRemoteAddress());
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String said = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
        answer(exchange, 200, said.getBytes(UTF_8));
    }

    /** Responds only after all requests have arrived. */
    private void together(HttpExchange exchange) {
        all.countDown();
        try {
            all.await();
            answer(exchange, 200, NOTHING);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) exchange.getResponseBody().write(body);
        exchange.close();
    }
}
