package io.ringfence.app.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestPorts;
import io.ringfence.app.internal.node.NodeSettings.HttpAddress;
import io.ringfence.http.SwitchedGroup;
import io.ringfence.http.internal.server.HttpServer;
import io.ringfence.http.internal.server.Listening;
import io.ringfence.http.internal.server.NodeMetrics;
import io.ringfence.http.internal.token.Tokens;
import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.ServerTls;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes in this JVM that discover one another through their contact points. */
@Tag("ci")
class BootstrapTest {
    private static final String HERE = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> VOTERS = List.of("r1", "r2", "r3");

    private static final Config FILE =
            ConfigFactory.parseString(
                    """
                    ringfence.profile = fast
                    ringfence.snapshot-store = ${akka.persistence.no-snapshot-store}
                    ringfence.journals.registry {
                      r1 = ${akka.persistence.journal.inmem}
                      r2 = ${akka.persistence.journal.inmem}
                      r3 = ${akka.persistence.journal.inmem}
                    }
                    akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    akka.cluster.failure-detector.acceptable-heartbeat-pause = 20 s
                    akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
                    akka.management.cluster.bootstrap {
                      contact-point-discovery { stable-margin = 1 s, interval = 250 ms }
                      contact-point.probe-interval = 250 ms
                    }
                    """);

    private final List<HostPort> ports = freePorts(2 * VOTERS.size());
    private final Map<String, Running> running = new TreeMap<>();
    private Protection protection = Protection.NONE;

    private record Running(
            NodeSettings settings,
            ActorSystem<Void> system,
            Bootstrap bootstrap,
            SwitchedGroup live,
            HttpServer http,
            NodeMetrics metrics)
            implements AutoCloseable {
        private void begin() {
            live.joins(Ringfence.get(system).init(settings.group()));
            live.discovers(bootstrap.startDiscovery());
        }

        private List<Member> members() {
            Iterable<Member> members = Cluster.get(system).state().getMembers();
            return StreamSupport.stream(members.spliterator(), false)
                    .filter(member -> member.status().equals(MemberStatus.up()))
                    .toList();
        }

        @Override
        public void close() {
            CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
            system.getWhenTerminated().toCompletableFuture().join();
            http.close();
            metrics.close();
        }
    }

    @AfterEach
    void stop() {
        running.values().forEach(Running::close);
    }

    private static List<HostPort> freePorts(int count) {
        return Stream.generate(() -> new HostPort(HERE, TestPorts.free())).limit(count).toList();
    }

    private HostPort clusterOf(String replica) {
        return ports.get(VOTERS.indexOf(replica));
    }

    private NodeSettings settings(String replica) {
        List<HostPort> http = ports.subList(VOTERS.size(), ports.size());
        return new NodeSettings(
                ReplicaId.of(replica),
                VOTERS,
                clusterOf(replica),
                Optional.empty(),
                List.of(),
                http,
                new HttpAddress(HERE, http.get(VOTERS.indexOf(replica)).port()),
                protection,
                Path.of("none"),
                Optional.empty(),
                Optional.empty(),
                FILE);
    }

    private void start(String replica) {
        open(replica).begin();
    }

    /** Opens a node that has not started discovery yet. */
    private Running open(String replica) {
        NodeSettings settings = settings(replica);
        Config config =
                RingfenceConfig.load(
                        settings.overrides(settings.seeds(), settings.cluster().toString()));
        SwitchedGroup live = new SwitchedGroup("the node is starting");
        NodeMetrics metrics = NodeMetrics.start();
        Listening listening = listening(settings.http().port());
        HttpServer http = live.listen(config, listening, metrics);
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), NodeSettings.SYSTEM, config);
        Bootstrap bootstrap = Bootstrap.of(system, settings).orElseThrow();
        Running node = new Running(settings, system, bootstrap, live, http, metrics);
        running.put(replica, node);
        return node;
    }

    private Listening listening(int port) {
        Optional<ServerTls> tls =
                protection
                        .own()
                        .map(own -> ServerTls.read(own, protection.clientAuthority(), TIMEOUT));
        return new Listening(HERE, port, protection.token(), tls);
    }

    /** Waits until the running nodes, and no others, form one cluster. */
    private void awaitOneCluster() {
        Running any = running.values().iterator().next();
        TestProbe.create(any.system())
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            for (Running node : running.values()) {
                                assertThat(node.members())
                                        .hasSize(running.size())
                                        .isEqualTo(any.members());
                            }
                            return null;
                        });
    }

    /** Waits until that node's contact points report these addresses. */
    private void awaitKnown(String replica, HostPort... nodes) {
        Running node = running.get(replica);
        TestProbe.create(node.system())
                .awaitAssert(
                        TIMEOUT, () -> assertThat(node.bootstrap().nodes()).containsExactly(nodes));
    }

    @Test
    void nodesFormOneClusterInAnyStartOrder() {
        start("r3");
        awaitKnown("r3", clusterOf("r3"));
        start("r2");
        awaitOneCluster();
        assertANodeWithItsOwnClusterLeavesItForTheMajority();
        start("r1");
        awaitOneCluster();
        running.remove("r2").close();
        start("r2");
        awaitOneCluster();
        awaitKnown("r1", clusterOf("r1"), clusterOf("r2"), clusterOf("r3"));
    }

    private void assertANodeWithItsOwnClusterLeavesItForTheMajority() {
        Running alone = open("r1");
        Cluster cluster = Cluster.get(alone.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        TestProbe<?> probe = TestProbe.create(alone.system());
        probe.awaitAssert(TIMEOUT, () -> assertThat(alone.members()).hasSize(1));
        alone.begin();
        assertThat(alone.members()).hasSize(1);
        probe.awaitAssert(TIMEOUT, () -> assertThat(isToBeLeft(alone)).isTrue());
        assertThat(isToBeLeft(running.get("r2"))).isFalse();
        running.remove("r1").close();
    }

    /** Whether the node would leave its cluster if nothing changed until its timeout. */
    private static boolean isToBeLeft(Running node) {
        NodeSettings own = node.settings();
        NodePlace place =
                new NodePlace(
                        List.of(Rosters.ofVoters(own.group()).group()),
                        Rosters.ofVoters(own.group()),
                        own.replica(),
                        own.cluster().toString(),
                        List.of());
        IsolationMonitor isolationMonitor =
                new IsolationMonitor(place, node.system(), node.bootstrap()::nodes);
        long now = System.nanoTime();
        assertThat(isolationMonitor.reasonToLeave(now)).isEmpty();
        return isolationMonitor.reasonToLeave(now + Duration.ofSeconds(15).toNanos()).isPresent();
    }

    @Test
    void probesOverTlsNeedCertificatesButNoToken(@TempDir Path directory) {
        Authority authority = Authority.in(directory, "ours");
        protection =
                new Protection(
                        Optional.of(Tokens.of("s3cret.token")),
                        Optional.of(authority.issue("node")),
                        Optional.of(authority.certificate()),
                        Optional.of(authority.certificate()));
        start("r1");
        start("r2");
        awaitOneCluster();
        awaitKnown("r2", clusterOf("r1"), clusterOf("r2"));
    }
}
