package io.ringfence.internal.client;

import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.io.DefaultHttpClientConnectionOperator;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.pool.PoolConcurrencyPolicy;
import org.apache.hc.core5.pool.PoolReusePolicy;
import org.apache.hc.core5.util.TimeValue;

/** Configures Apache HttpClient to send each request once, as it is ({@code docs/adr/0048}). */
final class HttpClients {
    private HttpClients() {}

    /** {@code tls} is used for https addresses; empty for the JVM's default. */
    static PoolingHttpClientConnectionManager pool(Optional<SSLContext> tls, DnsResolver names) {
        var operator =
                new DefaultHttpClientConnectionOperator(
                        proxy -> SocketChannel.open().socket(),
                        null,
                        names,
                        scheme -> scheme.equals("https") ? strategy(tls) : null);
        var pool =
                new PoolingHttpClientConnectionManager(
                        operator,
                        PoolConcurrencyPolicy.LAX,
                        PoolReusePolicy.LIFO,
                        TimeValue.NEG_ONE_MILLISECOND,
                        socket -> new Connection());
        // Each waiting thread has a connection.
        pool.setDefaultMaxPerRoute(Integer.MAX_VALUE);
        pool.setDefaultConnectionConfig(
                ConnectionConfig.custom()
                        .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                        .build());
        return pool;
    }

    static CloseableHttpClient create(
            PoolingHttpClientConnectionManager pool, HttpRequestExecutor executor) {
        return HttpClientBuilder.create()
                .setConnectionManager(pool)
                .setRequestExecutor(executor)
                .setRoutePlanner(new SystemDefaultRoutePlanner(null))
                .setUserAgent("ringfence")
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableContentCompression()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableConnectionState()
                .build();
    }

    /** Created for each connection, so that a plain client never loads TLS. */
    private static TlsSocketStrategy strategy(Optional<SSLContext> tls) {
        return new DefaultClientTlsStrategy(
                tls.orElseGet(HttpClients::defaultContext),
                HostnameVerificationPolicy.BUILTIN,
                null);
    }

    private static SSLContext defaultContext() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no TLS", e);
        }
    }
}
