package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.node.validation.CertificateExpiry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server on its own thread. It outlives the actor system of a downed node, so that clients
 * get an error response instead of a closed port.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    private static final Duration START = Duration.ofSeconds(20);
    private static final Duration DRAIN = Duration.ofSeconds(2);
    private static final Duration STOP = Duration.ofSeconds(10);

    private final Vertx vertx;
    private final io.vertx.core.http.HttpServer server;
    private final InetSocketAddress address;
    private final Draining draining;
    private final String scheme;
    private final AtomicBoolean closed = new AtomicBoolean();

    private HttpServer(
            Vertx vertx,
            io.vertx.core.http.HttpServer server,
            Listening listening,
            Draining draining) {
        this.vertx = vertx;
        this.server = server;
        this.address = new InetSocketAddress(listening.host(), server.actualPort());
        this.draining = draining;
        this.scheme = listening.scheme();
    }

    /**
     * Starts the server, and blocks until its port is bound.
     *
     * @param first while this group is down, each response closes its connection
     * @param hidden see {@link Guard}
     * @throws HttpException if the port cannot be bound
     */
    public static HttpServer listen(
            Config config,
            Listening listening,
            Site site,
            OperatedGroup<?, ?> first,
            Set<String> hidden,
            NodeMetrics metrics) {
        InetSocketAddress address = new InetSocketAddress(listening.host(), listening.port());
        if (address.isUnresolved()) throw failure(listening, new UnresolvedAddressException());
        Exposure.check(config, listening, address.getAddress());
        ConnectionSettings settings = ConnectionSettings.of(config);
        Optional<CurrentTokens> tokens = tokens(listening);
        Dispatcher dispatcher =
                new Dispatcher(new Guard(tokens, hidden), BrowserGuard.of(config, listening));
        Duration reload = config.getDuration("ringfence.http.token-reload");
        Draining draining = new Draining(first);
        Vertx vertx = Vertx.vertx(singleThreadOptions());
        Connections connections = new Connections(vertx, settings.max());
        Exchanges exchanges =
                new Exchanges(vertx, site, dispatcher, draining, metrics, connections, settings);
        tokens.filter(current -> current.get().file().isPresent())
                .ifPresent(current -> reloadPeriodically(vertx, current, reload, exchanges));
        watchCertificate(vertx, listening, metrics);
        io.vertx.core.http.HttpServer server =
                vertx.createHttpServer(options(settings, listening))
                        .connectionHandler(connections::opened)
                        .requestHandler(exchanges::on)
                        .invalidRequestHandler(exchanges::onInvalid)
                        .exceptionHandler(e -> LOG.debug("a connection failed", e));
        try {
            await(server.listen(SocketAddress.inetSocketAddress(address)), START);
            return new HttpServer(vertx, server, listening, draining);
        } catch (InterruptedException e) {
            vertx.close();
            Thread.currentThread().interrupt();
            throw failure(listening, e);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            vertx.close();
            throw failure(listening, rootCause(e));
        }
    }

    private static void watchCertificate(Vertx vertx, Listening listening, NodeMetrics metrics) {
        var expiry =
                new CertificateExpiry(
                        listening.tls().map(tls -> Internals.of(tls).certificate()).stream()
                                .toList());
        metrics.certificate(expiry);
        expiry.warnIfNear();
        vertx.setPeriodic(
                CertificateExpiry.INTERVAL.toMillis(),
                timer -> vertx.executeBlocking(Executors.callable(expiry::warnIfNear)));
    }

    private static Optional<CurrentTokens> tokens(Listening listening) {
        try {
            return listening.token().map(CurrentTokens::new);
        } catch (IllegalArgumentException e) {
            throw failure(listening, e);
        }
    }

    /** The file is read on a worker thread. The server has one event loop, which the timer uses. */
    private static void reloadPeriodically(
            Vertx vertx, CurrentTokens tokens, Duration interval, Exchanges exchanges) {
        vertx.setPeriodic(
                Math.max(1, interval.toMillis()),
                timer ->
                        vertx.executeBlocking(tokens::reload)
                                .onSuccess(
                                        changed -> {
                                            if (changed) exchanges.abortRevoked();
                                        })
                                .onFailure(e -> LOG.error("the token file cannot be read", e)));
    }

    private static <T> T await(io.vertx.core.Future<T> future, Duration atMost)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<T> done = future.toCompletionStage().toCompletableFuture();
        return done.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static HttpException failure(Listening listening, Throwable cause) {
        return new HttpException(listening.host(), listening.port(), cause);
    }

    private static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }

    /** One thread is enough, because the group's actors do the work. */
    private static VertxOptions singleThreadOptions() {
        return new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(
                        new FileSystemOptions()
                                .setClassPathResolvingEnabled(false)
                                .setFileCachingEnabled(false));
    }

    private static HttpServerOptions options(ConnectionSettings settings, Listening listening) {
        HttpServerOptions options = new HttpServerOptions();
        options.setAcceptBacklog(settings.backlog())
                .setIdleTimeout(Math.toIntExact(settings.idle().toMillis()))
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
                // 32 bytes for the method and the HTTP version.
                .setMaxInitialLineLength(settings.targetBytesMax() + 32)
                .setHttp2ClearTextEnabled(false)
                // Netty's compression handler closes a connection with over 128 pipelined requests.
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setUseAlpn(false);
        listening.tls().ifPresent(tls -> secure(options, tls));
        return options;
    }

    private static void secure(HttpServerOptions options, ServerTls tls) {
        options.setSsl(true)
                // Vert.x requires this, although TlsEngines supplies the keys.
                .setKeyCertOptions(KeyCertOptions.wrap(tls.keyManager()))
                .setSslEngineOptions(new TlsEngines(tls));
    }

    public InetSocketAddress address() {
        return address;
    }

    /** The URL for a client that reaches this server by the given host name. */
    public String urlAt(String host) {
        boolean bare = host.contains(":") && !host.startsWith("[");
        return scheme + "://" + (bare ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /**
     * Serves until no request has arrived for a moment, then stops accepting requests, lets those
     * in flight finish, and shuts down. Take the group down first.
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) return;
        draining.awaitQuiet();
        try {
            await(server.shutdown(DRAIN.toMillis(), TimeUnit.MILLISECONDS), STOP);
            await(vertx.close(), STOP);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("HTTP did not stop cleanly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
