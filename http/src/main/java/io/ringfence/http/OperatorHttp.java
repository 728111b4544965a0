package io.ringfence.http;

import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.api.internal.tls.Secrets;
import io.ringfence.http.internal.HostServer;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.http.tls.ServerTls;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An HTTP server for the operators of an application's groups. It offers the status page, health
 * checks, metrics, backups, membership changes and leadership transfer, so the corresponding {@code
 * ./ringfence} commands work with it.
 *
 * <pre>{@code
 * var host = setup.start();
 * var http = OperatorHttp.start(host, "127.0.0.1", 8081);
 * }</pre>
 *
 * <p>With several groups, prefix each path with {@code /groups/NAME/}: {@code ./ringfence status
 * --url http://127.0.0.1:8081/groups/orders}. Paths without a prefix refer to the first group,
 * except that {@code /health/ready} covers all groups.
 */
public final class OperatorHttp implements AutoCloseable {
    private final HttpServer server;

    private final MachineWatches watches;

    private OperatorHttp(HttpServer server, MachineWatches watches) {
        this.server = server;
        this.watches = watches;
    }

    /**
     * Starts the server, and waits until its port is bound. The server keeps running while the host
     * replaces its actor system. For {@linkplain ReplicaHost#isTrial a trial}, it listens on a free
     * port of 127.0.0.1, where no client of the real group looks.
     *
     * <p>If {@code ringfence.secrets-dir} is set, the server uses TLS, and requires the token.
     * Without a token, routes that show or change the data of your state machines need {@code
     * ringfence.inspector = on}.
     *
     * @param address the local address to listen on
     * @param port 0 for any
     * @throws RuntimeException if the server cannot listen, for example because the port is in use
     * @throws io.ringfence.persistence.StartupException if the address is not loopback, and there
     *     is no token, unless {@code ringfence.trusted-network} is on
     */
    public static OperatorHttp start(ReplicaHost<?, ?> host, String address, int port) {
        return start(host, HttpListening.at(address, port));
    }

    /**
     * Starts the server with TLS, a token, or both, in place of those in {@code
     * ringfence.secrets-dir}.
     */
    public static OperatorHttp start(ReplicaHost<?, ?> host, HttpListening listening) {
        PrometheusMeterRegistry registry =
                host.metrics().stream()
                        .flatMap(OperatorHttp::parts)
                        .filter(PrometheusMeterRegistry.class::isInstance)
                        .map(PrometheusMeterRegistry.class::cast)
                        .findFirst()
                        .orElseGet(() -> new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        Config config = host.system().settings().config();
        HttpListening secured =
                Secrets.of(config)
                        .map(files -> secured(listening, files, config))
                        .orElse(listening);
        HostServer started =
                HostServer.start(
                        host,
                        secured.forServer(),
                        config,
                        NodeMetrics.of(registry),
                        Optional.empty());
        return new OperatorHttp(started.server(), new MachineWatches(config, started.routes()));
    }

    private static HttpListening secured(HttpListening given, Secrets secrets, Config config) {
        PemFiles own = new PemFiles(secrets.certificate().toPath(), secrets.key().toPath());
        Duration reload = config.getDuration("ringfence.http.tls-reload");
        return given.withToken(given.token().orElseGet(() -> Token.read(secrets.token().toPath())))
                .withTls(
                        given.tls().orElseGet(() -> ServerTls.read(own, Optional.empty(), reload)));
    }

    private static Stream<MeterRegistry> parts(MeterRegistry registry) {
        return registry instanceof CompositeMeterRegistry all
                ? all.getRegistries().stream()
                : Stream.of(registry);
    }

    /**
     * Streams a watch of that group as server-sent events, at {@code /v1/watch/NAME}. The first
     * event has the type {@code state}, and contains the result of the query. Each later event
     * contains one change. A client that reconnects continues after its last event, or gets the
     * state again if it is too far behind. With tokens, the route needs the right {@code
     * read-keys}.
     *
     * @param query one that the state machine's {@code watched} accepts
     * @param origins of other web pages that may read the stream
     */
    public <C, R> OperatorHttp watch(
            String name, HostedGroup<C, R> group, C query, String... origins) {
        return watch(WatchRoute.of(name, group, parameters -> query).withOrigins(origins));
    }

    /**
     * Streams a watch whose query depends on the request, or whose events are not the default JSON.
     */
    public OperatorHttp watch(WatchRoute<?, ?> route) {
        watches.add(route);
        return this;
    }

    public int port() {
        return server.address().getPort();
    }

    /** The URL for a client that reaches this server by the given host name. */
    public String urlAt(String host) {
        return server.urlAt(host);
    }

    /** Stops the server, after waiting a few seconds at most for the requests in flight. */
    @Override
    public void close() {
        server.close();
    }
}
