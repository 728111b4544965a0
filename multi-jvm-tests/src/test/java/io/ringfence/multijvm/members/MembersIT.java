package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator changes the membership while clients write. */
@SharesCluster(last = true)
class MembersIT {

    /** How long a busy machine may delay a response, through no fault of the node. */
    private static final Duration BUSY = Duration.ofSeconds(30);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @Tag("release")
    @DisplayName("M1 a group of one grows to three without an error; then any one of them may die")
    void aGroupOfOneGrowsUnderLoad() {
        ClusterPlan plan = ClusterPlan.one("members-grow").withLater("r2", "r3").patient();
        ClusterExtension.run(
                plan,
                cluster -> {
                    try (WriteLoad load = WriteLoad.startPatient(cluster, "grow", 4, 50, BUSY)) {
                        assertThat(MemberRequests.join(cluster, "r2", "r3"))
                                .containsExactly("r1", "r2", "r3");
                        load.awaitMore(50, TestCluster.FAILOVER);
                        assertThat(load.tally().errors()).isEmpty();

                        for (String killed : List.of("r1", "r2", "r3")) {
                            ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
                            cluster.kill(killed);
                            if (killed.equals(leader.replica())) {
                                load.awaitAcknowledgedAbove(
                                        leader.servingEpoch(), TestCluster.FAILOVER);
                            }
                            load.awaitMore(50, TestCluster.FAILOVER);
                            cluster.start(killed);
                            cluster.awaitBack(killed, TestCluster.FORMING);
                        }
                        load.stop().verify(cluster);
                    }
                });
    }

    @Test
    @DisplayName("M2 M4 r4 replaces r2, whose disk is lost; then the leader itself is removed")
    void aGroupContinuesWithOtherReplicas(TestCluster cluster) {
        cluster.awaitLeaderAt("r1");
        try (WriteLoad load = WriteLoad.startPatient(cluster, "members", 4, 50, BUSY)) {
            cluster.killAndWipe("r2");
            load.awaitMore(50, TestCluster.FAILOVER);
            long replacing = System.nanoTime();
            assertThat(MemberRequests.replace(cluster, "r2", "r4"))
                    .containsExactly("r1", "r3", "r4");
            cluster.forget("r2");
            load.awaitMore(50, TestCluster.FAILOVER);

            // Afterwards the election and each write need the new replica.
            Node removed = cluster.node("r1");
            assertThat(cluster.awaitLeader(TestCluster.FAILOVER).replica()).isEqualTo("r1");
            // Like any stopping node, it may close a connection without applying its write.
            removed.expectStop();
            assertThat(MemberRequests.of(cluster).change("remove", "r1"))
                    .containsExactly("r3", "r4");
            assertThat(removed.process().exitCode(TestCluster.FAILOVER)).isZero();
            assertThat(removed.linesWith("was removed from the group registry")).isPositive();
            cluster.forget("r1");
            load.awaitMore(50, TestCluster.FAILOVER);
            assertThat(load.tally().errorsSince(replacing)).isEmpty();
            load.stop().verify(cluster);
        }
    }
}
