package io.ringfence.http.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Peers;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.status.PageRoutes;
import io.ringfence.http.internal.status.StatusRoutes;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Assembles the routes of one group. */
public final class GroupRoutes {
    private static final String METRICS = "text/plain; version=0.0.4; charset=UTF-8";

    private GroupRoutes() {}

    /**
     * The operator routes and the status page, which work with any state machine.
     *
     * @param names all groups on this server, for the page
     */
    public static Routes forOperators(
            HttpSettings settings,
            String name,
            OperatedGroup<?, ?> group,
            List<String> names,
            NodeMetrics metrics) {
        return addOperators(
                settings,
                group,
                new StatusRoutes(group, names, Optional.empty()),
                metrics,
                new Routes(name));
    }

    /** Like {@link #forOperators}, with the given status. */
    public static Routes addOperators(
            HttpSettings settings,
            OperatedGroup<?, ?> group,
            StatusRoutes status,
            NodeMetrics metrics,
            Routes routes) {
        new ActivationRoutes(settings, group).addTo(routes);
        new BackupRoutes(settings, group).addTo(routes);
        new InitRoute(settings, Map.of(routes.group(), group)).addTo(routes);
        new LeaderRoutes(settings, group).addTo(routes);
        new MembersRoutes(settings, group).addTo(routes);
        new OutboxRoutes(new OutboxRoutes.OfGroup(settings, group)).addTo(routes);
        new InspectorRoutes(group).addTo(routes);
        status.addTo(routes);
        PageRoutes.addTo(routes);
        return routes.on(
                "GET",
                "/metrics",
                Access.OPEN,
                request ->
                        CompletableFuture.completedFuture(
                                Response.of(200, METRICS, metrics.text().getBytes(UTF_8))));
    }

    /** Keys, leases and timestamps. */
    public static void addSuite(
            Config config, OperatedGroup<SuiteCommand, SuiteReply> group, Routes all) {
        Routes routes = all.wrapping(route -> new SameGroup(all.group(), group, route));
        HttpSettings settings = HttpSettings.of(config);
        int commandBytesMax = Math.toIntExact(config.getBytes("ringfence.leader.command-size"));
        new RegistryRoutes(settings, group).addTo(routes);
        WatchRoutes<SuiteCommand, SuiteReply> watches =
                new WatchRoutes<>(
                        settings,
                        group,
                        new WatchFeed.OfKeys(),
                        new WatchSlots(config.getInt("ringfence.http.watches")));
        routes.on(
                "GET",
                "/v1/watch",
                Access.toPrefix(Right.READ_KEYS),
                request -> watches.answer(request));
        new TransactionRoutes(settings, group, commandBytesMax).addTo(routes);
        new LeaseRoutes(settings, group).addTo(routes);
        new TimestampRoutes(settings, group).addTo(routes);
        new SessionRoutes(settings, group).addTo(routes);
    }

    /** The route that other nodes poll to discover the cluster. */
    public static void addDiscovery(Peers peers, Routes routes) {
        routes.on(
                "GET",
                Peers.PATH,
                Access.OPEN,
                request -> peers.seedNodes().thenApply(GroupRoutes::seedNodes));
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
}
