package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends each request once, and keeps connections open as clients do. Thread-safe.
 *
 * <p>The client of the JDK is not used, because on a busy machine it sometimes takes a response for
 * data on an idle connection and drops it (JDK-8338569). A test would blame the node.
 */
public final class HttpTransport {
    private static final int CONNECTIONS_MAX = 10_000;

    /** The names of the headers are compared without regard to case. */
    public record Response(int status, Map<String, String> headers, byte[] body) {
        private static Response of(ClassicHttpResponse response) throws IOException {
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (Header header : response.getHeaders()) {
                headers.put(header.getName(), header.getValue());
            }
            boolean empty = response.getEntity() == null;
            byte[] body = empty ? new byte[0] : EntityUtils.toByteArray(response.getEntity());
            return new Response(response.getCode(), headers, body);
        }
    }

    private final HttpClient client;

    /**
     * @param connect the longest wait for a connection, and again for its TLS handshake
     */
    HttpTransport(Duration connect, Optional<SSLContext> tls) {
        var pool =
                PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(CONNECTIONS_MAX)
                        .setMaxConnPerRoute(CONNECTIONS_MAX)
                        .setDefaultTlsConfig(
                                TlsConfig.custom().setHandshakeTimeout(Timeout.of(connect)).build())
                        .setDefaultConnectionConfig(
                                ConnectionConfig.custom()
                                        .setConnectTimeout(Timeout.of(connect))
                                        // The node may have been killed since the last request.
                                        .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                                        .build());
        tls.map(DefaultClientTlsStrategy::new).ifPresent(pool::setTlsSocketStrategy);
        this.client = HttpClients.createMinimal(pool.build());
    }

    /**
     * @param silence the longest wait for the next bytes of the response
     */
    public Response send(HttpUriRequestBase request, Duration silence) throws IOException {
        request.setConfig(RequestConfig.custom().setResponseTimeout(Timeout.of(silence)).build());
        return client.execute(request, Response::of);
    }
}
