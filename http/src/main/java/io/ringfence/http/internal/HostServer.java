package io.ringfence.http.internal;

import com.typesafe.config.Config;
import io.ringfence.HostedGroup;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.routes.EntityRoutes;
import io.ringfence.http.internal.routes.GroupRoutes;
import io.ringfence.http.internal.routes.InitRoute;
import io.ringfence.http.internal.routes.InspectorRoutes;
import io.ringfence.http.internal.routes.PartitionRoutes;
import io.ringfence.http.internal.routes.PartitionSite;
import io.ringfence.http.internal.routes.PartitionTransferRoutes;
import io.ringfence.http.internal.server.GroupPaths;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Listening;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Peers;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.server.Site;
import io.ringfence.http.internal.status.NodeReadinessRoutes;
import io.ringfence.http.internal.status.StatusRoutes;
import io.ringfence.internal.node.runtime.Trial;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of a host. A group that runs the built-in state machine also gets the routes for
 * keys, leases and timestamps. Paths without a group name refer to the first group, except that
 * readiness covers all.
 *
 * @param routes the routes of each group, to which watches may be added
 */
public record HostServer(HttpServer server, Map<HostedGroup<?, ?>, Routes> routes) {
    private static final Logger LOG = LoggerFactory.getLogger(HostServer.class);

    /**
     * Starts the server, also before the host has an actor system.
     *
     * @param peers present for the standalone server, which also rejects requests for the leader
     *     while its node is joining the cluster
     */
    public static HostServer start(
            ReplicaHost<?, ?> host,
            Listening given,
            Config config,
            NodeMetrics metrics,
            Optional<Peers> peers) {
        Listening listening =
                host.isTrial() ? new Listening(Trial.HOST, 0, given.token(), given.tls()) : given;
        HostServer started = listen(host.groups(), listening, config, metrics, peers);
        String url =
                host.isTrial()
                        ? started.server.urlAt(Trial.HOST)
                        : started.advertisedUrl(listening, config);
        if (host.isTrial()) LOG.info("the status page of this trial is at {}/", url);
        for (HostedGroup<?, ?> group : host.groups()) {
            group.partitions().ifPresent(all -> Internals.of(all).servedAt(url));
        }
        return started;
    }

    /** Where a backup, or a link on the status page, finds this node's partitions. */
    private String advertisedUrl(Listening listening, Config config) {
        String page = config.getString("ringfence.status.page");
        if (!page.isEmpty()) return page;
        boolean everywhere = server.address().getAddress().isAnyLocalAddress();
        return server.urlAt(
                everywhere
                        ? config.getString("akka.remote.artery.canonical.hostname")
                        : listening.host());
    }

    private static HostServer listen(
            List<HostedGroup<?, ?>> groups,
            Listening listening,
            Config config,
            NodeMetrics metrics,
            Optional<Peers> peers) {
        List<String> names = groups.stream().map(HostedGroup::name).sorted().toList();
        HttpSettings settings = HttpSettings.of(config);
        Map<String, OperatedGroup<?, ?>> operated = new LinkedHashMap<>();
        Map<HostedGroup<?, ?>, Routes> routesOf = new HashMap<>();
        Map<String, Site> all = new TreeMap<>();
        for (HostedGroup<?, ?> group : groups) {
            OperatedGroup<?, ?> each = OperatedGroup.of(group, peers.isPresent());
            operated.put(group.name(), each);
            Routes routes = new Routes(group.name());
            StatusRoutes status = new StatusRoutes(each, names, group.partitions());
            GroupRoutes.addOperators(settings, each, status, metrics, routes);
            if (group.partitions().isPresent()) {
                HostedPartitions<?, ?> hosted = group.partitions().get();
                new PartitionRoutes(settings, group.name(), hosted).addTo(routes);
                new InspectorRoutes(settings, group.name(), each, hosted).addTo(routes);
                new EntityRoutes(settings, hosted).addTo(routes);
                new PartitionTransferRoutes(settings, group).addTo(routes);
                NodeReadinessRoutes.addForPartitions(group, routes);
                Function<OperatedGroup<?, ?>, Routes> assembling =
                        one ->
                                GroupRoutes.forOperators(
                                        settings, group.name(), one, names, metrics);
                for (int p = 0; p < hosted.count(); p++) {
                    all.put(
                            Partition.name(group.name(), p),
                            new PartitionSite(group.name(), hosted, p, assembling));
                }
            }
            if (Suite.isMachine(group.machine())) {
                GroupRoutes.addSuite(config, asSuite(each), routes);
            }
            peers.ifPresent(present -> GroupRoutes.addDiscovery(present, routes));
            all.put(group.name(), routes);
            routesOf.put(group, routes);
        }
        String first = groups.get(0).name();
        Routes node = NodeReadinessRoutes.of(groups);
        if (groups.size() > 1) new InitRoute(settings, operated).addTo(node);
        Site site = new GroupPaths(all, node, first);
        Set<String> hidden = hidden(config, groups);
        return new HostServer(
                HttpServer.listen(config, listening, site, operated.get(first), hidden, metrics),
                Map.copyOf(routesOf));
    }

    /** The built-in state machine has routes for all its data, so it has nothing to hide. */
    private static Set<String> hidden(Config config, List<HostedGroup<?, ?>> groups) {
        if (config.getBoolean("ringfence.inspector")) return Set.of();
        return groups.stream()
                .filter(group -> !Suite.isMachine(group.machine()))
                .map(HostedGroup::name)
                .collect(Collectors.toSet());
    }

    @SuppressWarnings("unchecked") // the caller checked the state machine
    private static OperatedGroup<SuiteCommand, SuiteReply> asSuite(OperatedGroup<?, ?> group) {
        return (OperatedGroup<SuiteCommand, SuiteReply>) group;
    }
}
