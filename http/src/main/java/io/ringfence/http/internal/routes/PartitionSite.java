package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.HostedPartitions;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.server.Site;
import io.ringfence.http.internal.server.Site.Endpoint;
import io.ringfence.http.internal.server.Site.Route;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.protocol.ServingState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The routes of one partition, which are those of any group. A node without a replica of the
 * partition redirects to a node that has one. For the server's thread.
 */
public final class PartitionSite implements Site {
    private final String group;
    private final HostedPartitions<?, ?> hosted;
    private final int partition;
    private final Function<OperatedGroup<?, ?>, Routes> assembling;
    private Routes routes;

    /** {@code assembling} is called when the routes are first needed. */
    public PartitionSite(
            String group,
            HostedPartitions<?, ?> hosted,
            int partition,
            Function<OperatedGroup<?, ?>, Routes> assembling) {
        this.group = group;
        this.hosted = hosted;
        this.partition = partition;
        this.assembling = assembling;
    }

    @Override
    public Optional<Found> at(String path) {
        if (routes == null) routes = assembling.apply(operated(hosted));
        Optional<NodePartitions<?, ?>> node =
                Internals.of(hosted).current().map(current -> current);
        List<String> others =
                node.filter(current -> current.replica(partition).isEmpty())
                        .map(current -> current.view().urls(partition))
                        .orElse(List.of());
        return routes.at(path)
                .map(found -> others.isEmpty() ? found : redirected(found, others.get(0), path));
    }

    private Found redirected(Found found, String node, String path) {
        String name = Partition.name(group, partition);
        String url = node + "/groups/" + name;
        Response moved =
                Problem.rejected(307, "this node has no replica of " + name + ": use " + url)
                        .response();
        Routes.Handler moves =
                (request, none) ->
                        CompletableFuture.completedFuture(
                                moved.with("Location", url + path + request.rawQuery()));
        Map<String, Route> methods = new HashMap<>();
        found.endpoint()
                .methods()
                .forEach((method, route) -> methods.put(method, new Route(route.access(), moves)));
        return new Found(
                new Endpoint(found.endpoint().label(), methods), found.name(), found.group());
    }

    private String whyNotHere() {
        return ("this node runs no replica of %s, and knows no server for operators on a node that"
                        + " does: use the address of the group %s, with --partition %d")
                .formatted(Partition.name(group, partition), group, partition);
    }

    private <C, R> OperatedGroup<C, R> operated(HostedPartitions<C, R> all) {
        Supplier<Optional<GroupHandle<C, R>>> up =
                () -> Internals.of(all).current().flatMap(current -> current.replica(partition));
        ServingState absent = new ServingState.NotServing(whyNotHere());
        return new OperatedGroup<>(
                up, () -> up.get().map(GroupHandle::serving).orElse(absent), false);
    }
}
