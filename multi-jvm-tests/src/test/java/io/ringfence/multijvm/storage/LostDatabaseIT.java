package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The leader's database is killed under load. {@link DatabaseFaultsIT} has the other faults. */
@Tag("promise")
@SharesCluster
class LostDatabaseIT {
    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName(
            "L12 the database is killed: the node restarts it, writes continue there or elsewhere,"
                    + " and none is lost")
    void nothingAcknowledgedIsLostWithADatabase(TestCluster cluster) {
        try (WriteLoad load = WriteLoad.start(cluster, "killed", 2, 50)) {
            load.awaitMore(25, TestCluster.FAILOVER);
            Node home = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());

            cluster.killDatabase(home.replica());

            load.awaitMore(25, TestCluster.FAILOVER);
            Tally tally = load.stop();

            Report.line("database killed, gap %d ms: %s", tally.longestGap().toMillis(), tally);
            tally.verify(cluster);
            assertThat(home.database().alive()).isNotEmpty();
        }
    }
}
