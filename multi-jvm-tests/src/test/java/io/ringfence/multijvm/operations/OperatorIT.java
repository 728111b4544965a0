package io.ringfence.multijvm.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Leadership;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** What an operator does to the leader, under a light load. */
@Isolated("beside other JVMs the profile fast downs nodes that are well")
@SharesCluster
class OperatorIT {
    /** What a client's user waits for a write. */
    private static final Duration CLIENT = Duration.ofSeconds(10);

    private static final Duration OPERATOR = Duration.ofSeconds(60);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.three("group"));

    @BeforeEach
    void settle(TestCluster cluster) {
        cluster.settle();
    }

    /** Asks a node that does not lead. */
    private static Leadership asked(TestCluster cluster, String action, String body) {
        ReplicaView before = cluster.leader().orElseThrow();
        Node other =
                cluster.nodes().stream()
                        .filter(node -> !node.replica().equals(before.replica()))
                        .findFirst()
                        .orElseThrow();
        return asked(other, before, action, body);
    }

    private static Leadership asked(Node node, ReplicaView before, String action, String body) {
        long begin = System.nanoTime();
        Leadership after = node.client().within(OPERATOR).lead(action, body).done();
        Report.line(
                "%s %s, asked at %s, was %s: %s after %d ms",
                action,
                body,
                node.replica(),
                before.replica(),
                after,
                (System.nanoTime() - begin) / 1_000_000);
        assertThat(after.epoch()).isGreaterThan(before.servingEpoch());
        return after;
    }

    private static WriteLoad load(TestCluster cluster, String prefix) {
        return WriteLoad.startPatient(cluster, prefix, 4, 50, CLIENT);
    }

    private static Tally verified(TestCluster cluster, WriteLoad load, String what) {
        load.awaitMore(50, TestCluster.FAILOVER);
        Tally tally = load.stop();
        ReplicaView after = cluster.awaitLevel(TestCluster.FORMING);
        Report.line("%s, longest gap %d ms: %s", what, tally.longestGap().toMillis(), tally);
        tally.verify(cluster.node(after.replica()).client());
        tally.verifyEpochsDoNotOverlap();
        return tally;
    }

    @Test
    @DisplayName("F16 a promote: another epoch of the same leader; killed, the epoch is not lost")
    void aPromoteRaisesTheEpochOnTheSameNode(TestCluster cluster) {
        ReplicaView before = cluster.awaitLevel(TestCluster.FORMING);
        try (WriteLoad load = load(cluster, "promote")) {
            Leadership after = asked(cluster, "promote", "");
            assertThat(after.leader()).isEqualTo(before.replica());
            load.awaitAcknowledgedAbove(before.servingEpoch(), TestCluster.FAILOVER);
            verified(cluster, load, "promote");
            cluster.killAll();
            cluster.startAll();
            ReplicaView again = cluster.awaitLevel(TestCluster.FORMING);
            assertThat(again.servingEpoch()).isGreaterThan(after.epoch());
        }
    }

    @Test
    @DisplayName("A step-down: another leads, and no client sees an error")
    void aStepDownMovesTheLeader(TestCluster cluster) {
        ReplicaView before = cluster.awaitLevel(TestCluster.FORMING);
        try (WriteLoad load = load(cluster, "step-down")) {
            // The node that leaves answers, too.
            Leadership after = asked(cluster.node(before.replica()), before, "step-down", "");
            assertThat(after.leader()).isNotEqualTo(before.replica());
            assertThat(verified(cluster, load, "step-down").errors()).isEmpty();
        }
    }

    @Test
    @DisplayName("A transfer to each replica in turn: it leads, and no client sees an error")
    void aTransferMovesTheLeaderToWhomItNames(TestCluster cluster) {
        String first = cluster.awaitLevel(TestCluster.FORMING).replica();
        List<String> others =
                cluster.nodes().stream()
                        .map(Node::replica)
                        .filter(replica -> !replica.equals(first))
                        .toList();
        try (WriteLoad load = load(cluster, "transfer")) {
            for (String to : List.of(others.get(1), others.get(0), first)) {
                Leadership after = asked(cluster, "transfer", "{\"to\":\"" + to + "\"}");
                assertThat(after.leader()).isEqualTo(to);
                for (Node node : cluster.nodes()) {
                    cluster.awaitBack(node.replica(), TestCluster.FORMING);
                }
                assertThat(cluster.leader()).map(ReplicaView::replica).contains(to);
            }
            assertThat(verified(cluster, load, "three transfers").errors()).isEmpty();
        }
    }
}
