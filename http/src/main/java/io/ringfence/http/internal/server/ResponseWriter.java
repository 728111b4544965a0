package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.ClientMemory;
import io.ringfence.http.internal.message.Response;
import io.ringfence.protocol.Payload;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.OptionalLong;

/** Sends responses. For the server's thread only. */
final class ResponseWriter {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    private static final int NOT_MODIFIED = 304;

    private final Vertx vertx;
    private final String server;
    private final Duration linger;
    private final ClientMemory memory;
    private long dateSecond;
    private String date = "";

    /**
     * @param server the value of the {@code Server} header
     * @param linger how long a client may keep sending a body that is not read
     */
    ResponseWriter(Vertx vertx, String server, Duration linger, ClientMemory memory) {
        this.vertx = vertx;
        this.server = server;
        this.linger = linger;
        this.memory = memory;
    }

    /**
     * @param closes whether to close the connection after the response
     * @return a future that fails if the client has disconnected
     */
    Future<Void> send(HttpServerRequest httpRequest, Response response, boolean closes) {
        HttpServerResponse out = httpRequest.response();
        out.setStatusCode(response.status());
        head(out.headers(), response);
        if (closes) out.headers().set("Connection", "close");
        return body(httpRequest, response)
                .onComplete(
                        done -> {
                            if (closes || !httpRequest.isEnded()) finish(httpRequest, closes);
                        });
    }

    private void head(MultiMap headers, Response response) {
        for (Response.Header header : response.headers()) {
            headers.add(header.name(), header.value());
        }
        // The response may change at any moment, and a cache checks no token.
        if (!headers.contains("Cache-Control")) headers.set("Cache-Control", "no-store");
        // Keeps nginx and similar proxies from buffering a stream until its end.
        if (response.stream().isPresent()) headers.set("X-Accel-Buffering", "no");
        // Lets clients distinguish a node's response from a proxy's.
        headers.set("Ringfence-Api", "1");
        if (!server.isEmpty()) headers.set("Server", server);
        headers.set("Date", date());
    }

    private String date() {
        long second = System.currentTimeMillis() / 1000;
        if (second != dateSecond) {
            dateSecond = second;
            date = DATE.format(Instant.ofEpochSecond(second));
        }
        return date;
    }

    private Future<Void> body(HttpServerRequest httpRequest, Response response) {
        HttpServerResponse out = httpRequest.response();
        boolean head = httpRequest.method().equals(HttpMethod.HEAD);
        if (response.stream().isPresent()) {
            Response.Stream stream = response.stream().get();
            OptionalLong bytes = stream.bytes();
            if (bytes.isPresent()) length(out, bytes.getAsLong());
            else out.setChunked(true);
            if (!head) {
                return new StreamWriter(vertx.getOrCreateContext(), httpRequest, stream, memory)
                        .send();
            }
            stream.ended();
            return out.end();
        }
        if (response.status() == NOT_MODIFIED) return out.end();
        if (head) length(out, response.body().size());
        return head ? out.end() : out.end(buffer(response.body()));
    }

    private static void length(HttpServerResponse out, long bytes) {
        out.putHeader("Content-Length", Long.toString(bytes));
    }

    static Buffer buffer(Payload payload) {
        return Buffer.buffer(payload.toByteArray());
    }

    /**
     * Lingers, because a client that is still sending would lose its response to an early close.
     */
    private void finish(HttpServerRequest httpRequest, boolean ends) {
        HttpConnection connection = httpRequest.connection();
        if (httpRequest.isEnded()) {
            connection.close();
            return;
        }
        long timer = vertx.setTimer(Math.max(1, linger.toMillis()), over -> connection.close());
        httpRequest
                .end()
                .onComplete(
                        done -> {
                            vertx.cancelTimer(timer);
                            if (ends) connection.close();
                        });
    }
}
