package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leaders with a read lease of one second. */
class LeaseReadsIT {
    private static final String LEASE = "lease";
    private static final int CLIENTS = 8;
    private static final int STUBBORN = 2;
    private static final int ASKED_WHILE_PAUSED = 10;

    /** The timeout of requests to the paused node, which outlasts the pause. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("lease-reads")
                            .withProfile("default")
                            .withJvm("-Dringfence.read-lease=1s"));

    @Test
    @Tag("release")
    @DisplayName(
            "L13 the leader is paused in the middle of its lease, another writes; it returns: no"
                    + " lease read is stale")
    void aPausedLeadersLeaseReadsAreNotStale(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        Node home = cluster.node(old.replica());
        home.client().put("fresh", "old").done();
        for (int i = 0; i < ASKED_WHILE_PAUSED; i++) {
            Value read = home.client().get("fresh", LEASE).done();
            assertThat(read.text()).isEqualTo("old");
            assertThat(read.ageMillis()).isZero();
        }
        assertThat(byLease(home)).isPositive();

        cluster.pause(old.replica());
        long paused = System.nanoTime();
        ReplicaView next = cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
        Report.line(
                "with a lease of 1 s another leads %d ms after the leader was paused",
                (System.nanoTime() - paused) / 1_000_000);
        cluster.node(next.replica()).client().put("fresh", "new").done();
        List<CompletableFuture<Answer<Value>>> reads = readAtTheDoor(home);
        cluster.resume(old.replica());
        for (CompletableFuture<Answer<Value>> read : reads) {
            // A read may fail, but must not return the old value.
            if (read.join() instanceof Answer.Done<Value> done) {
                assertThat(done.value().text()).isEqualTo("new");
            } else {
                assertThat(read.join().isRejected(404)).isFalse();
            }
        }
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(home.client().get("fresh", LEASE).done().text()).isEqualTo("new");
    }

    private static List<CompletableFuture<Answer<Value>>> readAtTheDoor(Node home) {
        NodeClient client = home.client().within(TIMEOUT);
        return IntStream.range(0, ASKED_WHILE_PAUSED)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> client.get("fresh", LEASE)))
                .toList();
    }

    /** How many reads the leader on that node served under its read lease. */
    private static double byLease(Node home) {
        Metrics metrics = new Metrics(home.client().metrics().done());
        return metrics.value("ringfence_reads_by_lease_total");
    }

    @Test
    @DisplayName("C5 lease reads are linearizable through a kill and a pause of the leader")
    void theHistoryIsLinearizable(TestCluster cluster) {
        List<Gateway> gateways = HttpGateway.several(cluster, CLIENTS, STUBBORN, LEASE);
        try (HistoryLoad load = HistoryLoad.start(cluster, "c5-lease", gateways)) {
            LeaderFaults faults = new LeaderFaults(cluster, load);
            faults.pause();
            faults.kill();
            HistoryCheck.of(load.stop(), "LeaseReadsIT");
        }
    }
}
