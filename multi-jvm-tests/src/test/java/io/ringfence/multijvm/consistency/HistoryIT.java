package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.PausedReads;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Linearizable reads and lease reads while leaders fail. {@code PartitionIT} has partitions. */
@SharesCluster
class HistoryIT {

    private static final String LEASE = "lease";

    /** For each kind of read. */
    private static final int CLIENTS = 4;

    private static final int STUBBORN = 2;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.NETWORK);

    @Test
    @DisplayName(
            "C5 the leader is killed, and its successor is paused: the history is linearizable,"
                    + " also with lease reads")
    void theHistoryIsLinearizable(TestCluster cluster) {
        List<Gateway> gateways =
                new ArrayList<>(HttpGateway.several(cluster, CLIENTS, STUBBORN, LEASE));
        gateways.addAll(HttpGateway.several(cluster, CLIENTS, STUBBORN));
        try (HistoryLoad load = HistoryLoad.start(cluster, "c5", gateways);
                WriteLoad writes = WriteLoad.start(cluster, "c5-writes", 2, 20)) {
            cluster.await(
                    "a leader serves reads by its lease",
                    TestCluster.FAILOVER,
                    () -> byLease(cluster) > 0);
            LeaderFaults faults = new LeaderFaults(cluster, load);
            faults.kill();
            faults.pause();
            HistoryCheck.of(load.stop(), "HistoryIT");
            writes.stop().verify(cluster);
        }
    }

    /** How many reads the leader's node has served under a read lease. */
    private static double byLease(TestCluster cluster) {
        Node home = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
        Metrics metrics = new Metrics(Await.done("it has metrics", home.client()::metrics));
        return metrics.value("ringfence_reads_by_lease_total");
    }

    @Test
    @Tag("release")
    @DisplayName(
            "L13 the leader is paused in the middle of its lease, another writes; it returns: no"
                    + " lease read is stale")
    void aPausedLeadersLeaseReadsAreNotStale(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        Node home = cluster.node(old.replica());
        home.client().put("fresh", "old").done();
        double before = byLease(cluster);
        for (int i = 0; i < 10; i++) {
            Value read = home.client().get("fresh", LEASE).done();
            assertThat(read.text()).isEqualTo("old");
            assertThat(read.ageMillis()).isZero();
        }
        assertThat(byLease(cluster)).isGreaterThan(before);

        cluster.pause(old.replica());
        long paused = System.nanoTime();
        ReplicaView next = cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
        Report.line(
                "with a lease of 1 s another leads %d ms after the leader was paused",
                (System.nanoTime() - paused) / 1_000_000);
        cluster.node(next.replica()).client().put("fresh", "new").done();
        PausedReads reads = new PausedReads(home, "fresh", LEASE);
        cluster.resume(old.replica());
        reads.assertNotStale("new");
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(home.client().get("fresh", LEASE).done().text()).isEqualTo("new");
    }
}
