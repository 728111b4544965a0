package io.ringfence.http;

import com.typesafe.config.Config;
import io.ringfence.GroupHandle;
import io.ringfence.http.internal.routes.GroupRoutes;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.Listening;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Peers;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The group of a standalone server without a host: the test says when it is up. Thread-safe. */
public final class SwitchedGroup {
    private volatile Optional<GroupHandle<SuiteCommand, SuiteReply>> handle = Optional.empty();
    private volatile Peers peers = () -> CompletableFuture.completedFuture(Optional.empty());
    private volatile ServingState down;

    final OperatedGroup<SuiteCommand, SuiteReply> operated =
            new OperatedGroup<>(
                    () -> handle, () -> handle.map(GroupHandle::serving).orElse(down), true);

    /** Starts down, for that reason. */
    public SwitchedGroup(String reason) {
        goesDown(reason);
    }

    /** Starts a server in front of the group. */
    public HttpServer listen(Config config, Listening listening, NodeMetrics metrics) {
        Routes routes =
                GroupRoutes.forOperators(
                        HttpSettings.of(config), "registry", operated, List.of(), metrics);
        GroupRoutes.addSuite(config, operated, routes);
        GroupRoutes.addDiscovery(() -> peers.seedNodes(), routes);
        return HttpServer.listen(config, listening, routes, operated, Set.of(), metrics);
    }

    /** The node is joining its cluster, and knows no leader yet. */
    public void joins(GroupHandle<SuiteCommand, SuiteReply> joining) {
        handle = Optional.of(joining);
    }

    public void discovers(Peers discovery) {
        peers = discovery;
    }

    void goesUp(GroupHandle<SuiteCommand, SuiteReply> serving) {
        joins(serving);
        operated.leaderKnown();
    }

    void goesDown(String reason) {
        down = new ServingState.NotServing(reason);
        handle = Optional.empty();
        operated.changed(down);
    }
}
