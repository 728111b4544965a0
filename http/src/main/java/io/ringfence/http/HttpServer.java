package io.ringfence.http;

import com.typesafe.config.Config;
import io.ringfence.HostedGroup;
import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.routes.EntityRoutes;
import io.ringfence.http.internal.routes.GroupRoutes;
import io.ringfence.http.internal.routes.InitRoute;
import io.ringfence.http.internal.routes.InspectorRoutes;
import io.ringfence.http.internal.routes.PartitionRoutes;
import io.ringfence.http.internal.routes.PartitionSite;
import io.ringfence.http.internal.routes.PartitionTransferRoutes;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.BrowserGuard;
import io.ringfence.http.internal.server.ConnectionSettings;
import io.ringfence.http.internal.server.Connections;
import io.ringfence.http.internal.server.CurrentGroup;
import io.ringfence.http.internal.server.CurrentTokens;
import io.ringfence.http.internal.server.Dispatcher;
import io.ringfence.http.internal.server.Draining;
import io.ringfence.http.internal.server.Exchanges;
import io.ringfence.http.internal.server.Exposure;
import io.ringfence.http.internal.server.GroupPaths;
import io.ringfence.http.internal.server.Guard;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.server.Site;
import io.ringfence.http.internal.server.TlsEngines;
import io.ringfence.http.internal.status.NodeReadinessRoutes;
import io.ringfence.http.internal.status.StatusRoutes;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.config.CertificateExpiry;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Internal: an HTTP server on its own thread. It outlives the actor system of a downed node, so
 * that clients get an error response instead of a closed port. Applications use {@link
 * OperatorHttp}.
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
            HttpListening listening,
            Draining draining) {
        this.vertx = vertx;
        this.server = server;
        this.address = new InetSocketAddress(listening.host(), server.actualPort());
        this.draining = draining;
        this.scheme = listening.scheme();
    }

    /**
     * Starts the server of a standalone node, and blocks until its port is bound.
     *
     * @throws HttpException if the port cannot be bound
     * @deprecated use {@link OperatorHttp}
     */
    @Deprecated
    public static HttpServer start(
            Config config, HttpListening listening, LiveGroup group, NodeMetrics metrics) {
        Routes routes =
                GroupRoutes.forOperators(
                        HttpSettings.of(config), "registry", group, List.of(), metrics);
        GroupRoutes.addSuite(config, group, routes);
        addDiscovery(group, routes);
        return listen(
                config, listening, new Served(routes, new Draining(group), Set.of()), metrics);
    }

    private static void addDiscovery(Peers peers, Routes routes) {
        routes.on(
                "GET",
                Peers.PATH,
                Access.OPEN,
                request -> peers.seedNodes().thenApply(HttpServer::seedNodes));
    }

    private static Response seedNodes(Optional<byte[]> json) {
        return json.map(bytes -> Response.of(200, "application/json", bytes))
                .orElseGet(
                        () ->
                                Problem.rejected(
                                                404,
                                                "this node does not use cluster discovery over"
                                                        + " HTTP")
                                        .response());
    }

    /**
     * Starts a server for an application's own groups. A group that runs the built-in state machine
     * also gets the routes for keys, leases and timestamps.
     *
     * @param groups at least one; paths without a group name refer to the first, except that
     *     readiness covers all
     */
    public static HttpServer ofGroups(
            Config config,
            HttpListening listening,
            List<HostedGroup<?, ?>> groups,
            NodeMetrics metrics) {
        return ofGroups(config, listening, groups, metrics, Optional.empty(), new HashMap<>());
    }

    /**
     * @param peers present for the standalone server
     * @param routesOf receives the routes of each group
     */
    static HttpServer ofGroups(
            Config config,
            HttpListening listening,
            List<HostedGroup<?, ?>> groups,
            NodeMetrics metrics,
            Optional<Peers> peers,
            Map<HostedGroup<?, ?>, Routes> routesOf) {
        List<String> names = groups.stream().map(HostedGroup::name).sorted().toList();
        HttpSettings settings = HttpSettings.of(config);
        Map<String, OperatedGroup<?, ?>> operated = new LinkedHashMap<>();
        Map<String, Site> all = new TreeMap<>();
        for (HostedGroup<?, ?> group : groups) {
            OperatedGroup<?, ?> each = CurrentGroup.of(group, peers.isPresent());
            operated.put(group.name(), each);
            Routes routes = new Routes(group.name());
            GroupRoutes.addOperators(
                    settings,
                    each,
                    new StatusRoutes(each, names, group.partitions()),
                    metrics,
                    routes);
            group.partitions()
                    .ifPresent(
                            hosted -> {
                                new PartitionRoutes(settings, group.name(), hosted).addTo(routes);
                                new InspectorRoutes(settings, group.name(), each, hosted)
                                        .addTo(routes);
                                new EntityRoutes(settings, hosted).addTo(routes);
                                new PartitionTransferRoutes(settings, group).addTo(routes);
                                NodeReadinessRoutes.addForPartitions(group, routes);
                                Function<OperatedGroup<?, ?>, Routes> assembling =
                                        partition ->
                                                GroupRoutes.forOperators(
                                                        settings,
                                                        group.name(),
                                                        partition,
                                                        names,
                                                        metrics);
                                for (int p = 0; p < hosted.count(); p++) {
                                    all.put(
                                            Partition.name(group.name(), p),
                                            new PartitionSite(group.name(), hosted, p, assembling));
                                }
                            });
            if (Suite.isMachine(group.machine())) {
                GroupRoutes.addSuite(config, asSuite(each), routes);
            }
            peers.ifPresent(present -> addDiscovery(present, routes));
            all.put(group.name(), routes);
            routesOf.put(group, routes);
        }
        String first = groups.get(0).name();
        Routes node = NodeReadinessRoutes.of(groups);
        if (groups.size() > 1) new InitRoute(settings, operated).addTo(node);
        Site site = new GroupPaths(all, node, first);
        Served served = new Served(site, new Draining(operated.get(first)), hidden(config, groups));
        return listen(config, listening, served, metrics);
    }

    /** The built-in state machine has routes for all its data, so it has nothing to hide. */
    private static Set<String> hidden(Config config, List<HostedGroup<?, ?>> groups) {
        if (config.getBoolean("ringfence.inspector")) return Set.of();
        return groups.stream()
                .filter(group -> !Suite.isMachine(group.machine()))
                .map(HostedGroup::name)
                .collect(Collectors.toSet());
    }

    /**
     * @param hidden see {@link Guard}
     */
    private record Served(Site site, Draining draining, Set<String> hidden) {}

    @SuppressWarnings("unchecked") // the caller checked the state machine
    private static OperatedGroup<SuiteCommand, SuiteReply> asSuite(OperatedGroup<?, ?> group) {
        return (OperatedGroup<SuiteCommand, SuiteReply>) group;
    }

    private static HttpServer listen(
            Config config, HttpListening listening, Served served, NodeMetrics metrics) {
        InetSocketAddress address = new InetSocketAddress(listening.host(), listening.port());
        if (address.isUnresolved()) throw failure(listening, new UnresolvedAddressException());
        Exposure.check(config, listening, address.getAddress());
        ConnectionSettings settings = ConnectionSettings.of(config);
        Optional<CurrentTokens> tokens = tokens(listening);
        Dispatcher dispatcher =
                new Dispatcher(
                        new Guard(tokens, served.hidden()), BrowserGuard.of(config, listening));
        Duration reload = config.getDuration("ringfence.http.token-reload");
        Vertx vertx = Vertx.vertx(singleThreadOptions());
        Connections connections = new Connections(vertx, settings.max());
        Exchanges exchanges =
                new Exchanges(
                        vertx,
                        served.site(),
                        dispatcher,
                        served.draining(),
                        metrics,
                        connections,
                        settings);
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
            return new HttpServer(vertx, server, listening, served.draining());
        } catch (InterruptedException e) {
            vertx.close();
            Thread.currentThread().interrupt();
            throw failure(listening, e);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            vertx.close();
            throw failure(listening, rootCause(e));
        }
    }

    private static void watchCertificate(
            Vertx vertx, HttpListening listening, NodeMetrics metrics) {
        var expiry =
                new CertificateExpiry(
                        listening.tls().map(ServerTls::certificate).stream().toList());
        metrics.certificate(expiry);
        expiry.warnIfNear();
        vertx.setPeriodic(
                CertificateExpiry.INTERVAL.toMillis(),
                timer -> vertx.executeBlocking(Executors.callable(expiry::warnIfNear)));
    }

    private static Optional<CurrentTokens> tokens(HttpListening listening) {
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

    private static HttpException failure(HttpListening listening, Throwable cause) {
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

    private static HttpServerOptions options(ConnectionSettings settings, HttpListening listening) {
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
