package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class ClientIT {
    private static final int WRITES = 2_000;
    private static final int BEFORE = 200;
    private static final Duration OUTCOMES = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "a client without Akka writes in a session while the leader, its only configured node,"
                    + " is killed: each write is applied exactly once")
    void eachWriteOfASessionIsAppliedOnce(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        try (ServiceJvm program = ServiceJvm.overHttp(cluster, cluster.node(old.replica()))) {
            for (int i = 0; i < WRITES; i++) program.put("client/" + i);
            cluster.await(
                    "some writes have their outcomes",
                    TestCluster.FORMING,
                    () -> program.attempts().size() >= BEFORE);
            cluster.kill(old.replica());
            cluster.await("all have", OUTCOMES, () -> program.attempts().size() == WRITES);

            Tally tally = new Tally("client", program.attempts());
            Report.line("a program with the client: %s", tally);
            assertThat(tally.errors()).isEmpty();
            assertThat(tally.acknowledgedAbove(old.servingEpoch())).isPresent();
            ReplicaView leader = cluster.awaitLeaderAbove(old.servingEpoch(), OUTCOMES);
            tally.verify(cluster.node(leader.replica()).client());
            tally.verifyEpochsDoNotOverlap();
        }
    }
}
