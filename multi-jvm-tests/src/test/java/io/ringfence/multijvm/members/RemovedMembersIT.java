package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Inspection;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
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

/** Restarts of replicas that were removed from their group. */
@SharesCluster
class RemovedMembersIT {
    /** The clients' request timeout. */
    private static final Duration CLIENT = Duration.ofSeconds(10);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "M14 r2 was down when it was removed: it writes nothing, names the removing entry and"
                    + " exits; then it joins again")
    void aReplicaRemovedWhileDownExitsAndCanJoinAgain(TestCluster cluster) {
        Node away = cluster.node("r2");
        NodeClient client = cluster.node(cluster.awaitLeaderAt("r1").replica()).client();
        client.put("k", "before").done();
        cluster.awaitConverged(TestCluster.FORMING);
        cluster.kill("r2");
        assertThat(MemberRequests.of(cluster).change("remove", "r2")).containsExactly("r1", "r3");
        String removal = MemberRequests.of(cluster).changedAt();
        // Only the leader that removed a replica still sends it the log for a while.
        client.lead("step-down", "").done();
        List<String> before = Inspection.ofHealthy(away, cluster.directory()).lastButVotes();

        cluster.start("r2");
        assertThat(away.process().exitCode(TestCluster.FORMING)).isZero();
        assertThat(removals(away)).hasSize(1).first().asString().contains("entry " + removal);
        assertThat(Inspection.ofHealthy(away, cluster.directory()).lastButVotes())
                .isNotEmpty()
                .isEqualTo(before);

        cluster.startJoining("r2");
        MemberRequests members = MemberRequests.of(cluster);
        assertThat(members.change("add", "r2")).containsExactly("r1", "r3");
        assertThat(members.change("promote", "r2")).containsExactly("r1", "r2", "r3");
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(away.client().get("k", "local").done().text()).isEqualTo("before");
    }

    @Test
    @Tag("release")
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
