package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator changes the membership while clients write. */
class MembersIT {

    /** How long a busy machine may delay a response, through no fault of the node. */
    private static final Duration BUSY = Duration.ofSeconds(30);

    @Test
    @Tag("release")
    @DisplayName("M1 a group of one grows to three without an error; then any one of them may die")
    void aGroupOfOneGrowsUnderLoad() {
        ClusterPlan plan = ClusterPlan.one("members-grow").withLater("r2", "r3").patient();
        try (TestCluster cluster = TestCluster.start(plan)) {
            try (WriteLoad load = WriteLoad.startPatient(cluster, "grow", 4, 50, BUSY)) {
                assertThat(MemberRequests.join(cluster, "r2", "r3"))
                        .containsExactly("r1", "r2", "r3");
                load.awaitMore(50, TestCluster.FAILOVER);
                assertThat(load.tally().errors()).isEmpty();

                for (String killed : List.of("r1", "r2", "r3")) {
                    ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
                    cluster.kill(killed);
                    if (killed.equals(leader.replica())) {
                        load.awaitAcknowledgedAbove(leader.servingEpoch(), TestCluster.FAILOVER);
                    }
                    load.awaitMore(50, TestCluster.FAILOVER);
                    cluster.start(killed);
                    cluster.awaitBack(killed, TestCluster.FORMING);
                }
                verify(cluster, load.stop());
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    private static void verify(TestCluster cluster, Tally tally) {
        ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
        Report.line("members changed under load: %s", tally);
        tally.verify(cluster.node(leader.replica()).client());
        tally.verifyEpochsDoNotOverlap();
    }

    @Test
    @DisplayName("M2 M4 r4 replaces r2, whose disk is lost; then the leader itself is removed")
    void aGroupContinuesWithOtherReplicas() {
        try (TestCluster cluster = TestCluster.start(ClusterPlan.three("members").patient())) {
            try (WriteLoad load = WriteLoad.startPatient(cluster, "members", 4, 50, BUSY)) {
                cluster.killAndWipe("r2");
                ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
                load.awaitMore(50, TestCluster.FAILOVER);
                long replacing = System.nanoTime();
                assertThat(MemberRequests.replace(cluster, "r2", "r4"))
                        .containsExactly("r1", "r3", "r4");
                cluster.forget("r2");
                load.awaitMore(50, TestCluster.FAILOVER);
                assertThat(load.tally().errorsSince(replacing)).isEmpty();

                // A majority now consists of the new replica and one of the other two.
                String killed = cluster.awaitLeader(TestCluster.FAILOVER).replica();
                cluster.kill(killed);
                load.awaitAcknowledgedAbove(leader.servingEpoch(), TestCluster.FAILOVER);
                cluster.start(killed);
                cluster.awaitBack(killed, TestCluster.FORMING);

                Node removed = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
                long removing = System.nanoTime();
                assertThat(MemberRequests.of(cluster).change("remove", removed.replica()))
                        .hasSize(2)
                        .doesNotContain(removed.replica());
                assertThat(removed.process().exitCode(TestCluster.FAILOVER)).isZero();
                assertThat(removed.process().output())
                        .anyMatch(line -> line.contains("was removed from the group registry"));
                cluster.forget(removed.replica());
                load.awaitMore(50, TestCluster.FAILOVER);
                assertThat(load.tally().errorsSince(removing)).isEmpty();

                verify(cluster, load.stop());
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }
}
