package io.ringfence.multijvm.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class RollingRestartIT {
    /** The exit code of a JVM after SIGTERM. */
    private static final int TERMINATED = 143;

    /** Enough that a starting node, which is slow to reject, does not block them all. */
    private static final int CLIENTS = 40;

    private static final int WRITES_PER_SECOND = Integer.getInteger("writes.per-second", 80);
    private static final int WRITES_BETWEEN = WRITES_PER_SECOND;

    /** For a measurement, the nodes should have run for a while. */
    private static final int WRITES_BEFORE = Integer.getInteger("writes.before", 0);

    /** The longest timeout that a node accepts. */
    private static final Duration CLIENT = Duration.ofSeconds(30);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName("L14, G3 all nodes are restarted in turn under load: no client sees an error")
    void aRollingRestartCausesNoClientErrors(TestCluster cluster) {
        try (WriteLoad load =
                WriteLoad.startPatient(cluster, "rolling", CLIENTS, WRITES_PER_SECOND, CLIENT)) {
            load.awaitMore(WRITES_BEFORE, TestCluster.FORMING);
            long begunNanos = System.nanoTime();
            for (Node node : cluster.nodes()) {
                load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
                assertThat(node.database().alive()).isNotEmpty();
                assertThat(cluster.stop(node.replica())).isIn(0, TERMINATED);
                assertThat(node.database().alive()).isEmpty();
                load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
                cluster.start(node.replica());
                cluster.awaitBack(node.replica(), TestCluster.FORMING);
            }
            Tally tally = load.stop();

            Duration gap = tally.longestGapSince(begunNanos);
            Report.line("rolling restart, longest gap %d ms: %s", gap.toMillis(), tally);
            assertThat(tally.errors()).isEmpty();
            tally.verify(cluster);
        }
    }
}
