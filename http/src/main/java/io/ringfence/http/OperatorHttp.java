package io.ringfence.http;

import com.typesafe.config.Config;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import java.util.HashMap;
import java.util.Map;

/**
 * HTTP for the operators of a program's own groups: the status page, health, metrics, backups,
 * members and the leader, on a port of its own. The commands of {@code ./ringfence} that ask a node
 * for that work with it.
 *
 * <pre>{@code
 * var host = setup.start();
 * var http = OperatorHttp.start(host, "127.0.0.1", 8081);
 * }</pre>
 *
 * <p>With several groups, {@code /groups/NAME/} is before the paths of each: {@code ./ringfence
 * status --url http://127.0.0.1:8081/groups/orders}. Without it they are those of the first group.
 */
public final class OperatorHttp implements AutoCloseable {
    private final HttpServer server;

    private final MachineWatches watches;

    private OperatorHttp(HttpServer server, MachineWatches watches) {
        this.server = server;
        this.watches = watches;
    }

    /**
     * Answers from then on, also while the host replaces its actor system. Waits until bound.
     *
     * @param address of this machine. Whoever reaches it may do all that operators do: see {@link
     *     #start(ReplicaHost, HttpListening)}
     * @param port 0 for any
     * @throws HttpException when that is taken, say; with a sentence for people
     */
    public static OperatorHttp start(ReplicaHost<?, ?> host, String address, int port) {
        return start(host, HttpListening.at(address, port));
    }

    /** The same with TLS, or for those who have a token. */
    public static OperatorHttp start(ReplicaHost<?, ?> host, HttpListening listening) {
        PrometheusMeterRegistry registry =
                host.metrics()
                        .filter(PrometheusMeterRegistry.class::isInstance)
                        .map(PrometheusMeterRegistry.class::cast)
                        .orElseGet(() -> new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        Config config = host.system().settings().config();
        Map<HostedGroup<?, ?>, Routes> routes = new HashMap<>();
        HttpServer server =
                HttpServer.ofGroups(
                        config, listening, host.groups(), NodeMetrics.of(registry), routes);
        return new OperatorHttp(server, new MachineWatches(config, routes));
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

    /** The same with a query for each request, or with another text than JSON. */
    public OperatorHttp watch(WatchRoute<?, ?> route) {
        watches.add(route);
        return this;
    }

    public int port() {
        return server.address().getPort();
    }

    /** Ends the requests under way first, some seconds at most. */
    @Override
    public void close() {
        server.close();
    }
}
