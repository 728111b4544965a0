package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.cluster.ClusterEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TcpProxy;
import io.ringfence.TcpProxy.Connection;
import io.ringfence.TestNode;
import io.ringfence.TestPorts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes that keep idle connections to one another, through a {@link TcpProxy}. */
@Tag("ci")
class IdleConnectionsTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final int ROUNDS = 10;

    /** The failure detector does not fire within the duration of a test. */
    private static final Config NO_HEARTBEATS =
            ConfigFactory.parseString(
                    "akka.cluster.failure-detector.acceptable-heartbeat-pause = 60 s");

    private final List<TcpProxy> proxies = new ArrayList<>();
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (String replica : VOTERS) {
            TcpProxy proxy = new TcpProxy(TestPorts.free());
            proxies.add(proxy);
            nodes.add(
                    TestNode.start(
                            replica,
                            Disk.empty(),
                            new Counter(false),
                            NO_HEARTBEATS.withFallback(proxy.nodeSettings()),
                            VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        awaitLines(Set.of());
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
        proxies.forEach(TcpProxy::close);
    }

    /** Waits for two new connections to each node. */
    private void awaitLines(Set<Connection> old) {
        nodes.get(0)
                .await(
                        () -> {
                            for (TcpProxy proxy : proxies) {
                                assertThat(proxy.idleConnections())
                                        .hasSize(2)
                                        .noneMatch(old::contains);
                            }
                        });
    }

    private Set<Connection> lines() {
        Set<Connection> lines = new HashSet<>();
        proxies.forEach(proxy -> lines.addAll(proxy.idleConnections()));
        return lines;
    }

    private TestProbe<ClusterEvent.ClusterDomainEvent> losses(TestNode node) {
        TestProbe<ClusterEvent.ClusterDomainEvent> probe =
                TestProbe.create(ClusterEvent.ClusterDomainEvent.class, node.system());
        var subscriptions = Cluster.get(node.system()).subscriptions();
        subscriptions.tell(
                Subscribe.create(probe.getRef().narrow(), ClusterEvent.UnreachableMember.class));
        subscriptions.tell(
                Subscribe.create(probe.getRef().narrow(), ClusterEvent.MemberDowned.class));
        return probe;
    }

    @Test
    void closedConnectionsToALiveProcessDownNoNode() {
        List<TestProbe<ClusterEvent.ClusterDomainEvent>> losses =
                nodes.stream().map(this::losses).toList();
        for (int round = 0; round < ROUNDS; round++) {
            Set<Connection> old = lines();
            old.forEach(Connection::close);
            awaitLines(old);
        }
        losses.forEach(probe -> probe.expectNoMessage());
        nodes.forEach(node -> assertThat(node.membersUp()).isEqualTo(3));
        assertThat(nodes.get(2).done("2")).isEqualTo(3);
    }

    @Test
    void garbageCollectionClosesNoConnection() {
        Set<Connection> lines = lines();
        System.gc();
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
        assertThat(lines()).isEqualTo(lines).hasSize(6);
    }
}
