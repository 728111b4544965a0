package io.ringfence.client;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.KeyExpiry;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Consistency;
import io.ringfence.http.HttpListening;
import io.ringfence.http.HttpServer;
import io.ringfence.http.LiveGroup;
import io.ringfence.http.NodeMetrics;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A serving group of one replica behind two HTTP servers, so that one can be stopped. Its journal
 * is in memory. It advertises the address of the second server to clients.
 */
final class GroupNode implements AutoCloseable {
    /** The limit of open sessions. */
    static final int SESSIONS_MAX = 10;

    private static final long END_SECONDS = 30;

    private final NodeMetrics metrics = NodeMetrics.start();
    private final LiveGroup group = LiveGroup.down("the node is starting");
    private final HttpServer first;
    private final HttpServer second;
    private final ActorSystem<Void> system;
    private final GroupHandle<SuiteCommand, SuiteReply> handle;

    GroupNode() {
        this(HttpListening.at("127.0.0.1", 0));
    }

    GroupNode(HttpListening listening) {
        Config settings = settings("");
        first = HttpServer.start(settings, listening, group, metrics);
        second = HttpServer.start(settings, listening, group, metrics);
        system = ActorSystem.create(Behaviors.empty(), "client-test", settings(url(second)));
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        KeyExpiry expiry = new KeyExpiry();
        handle =
                Ringfence.get(system).init(Group.of("registry", expiry.machine()).withVoters("r1"));
        expiry.keep(system, handle);
        // A response shows that the group is serving.
        handle.query(
                        new RegistryCommand.Get("any"),
                        Consistency.LINEARIZABLE,
                        Duration.ofSeconds(60))
                .toCompletableFuture()
                .join();
        serve();
    }

    void serve() {
        group.goesUp(handle);
    }

    private static Config settings(String page) {
        String text =
                """
                ringfence.profile = fast
                ringfence.replica = r1
                ringfence.snapshot-store = ${akka.persistence.no-snapshot-store}
                ringfence.journals.registry.r1 = ${akka.persistence.journal.inmem}
                ringfence.watches.kept-size = 50 KiB
                ringfence.http.keep-alive = 100 ms
                # A busy machine causes neither a timeout nor an election.
                ringfence.http.timeout = 30 s
                ringfence.leader.check-quorum = 30 s
                akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
                ringfence.sessions.open = %d
                ringfence.status.page = "%s"
                akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                """;
        return RingfenceConfig.load(ConfigFactory.parseString(text.formatted(SESSIONS_MAX, page)));
    }

    private static String url(HttpServer server) {
        return server.urlAt("127.0.0.1");
    }

    String url() {
        return url(first);
    }

    String secondUrl() {
        return url(second);
    }

    /** Forces clients to fail over to the second server. */
    void closeFirst() {
        first.close();
    }

    /** The group has no leader until {@link #serve}. */
    void stopServing() {
        group.goesDown("the test says so");
    }

    @Override
    public void close() {
        first.close();
        second.close();
        metrics.close();
        system.terminate();
        system.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(END_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
