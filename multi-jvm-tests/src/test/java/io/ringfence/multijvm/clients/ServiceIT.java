package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
@Tag("release")
class ServiceIT {

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "C11 a command on which the state machine throws fails on all replicas alike, also"
                    + " after a restart: nothing changes and nothing stops")
    void aCommandThatThrowsChangesNothing(TestCluster cluster) {
        try (ServiceJvm service = ServiceJvm.start(cluster)) {
            service.put("c11/before");
            service.put("garbled/c11");
            service.put("c11/after");
            cluster.await(
                    "all three have their outcomes",
                    TestCluster.FORMING,
                    () -> service.attempts().size() == 3);
            Tally tally = new Tally("c11", service.attempts());
            assertThat(tally.errors()).hasSize(1);
            Attempt failed = tally.errors().get(0);
            assertThat(failed.key()).isEqualTo("garbled/c11");
            assertThat(failed.answer().toString()).contains("Rejected", "Failed");
        }
        ReplicaView before = cluster.awaitConverged(TestCluster.FORMING);
        cluster.killAll();
        cluster.startAll();
        ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
        NodeClient client = cluster.node(after.replica()).client();
        assertThat(client.get("c11/after").isDone()).isTrue();
        assertThat(client.get("garbled/c11").isRejected(404)).isTrue();
        assertThat(after.lastIndex()).isGreaterThan(before.lastIndex());
    }
}
