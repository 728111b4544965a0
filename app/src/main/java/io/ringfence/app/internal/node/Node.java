package io.ringfence.app.internal.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.HostServer;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.Listening;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.server.Peers;
import io.ringfence.http.internal.tls.PeerIdentity;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.NodeProgram;
import io.ringfence.internal.replica.context.ServingText;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ServingState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in the foreground: a {@link ReplicaHost} with an HTTP server. */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BIND_RETRY_INTERVAL = Duration.ofMillis(250);

    private final NodeSettings settings;
    private final Config config;
    private final KeyExpiry expiry = new KeyExpiry();
    private final NodeMetrics metrics = NodeMetrics.start();

    /** Creates a node. {@code config} must include the reference configuration. */
    public Node(NodeSettings settings, Config config) {
        this.settings = settings;
        this.config = config;
    }

    /**
     * Runs until the process is signalled to stop, or the replica cannot continue. Called once, on
     * a thread that may block.
     *
     * @return the process's exit code
     * @throws StartupException when the node cannot start, with a message for the operator
     * @throws io.ringfence.http.internal.pem.TlsException when a certificate or key is unusable
     * @throws io.ringfence.http.internal.server.HttpException when the HTTP server cannot start
     */
    public int run() throws InterruptedException {
        Config overrides = settings.overrides(settings.seeds(), settings.cluster().toString());
        try (metrics) {
            PeerIdentity.check(RingfenceConfig.load(overrides));
            Listening listening = listening();
            ReplicaSetup<SuiteCommand, SuiteReply> setup =
                    ReplicaSetup.of(settings.group(expiry.machine()), settings.dataDirectory())
                            .withOverrides(overrides)
                            .withMetrics(metrics.registry());
            setup = settings.database().map(setup::withDatabase).orElse(setup);
            return Internals.of(setup).serve(host -> new Server(host, listening)) ? 0 : 1;
        }
    }

    /** Adds HTTP, cluster discovery and the expiry of keys to the host. */
    private final class Server implements NodeProgram {
        private final ReplicaHost<SuiteCommand, SuiteReply> host;
        private final Listening listening;
        private Optional<HttpServer> http = Optional.empty();
        private volatile Optional<Bootstrap> bootstrap = Optional.empty();
        private volatile Peers peers = () -> CompletableFuture.completedFuture(Optional.empty());

        Server(ReplicaHost<SuiteCommand, SuiteReply> host, Listening listening) {
            this.host = host;
            this.listening = listening;
        }

        @Override
        public void open(Path directory) throws InterruptedException {
            metrics.disk(directory);
            metrics.counts(expiry);
            if (!host.isTrial()) {
                awaitFree(settings.listening().host(), settings.listening().port());
                awaitFree(listening.host(), listening.port());
            }
            Optional<Peers> latest = Optional.of(() -> peers.seedNodes());
            http = Optional.of(HostServer.start(host, listening, config, metrics, latest).server());
            if (host.isTrial()) return;
            String url = http.get().urlAt(listening.host());
            LOG.info(
                    "{} at {}, {}, data in {}",
                    settings.replica(),
                    settings.cluster(),
                    url,
                    directory);
        }

        @Override
        public Config settings(List<HostPort> seeds, String own) {
            Config status = StatusSettings.of(settings, http.orElseThrow().address().getPort());
            return RingfenceConfig.load(status.withFallback(settings.overrides(seeds, own)));
        }

        @Override
        public void started(ActorSystem<?> system) {
            GroupHandle<SuiteCommand, SuiteReply> handle =
                    Ringfence.get(system).init(settings.group(expiry.machine()));
            expiry.keep(system, handle);
            if (!host.isTrial()) {
                logAwaitedNodes();
                bootstrap = Bootstrap.of(system, settings);
                bootstrap.ifPresent(discovery -> peers = discovery.startDiscovery());
            }
            handle.subscribeServing(
                    system.systemActorOf(
                            servingListener(handle), "ringfence-serving", Props.empty()));
        }

        @Override
        public List<HostPort> nodes() {
            return bootstrap.map(Bootstrap::nodes).orElse(settings.seeds());
        }

        @Override
        public void close() {
            http.ifPresent(HttpServer::close);
        }
    }

    /** Logs that the node waits for others, which the operator may still have to start. */
    private void logAwaitedNodes() {
        List<HostPort> addresses =
                settings.seeds().isEmpty() ? settings.contactPoints() : settings.seeds();
        if (addresses.size() < 2) return;
        LOG.info(
                "waiting for a majority of the group's voters; looking for other nodes at {}",
                addresses.stream().map(HostPort::toString).collect(Collectors.joining(", ")));
    }

    /**
     * Logs each change of the serving state. When a leader starts to serve, this node polls all
     * replicas, so that its status page can show the last known state of a replica that becomes
     * unreachable later.
     */
    private static Behavior<ServingState> servingListener(GroupHandle<?, ?> handle) {
        return Behaviors.receiveMessage(
                serving -> {
                    if (ServingText.isNews(serving)) LOG.info("{}", ServingText.of(serving));
                    if (serving instanceof ServingState.Serving) handle.cluster();
                    return Behaviors.same();
                });
    }

    private Listening listening() {
        Protection protection = settings.protection();
        Duration reload = config.getDuration("ringfence.http.tls-reload");
        return new Listening(
                settings.http().host(),
                settings.http().port(),
                protection.token(),
                protection
                        .own()
                        .map(own -> ServerTls.read(own, protection.clientAuthority(), reload)));
    }

    /**
     * Waits until the address can be bound. An exiting process may still hold the port, and a
     * booting machine may lack the address. Akka would report a bind failure with a long stack
     * trace, and only after the database has started.
     */
    private static void awaitFree(String host, int port) throws InterruptedException {
        long limitNanos = System.nanoTime() + BIND_TIMEOUT.toNanos();
        Optional<IOException> failure = tryBind(host, port);
        if (failure.isPresent()) {
            LOG.warn(
                    "cannot listen at {} yet: {}; trying for {} s",
                    host + ":" + port,
                    failure.get().getMessage(),
                    BIND_TIMEOUT.toSeconds());
        }
        while (failure.isPresent()) {
            if (System.nanoTime() - limitNanos >= 0) {
                IOException e = failure.get();
                throw new StartupException(
                        "cannot listen at %s:%d: %s".formatted(host, port, e.getMessage()), e);
            }
            Thread.sleep(BIND_RETRY_INTERVAL.toMillis());
            failure = tryBind(host, port);
        }
    }

    /** Resolves the host on each call, because its name may not resolve yet. */
    private static Optional<IOException> tryBind(String host, int port) {
        try {
            PortProbe.requireFree(new InetSocketAddress(host, port));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
