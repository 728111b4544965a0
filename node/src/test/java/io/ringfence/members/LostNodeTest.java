package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Failover;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes that crash, with a failure detector that does not fire during a test. */
class LostNodeTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final String NO_HEARTBEATS =
            "akka.cluster.failure-detector.acceptable-heartbeat-pause = 60 s";

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < VOTERS.length; i++) nodes.add(start(i));
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.get(0).lead();
    }

    private TestNode start(int number) {
        return TestNode.start(
                VOTERS[number],
                disks.get(number),
                new Counter(false),
                ConfigFactory.parseString(NO_HEARTBEATS),
                VOTERS);
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    @Test
    void aNodeWhosePortIsClosedIsRemovedAndAnotherLeads() {
        nodes.get(0).close();
        nodes.get(1).awaitMembersUp(2);
        assertThat(nodes.get(2).get()).isEqualTo(1);
        Failover failover =
                nodes.get(1).status().lastFailover().or(nodes.get(2).status()::lastFailover).get();
        assertThat(failover.lost()).isEqualTo("r1");
        assertThat(failover.millis()).containsOnlyKeys(Failover.Phase.values());
        assertThat(List.copyOf(failover.millis().values())).isSorted();
    }

    @Test
    void aLostFollowerIsNotReportedAsAFailover() {
        nodes.get(2).close();
        nodes.get(0).awaitMembersUp(2);
        assertThat(nodes.get(0).group().newEpoch(TestNode.TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Done.class);
        assertThat(nodes.get(0).status().lastFailover()).isEmpty();
    }

    /** The last node has no quorum, but stays and removes lost members so that they can rejoin. */
    @Test
    void theLastNodeLetsRestartedNodesRejoin() {
        nodes.get(1).close();
        nodes.get(0).awaitMembersUp(2);
        nodes.get(2).close();
        nodes.get(0).awaitMembersUp(1);
        assertThat(nodes.get(0).system().getWhenTerminated().toCompletableFuture()).isNotDone();
        nodes.set(1, start(1).join(nodes.get(0)));
        assertThat(nodes.get(0).done("2")).isEqualTo(3);
    }
}
