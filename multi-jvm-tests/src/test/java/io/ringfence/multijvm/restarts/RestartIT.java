package io.ringfence.multijvm.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Leadership;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.SharedCounter;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class RestartIT {
    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @Tag("promise")
    @DisplayName("all nodes are killed at once under load: no term decreases, and nothing is lost")
    void nothingIsLostWhenAllAreKilledAtOnce(TestCluster cluster) {
        ReplicaView before = cluster.awaitConverged(TestCluster.FORMING);
        List<ReplicaView> views = cluster.views();
        try (WriteLoad load = WriteLoad.start(cluster, "all", 2, 50)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.killAll();
            cluster.startAll();
            load.awaitAcknowledgedAbove(before.servingEpoch(), TestCluster.FORMING);
            load.awaitMore(50, TestCluster.FAILOVER);
            Tally tally = load.stop();
            Report.line("all killed at once: %s", tally);
            tally.verify(cluster);
        }
        assertNoTermFell(views, cluster);
    }

    @Test
    @Tag("release")
    @DisplayName(
            "V11 killed and restarted at 350, 600 and 900, the counter has exactly those values")
    void aCounterSurvivesEveryKillExactly(TestCluster cluster) {
        SharedCounter counter = new SharedCounter(cluster, "counter", 2);
        for (long count : List.of(350L, 600L, 900L)) {
            counter.incrementTo(count);
            List<ReplicaView> views = cluster.views();
            cluster.killAll();
            cluster.startAll();
            cluster.awaitConverged(TestCluster.FORMING);
            assertThat(counter.total()).isEqualTo(count);
            assertNoTermFell(views, cluster);
        }
        assertEveryReplicaSays(900, counter, cluster);
    }

    /** Reads are served from the leader's local replica, so each replica leads in turn. */
    private static void assertEveryReplicaSays(
            long count, SharedCounter counter, TestCluster cluster) {
        for (Node node : cluster.nodes()) {
            String to = "{\"to\":\"" + node.replica() + "\"}";
            Leadership now = node.client().within(TestCluster.FAILOVER).lead("transfer", to).done();
            assertThat(now.leader()).isEqualTo(node.replica());
            assertThat(counter.total()).as("as %s says", now.leader()).isEqualTo(count);
        }
    }

    private static void assertNoTermFell(List<ReplicaView> before, TestCluster cluster) {
        for (ReplicaView then : before) {
            NodeClient client = cluster.node(then.replica()).client();
            assertThat(Await.done("it responds", client::status).term())
                    .isGreaterThanOrEqualTo(then.term());
        }
    }
}
