package io.ringfence.app;

import com.typesafe.config.Config;
import io.ringfence.RingfenceConfig;
import io.ringfence.http.HttpListening;
import io.ringfence.http.HttpServer;
import io.ringfence.http.LiveGroup;
import io.ringfence.http.NodeMetrics;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.runtime.NodeDatabase;
import io.ringfence.internal.runtime.NodeRuntime;
import io.ringfence.internal.runtime.ShutdownSequence;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in the foreground: its data directory, its database, HTTP, and {@link NodeRuntime}. */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BIND_RETRY_INTERVAL = Duration.ofMillis(250);

    private final NodeSettings settings;
    private final Config config;
    private final LiveGroup live = LiveGroup.down("the node is starting");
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
     * @throws io.ringfence.http.tls.TlsException when a certificate or key is unusable
     * @throws io.ringfence.http.HttpException when the HTTP server cannot start
     */
    public int run() throws InterruptedException {
        ShutdownSequence shutdown = ShutdownSequence.withHook(Thread.currentThread());
        try {
            return run(shutdown);
        } catch (InterruptedException e) {
            if (!shutdown.requested()) throw e;
            // A database that was being started would keep running.
            if (settings.database().isEmpty()) {
                EmbeddedPostgres.stopLeftover(settings.dataDirectory());
            }
            return 0;
        } finally {
            metrics.close();
            shutdown.end();
        }
    }

    private int run(ShutdownSequence shutdown) throws InterruptedException {
        ReplicaId replica = settings.replica();
        Config cluster = RingfenceConfig.load(settings.overrides(settings.seeds()));
        SecurityWarnings.warnings(settings, ClusterTls.validateAndIsEnabled(cluster))
                .forEach(LOG::warn);
        HttpListening listening = listening();
        try (DataDirectory directory =
                        DataDirectory.open(settings.dataDirectory(), NodeSettings.GROUP, replica);
                NodeDatabase database =
                        new NodeDatabase(
                                directory,
                                settings.database(),
                                settings.overrides(settings.seeds()).withFallback(config))) {
            metrics.disk(directory.path());
            awaitFree(settings.listening().host(), settings.listening().port(), shutdown);
            awaitFree(settings.http().host(), settings.http().port(), shutdown);
            try (HttpServer http = HttpServer.start(config, listening, live, metrics)) {
                LOG.info(
                        "{} at {}, {}, data in {}",
                        replica,
                        settings.cluster(),
                        http.urlAt(settings.http().host()),
                        directory.path());
                ServedGroup program =
                        new ServedGroup(settings, live, metrics, http.address().getPort());
                NodeRuntime runtime =
                        new NodeRuntime(settings.place(), database, shutdown, program);
                runtime.startInOrder();
                boolean cleanExit = runtime.run();
                live.goesDown("the node is stopping");
                return cleanExit ? 0 : 1;
            }
        }
    }

    private HttpListening listening() {
        Protection protection = settings.protection();
        Duration reload = config.getDuration("ringfence.http.tls-reload");
        return new HttpListening(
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
    private static void awaitFree(String host, int port, ShutdownSequence shutdown)
            throws InterruptedException {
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
            shutdown.pause(BIND_RETRY_INTERVAL);
            failure = tryBind(host, port);
        }
    }

    /** Resolves the host on each call, because its name may not resolve yet. */
    private static Optional<IOException> tryBind(String host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(host, port));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
