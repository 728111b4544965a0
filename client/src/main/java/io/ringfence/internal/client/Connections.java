package io.ringfence.internal.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.HttpResponseInformationCallback;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends HTTP requests over pooled connections, each once and within a deadline. An interrupted
 * thread stops waiting with an {@link IOException}, and stays interrupted. Safe for use by any
 * thread.
 */
public final class Connections implements AutoCloseable {
    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    /** An idle connection is closed within twice this time, before a node would close it. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    private final CloseableHttpClient client;
    private final IdleConnections idle;

    /** {@code tls} is used for https addresses; empty for the JVM's default. */
    public Connections(Optional<SSLContext> tls) {
        this(tls, SystemDefaultDnsResolver.INSTANCE, IDLE_MAX);
    }

    Connections(Optional<SSLContext> tls, DnsResolver names, Duration idleMax) {
        var pool = HttpClients.pool(tls, names);
        this.client = HttpClients.create(pool, new Executor());
        this.idle = new IdleConnections(pool, idleMax);
    }

    /** One request, and how far it got. */
    private static final class Attempt extends HttpClientContext {
        /** Set just before the first byte of the request is sent. */
        private Optional<HttpClientConnection> connection = Optional.empty();

        /** The raw stream, because HttpClient's wrapper disconnects when a read times out. */
        private InputStream body = InputStream.nullInputStream();
    }

    /** HttpClient calls it when the connection, any tunnel and TLS are established. */
    private static final class Executor extends HttpRequestExecutor {
        @Override
        public ClassicHttpResponse execute(
                ClassicHttpRequest request,
                HttpClientConnection connection,
                HttpResponseInformationCallback callback,
                HttpContext context)
                throws IOException, HttpException {
            if (request.getMethod().equals("CONNECT")) {
                return super.execute(request, connection, callback, context);
            }
            Attempt attempt = (Attempt) context;
            attempt.connection = Optional.of(connection);
            // The deadline of the request bounds every wait.
            connection.setSocketTimeout(Timeout.DISABLED);
            ClassicHttpResponse response = super.execute(request, connection, callback, context);
            if (response.getEntity() != null) attempt.body = response.getEntity().getContent();
            return response;
        }
    }

    private interface Reading<T> {
        T read(ClassicHttpResponse response, Attempt attempt, Runnable abort) throws IOException;
    }

    /**
     * Waits for the complete response, whatever its status.
     *
     * @throws NotSent if no byte of the request was sent
     * @throws SocketTimeoutException if the request was sent, and timed out
     */
    public HttpResponse send(URI node, HttpRequest request, Duration within) throws IOException {
        return exchange(node, request, within, (response, attempt, abort) -> complete(response));
    }

    /** Like {@link #send} for a streaming response. The timeout covers only its start. */
    public HttpStream open(URI node, HttpRequest request, Duration within) throws IOException {
        return exchange(
                node,
                request,
                within,
                (response, attempt, abort) ->
                        new HttpStream(
                                response.getCode() == HttpResponse.OK
                                        ? head(response, new byte[0])
                                        : complete(response),
                                attempt.body,
                                attempt.connection.orElseThrow(),
                                abort));
    }

    private <T> T exchange(URI node, HttpRequest request, Duration within, Reading<T> reading)
            throws IOException {
        HttpUriRequestBase message = message(node, request, within);
        Attempt attempt = new Attempt();
        CompletableFuture<Void> inTime = new CompletableFuture<>();
        inTime.orTimeout(within.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete(
                        (done, late) -> {
                            if (late != null) message.cancel();
                        });
        try {
            return reading.read(
                    client.executeOpen(null, message, attempt), attempt, message::cancel);
        } catch (IOException | RuntimeException e) {
            message.cancel();
            throw failure(e, attempt, inTime.isCompletedExceptionally());
        } finally {
            inTime.complete(null);
            idle.closeLater();
        }
    }

    /** HttpClient reports a request that another thread has cancelled by unchecked exceptions. */
    private static IOException failure(Exception e, Attempt attempt, boolean late) {
        if (attempt.connection.isEmpty()) {
            return new NotSent(late ? "connecting timed out" : e.getMessage(), e);
        }
        if (late) return new SocketTimeoutException("request timed out");
        return e instanceof IOException io ? io : new IOException(e.getMessage(), e);
    }

    @SuppressWarnings("deprecation") // its successor is for a pool, not for one request
    private static HttpUriRequestBase message(URI node, HttpRequest request, Duration within) {
        var message = new HttpUriRequestBase(request.method(), URI.create(node + request.path()));
        for (int i = 0; i < request.headers().size(); i += 2) {
            message.addHeader(request.headers().get(i), request.headers().get(i + 1));
        }
        if (!request.isRead()) message.setEntity(new ByteArrayEntity(request.body(), null));
        // Leave time to try the host's next address if one does not respond.
        long connectMillis = Math.min(CONNECT_MAX.toMillis(), within.toMillis() / 2);
        message.setConfig(
                RequestConfig.custom()
                        .setConnectTimeout(Timeout.ofMilliseconds(Math.max(1, connectMillis)))
                        .setAuthenticationEnabled(false)
                        .setProtocolUpgradeEnabled(false)
                        .build());
        return message;
    }

    /** Reading to the end returns the connection to the pool. */
    private static HttpResponse complete(ClassicHttpResponse response) throws IOException {
        HttpEntity entity = response.getEntity();
        return head(response, entity == null ? new byte[0] : entity.getContent().readAllBytes());
    }

    private static HttpResponse head(ClassicHttpResponse response, byte[] body) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Header header : response.getHeaders()) {
            headers.putIfAbsent(header.getName(), header.getValue());
        }
        return new HttpResponse(response.getCode(), headers, body);
    }

    /** Closes all connections. Requests in flight fail. */
    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
