package io.ringfence.http.internal.server;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.ringfence.http.internal.message.ClientMemory;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Site.Found;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Handles each request, sends its response and records metrics. Called on the server's thread. */
public final class Exchanges {
    private static final Set<String> METHODS =
            Set.of("GET", "PUT", "POST", "DELETE", "HEAD", "OPTIONS");

    private static final String UNKNOWN_ROUTE = "other";

    /** Proxies repeat a PUT or a DELETE whose response was lost, but not a POST. */
    private static final String METHOD = "Ringfence-Method";

    private static final Problem TOO_MANY_CONNECTIONS =
            Problem.rejected(429, "this node has too many connections with a request in progress")
                    .with("retryAfterMillis", 1_000L);

    private final Vertx vertx;
    private final Site site;
    private final Dispatcher dispatcher;
    private final Draining draining;
    private final NodeMetrics metrics;
    private final Connections connections;
    private final ClientMemory memory;
    private final ResponseWriter writer;

    /** The requests whose streams are being sent. */
    private final Set<Exchange> streams = new HashSet<>();

    private record Exchange(
            HttpServerRequest httpRequest,
            Request request,
            Optional<Found> found,
            long startNanos) {}

    public Exchanges(
            Vertx vertx,
            Site site,
            Dispatcher dispatcher,
            Draining draining,
            NodeMetrics metrics,
            Connections connections,
            ConnectionSettings settings) {
        this.vertx = vertx;
        this.site = site;
        this.dispatcher = dispatcher;
        this.draining = draining;
        this.metrics = metrics;
        this.connections = connections;
        this.memory = new ClientMemory(settings.memoryBytesMax());
        this.writer = new ResponseWriter(vertx, settings.server(), settings.linger(), memory);
        metrics.clientMemory(memory);
    }

    public void on(HttpServerRequest httpRequest) {
        if (!connections.onRequest(httpRequest.connection())) return;
        if (connections.hasTooManyBusy()) {
            reject(httpRequest, TOO_MANY_CONNECTIONS);
            return;
        }
        String coding = httpRequest.getHeader(HttpHeaders.TRANSFER_ENCODING);
        if (coding != null && !coding.equalsIgnoreCase("chunked")) {
            // The end of the body is unknown, and so is the start of the next request.
            reject(httpRequest, Problem.badRequest("unsupported body encoding: " + coding));
            return;
        }
        long begun = System.nanoTime();
        draining.onRequest();
        Context context = vertx.getOrCreateContext();
        Body body = new Body(vertx, httpRequest, memory);
        Request request =
                new Request(
                        method(httpRequest),
                        httpRequest.uri(),
                        name -> httpRequest.headers().getAll(name),
                        body);
        Exchange exchange = new Exchange(httpRequest, request, site.at(request.path()), begun);
        dispatcher
                .answer(request, exchange.found(), source(httpRequest))
                .thenAccept(
                        response -> {
                            body.release();
                            onResponse(exchange, response, context);
                        });
    }

    private static String method(HttpServerRequest httpRequest) {
        String meant = httpRequest.getHeader(METHOD);
        boolean other = "PUT".equals(meant) || "DELETE".equals(meant);
        return other && httpRequest.method().equals(HttpMethod.POST)
                ? meant
                : httpRequest.method().name();
    }

    private static Dispatcher.Source source(HttpServerRequest httpRequest) {
        String local = httpRequest.localAddress().hostAddress();
        boolean loopback = local.startsWith("127.") || local.startsWith("0:0:0:0:0:0:0:1");
        return new Dispatcher.Source(
                httpRequest.remoteAddress().hostAddress(), loopback && !httpRequest.isSSL());
    }

    /**
     * Called on any thread. The response counts as client memory from here on, including while it
     * waits for the server's thread.
     */
    private void onResponse(Exchange exchange, Response response, Context context) {
        count(exchange, response.status());
        HttpConnection connection = exchange.httpRequest().connection();
        AtomicReference<Response> unsent = new AtomicReference<>(response);
        Runnable evicted =
                () -> {
                    discard(unsent.getAndSet(null));
                    Connections.abort(connection);
                };
        ClientMemory.Hold<?> hold = memory.hold(unsent, response.bytesHeld(), evicted);
        if (Vertx.currentContext() == context) send(exchange, unsent.getAndSet(null), hold);
        else context.runOnContext(now -> send(exchange, unsent.getAndSet(null), hold));
    }

    private void count(Exchange exchange, int status) {
        String method = exchange.request().method();
        metrics.answered(
                METHODS.contains(method) ? method : "other",
                exchange.found().map(f -> f.endpoint().label()).orElse(UNKNOWN_ROUTE),
                status,
                Duration.ofNanos(System.nanoTime() - exchange.startNanos()));
    }

    private static void discard(Response response) {
        if (response != null) response.stream().ifPresent(Response.Stream::ended);
    }

    /**
     * @param response null when it was evicted
     */
    private void send(Exchange exchange, Response response, ClientMemory.Hold<?> hold) {
        HttpServerRequest httpRequest = exchange.httpRequest();
        if (response == null || httpRequest.response().closed()) {
            discard(response);
            hold.release();
            return;
        }
        boolean last = response.header("Connection").filter("close"::equals).isPresent();
        boolean closes = draining.closesAfterResponse() || last;
        if (closes) connections.markClosing(httpRequest.connection());
        String method = exchange.request().method();
        if (!method.equals(httpRequest.method().name())) {
            httpRequest.response().putHeader(METHOD, method);
        }
        if (response.stream().isPresent()) {
            // Each chunk is accounted for separately.
            hold.release();
            streams.add(exchange);
            abortIfRevoked(exchange);
        }
        writer.send(httpRequest, response, closes)
                .onComplete(
                        done -> {
                            hold.release();
                            streams.remove(exchange);
                            connections.onResponse(httpRequest.connection());
                        });
    }

    /** Aborts the watches and backups that the current tokens no longer allow. */
    public void abortRevoked() {
        List.copyOf(streams).forEach(this::abortIfRevoked);
    }

    private void abortIfRevoked(Exchange exchange) {
        if (dispatcher.guard().stillAllows(exchange.request().caller())) return;
        Connections.abort(exchange.httpRequest().connection());
    }

    /** Rejects a malformed or oversized request, and closes its connection. */
    public void onInvalid(HttpServerRequest httpRequest) {
        if (!connections.onRequest(httpRequest.connection())) return;
        Throwable cause = httpRequest.decoderResult().cause();
        Problem problem = Problem.badRequest("invalid HTTP request: " + cause.getMessage());
        if (cause instanceof TooLongHttpLineException) {
            problem = Problem.rejected(414, "the target is too long: " + cause.getMessage());
        } else if (cause instanceof TooLongHttpHeaderException) {
            problem = Problem.rejected(431, "the headers are too long: " + cause.getMessage());
        }
        reject(httpRequest, problem);
    }

    private void reject(HttpServerRequest httpRequest, Problem problem) {
        connections.markClosing(httpRequest.connection());
        writer.send(httpRequest, problem.response(), true);
    }
}
