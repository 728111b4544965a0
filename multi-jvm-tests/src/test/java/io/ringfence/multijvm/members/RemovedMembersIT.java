package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts of replicas that were removed from their group. */
@Tag("release")
class RemovedMembersIT {
    /** The clients' request timeout. */
    private static final Duration CLIENT = Duration.ofSeconds(10);

    @Test
    @DisplayName(
            "M15 r4, r5 and r6 replaced r1, r2 and r3: these return empty, with their old voters,"
                    + " and bootstrap no group")
    void replacedReplicasBootstrapNoGroup() {
        ClusterPlan plan =
                ClusterPlan.three("members-replaced")
                        .withProfile("default")
                        .withLater("r4", "r5", "r6");
        List<String> old = plan.replicas();
        ClusterExtension.run(
                plan,
                cluster -> {
                    try (WriteLoad load =
                            WriteLoad.startMoving(cluster, "replaced", 4, 50, CLIENT)) {
                        String group = cluster.awaitLeader(TestCluster.FAILOVER).groupId();
                        for (int i = 0; i < old.size(); i++) {
                            MemberRequests.replace(cluster, old.get(i), plan.later().get(i));
                            awaitRemoved(cluster.node(old.get(i)), 1);
                            cluster.killAndWipe(old.get(i));
                            cluster.forget(old.get(i));
                        }
                        load.awaitMore(50, TestCluster.FAILOVER);

                        old.forEach(cluster::add);
                        old.forEach(cluster::start);
                        for (String replica : old) awaitRemoved(cluster.node(replica), 2);
                        old.forEach(cluster::forget);
                        load.awaitMore(50, TestCluster.FAILOVER);
                        load.stop().verify(cluster);
                        assertThat(cluster.views())
                                .extracting(ReplicaView::groupId)
                                .containsOnly(group);
                    }
                });
    }

    /**
     * @param times how often it was removed by then
     */
    private static void awaitRemoved(Node node, int times) {
        assertThat(node.process().exitCode(TestCluster.FORMING)).isZero();
        assertThat(removals(node)).hasSize(times);
    }

    /** The node's log lines about its removal, across restarts. */
    private static List<String> removals(Node node) {
        return node.process().output().stream()
                .filter(line -> line.contains("was removed from the group registry"))
                .toList();
    }
}
