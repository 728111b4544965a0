package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class ServiceIT {
    private static final int BEFORE = 50;
    private static final int AFTER = 50;
    private static final Duration OUTCOMES = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "C10 a service without a replica writes by the actor API while the leader is killed")
    void aServiceWritesThroughAFailover(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        try (ServiceJvm service = ServiceJvm.start(cluster)) {
            int sent = writeUntilAcknowledged(cluster, service, -1);
            for (int i = 0; i < BEFORE; i++) service.put("service/" + i);
            cluster.await(
                    "the writes before have their outcomes",
                    TestCluster.FORMING,
                    () -> service.attempts().size() == sent + BEFORE);
            cluster.kill(old.replica());
            for (int i = BEFORE; i < BEFORE + AFTER; i++) service.put("service/" + i);
            cluster.await(
                    "the writes meanwhile have their outcomes",
                    OUTCOMES,
                    () -> service.attempts().size() == sent + BEFORE + AFTER);
            writeUntilAcknowledged(cluster, service, old.servingEpoch());

            Tally tally = new Tally("service", service.attempts());
            Report.line("a service by the actor API: %s", tally);
            assertThat(tally.acknowledged()).hasSizeGreaterThan(BEFORE);
            assertThat(tally.acknowledgedAbove(old.servingEpoch())).isPresent();
            ReplicaView leader = cluster.awaitLeaderAbove(old.servingEpoch(), OUTCOMES);
            tally.verify(cluster.node(leader.replica()).client());
            tally.verifyEpochsDoNotOverlap();
        }
    }

    /**
     * Writes one key after another, until a write is acknowledged above that epoch. A service that
     * is still joining, or still looking for the leader, lets writes time out.
     *
     * @return how many writes the service has made in all
     */
    private static int writeUntilAcknowledged(TestCluster cluster, ServiceJvm service, long epoch) {
        cluster.await(
                "a write above epoch " + epoch + " is acknowledged",
                OUTCOMES,
                () -> {
                    int before = service.attempts().size();
                    service.put("service/until/" + before);
                    cluster.await(
                            "it has an outcome",
                            OUTCOMES,
                            () -> service.attempts().size() > before);
                    return new Tally("service", service.attempts())
                            .acknowledgedAbove(epoch)
                            .isPresent();
                });
        return service.attempts().size();
    }

    @Test
    @Tag("release")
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
