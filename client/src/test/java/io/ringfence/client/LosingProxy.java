package io.ringfence.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy that drops the responses to key writes: the node applies the write, and the client's
 * connection is closed.
 */
final class LosingProxy implements AutoCloseable {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server;
    private final String node;
    private final AtomicInteger left = new AtomicInteger();
    private final AtomicInteger rejection = new AtomicInteger();

    LosingProxy(String node) throws IOException {
        this.node = node;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::pass);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Drops the next responses. */
    void lose(int answers) {
        left.set(answers);
    }

    /** Rejects the first write after the dropped responses, as a node with other settings would. */
    void thenReject(int status) {
        rejection.set(status);
    }

    /** The number of responses still to drop. */
    int left() {
        return left.get();
    }

    private void pass(HttpExchange exchange) throws IOException {
        try (exchange) {
            String meant = exchange.getRequestHeaders().getFirst("Ringfence-Method");
            boolean write = exchange.getRequestMethod().equals("PUT") || "PUT".equals(meant);
            if (write && left.get() == 0 && rejection.get() != 0) {
                reject(exchange, rejection.getAndSet(0));
                return;
            }
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create(node + exchange.getRequestURI()))
                            .method(
                                    exchange.getRequestMethod(),
                                    BodyPublishers.ofByteArray(
                                            exchange.getRequestBody().readAllBytes()));
            exchange.getRequestHeaders()
                    .forEach(
                            (name, values) -> {
                                if (name.startsWith("Ringfence-") || name.startsWith("If-")) {
                                    request.header(name, values.get(0));
                                }
                            });
            HttpResponse<byte[]> answer = http.send(request.build(), BodyHandlers.ofByteArray());
            if (write && left.getAndUpdate(n -> Math.max(0, n - 1)) > 0) return;
            for (String name : List.of("ETag", "Content-Type", "Ringfence-Index")) {
                answer.headers()
                        .firstValue(name)
                        .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
            }
            exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
            exchange.getResponseBody().write(answer.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static void reject(HttpExchange exchange, int status) throws IOException {
        byte[] problem = "{\"outcome\":\"rejected\"}".getBytes(StandardCharsets.UTF_8);
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, problem.length);
        exchange.getResponseBody().write(problem);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
