package io.ringfence.app;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.GroupHandle;
import io.ringfence.KeyExpiry;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.http.LiveGroup;
import io.ringfence.http.NodeMetrics;
import io.ringfence.internal.context.ServingText;
import io.ringfence.internal.runtime.HostPort;
import io.ringfence.internal.runtime.NodeProgram;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hosts the application's group on each actor system of the node, and connects it to HTTP. */
final class ServedGroup implements NodeProgram {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeSettings settings;
    private final LiveGroup live;
    private final NodeMetrics metrics;
    private final Config statusSettings;
    private volatile Optional<Bootstrap> bootstrap = Optional.empty();

    ServedGroup(NodeSettings settings, LiveGroup live, NodeMetrics metrics, int httpPort) {
        this.settings = settings;
        this.live = live;
        this.metrics = metrics;
        this.statusSettings = StatusSettings.of(settings, httpPort);
    }

    @Override
    public Config settings(List<HostPort> seeds) {
        return RingfenceConfig.load(statusSettings.withFallback(settings.overrides(seeds)));
    }

    @Override
    public List<HostPort> nodes() {
        return bootstrap.map(Bootstrap::nodes).orElse(settings.seeds());
    }

    @Override
    public void unavailable(String reason) {
        live.goesDown(reason);
    }

    @Override
    public void startGroups(ActorSystem<?> system) {
        bootstrap = Bootstrap.of(system, settings);
        KeyExpiry expiry = new KeyExpiry();
        GroupHandle<SuiteCommand, SuiteReply> handle =
                Ringfence.get(system)
                        .metrics(metrics.registry())
                        .init(settings.group(expiry.machine()));
        metrics.counts(expiry);
        expiry.keep(system, handle);
        logAwaitedNodes();
        live.joins(handle, bootstrap.map(Bootstrap::startDiscovery));
        ActorRef<ServingState> listener =
                system.systemActorOf(
                        servingListener(live, handle), "ringfence-serving", Props.empty());
        handle.subscribeServing(listener);
        rejectOnceLeaving(system);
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
     * Logs each change of the serving state, and passes it to the HTTP server. When a leader starts
     * to serve, this node polls all replicas, so that its status page can show the last known state
     * of a replica that becomes unreachable later.
     */
    private static Behavior<ServingState> servingListener(
            LiveGroup live, GroupHandle<?, ?> handle) {
        return Behaviors.receiveMessage(
                serving -> {
                    LOG.info("{}", ServingText.of(serving));
                    live.changed(serving);
                    if (serving instanceof ServingState.Serving) handle.cluster();
                    return Behaviors.same();
                });
    }

    /**
     * Rejects new requests once the node is leaving, so that clients go to another node. Accepted
     * requests still complete. Later ones would reach stopping actors, and never get a response.
     */
    private void rejectOnceLeaving(ActorSystem<?> system) {
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                        "ringfence-http-refuses",
                        () -> {
                            live.goesDown("the node leaves the cluster");
                            return CompletableFuture.completedFuture(Done.getInstance());
                        });
    }
}
