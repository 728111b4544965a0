package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Registry;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Read-only replicas. */
@Tag("release")
class ReadersIT {
    private static final String[] READERS = {"reader1", "reader2", "reader3"};

    @Test
    @DisplayName(
            "M17 three readers are partitioned with one of three voters: they down no node, and"
                    + " host no leader")
    void readersDecideNothing() {
        ClusterPlan plan =
                ClusterPlan.three("readers")
                        .withProfile("default")
                        .withLater(READERS)
                        .withNetwork();
        try (TestCluster cluster = TestCluster.start(plan)) {
            for (String reader : READERS) {
                cluster.add(reader);
                cluster.start(reader);
            }
            assertThat(MemberRequests.of(cluster).change("add", READERS))
                    .containsExactly("r1", "r2", "r3");
            ReplicaView old = cluster.awaitConverged(TestCluster.FORMING);
            cluster.node(old.replica()).client().put("k", "before").done();
            cluster.awaitConverged(TestCluster.FORMING);

            List<String> others =
                    plan.replicas().stream().filter(r -> !r.equals(old.replica())).toList();
            for (String other : others) {
                cluster.network().between(old.replica(), other, Link.State.BLACK_HOLE);
                for (String reader : READERS) {
                    cluster.network().between(reader, other, Link.State.BLACK_HOLE);
                }
            }
            ReplicaView next = cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
            assertThat(others).contains(next.replica());
            cluster.node(next.replica()).client().put("k", "after").done();
            for (String reader : READERS) {
                Answer<Registry.Value> read = cluster.node(reader).client().get("k", "local");
                assertThat(read.done().text()).isEqualTo("before");
            }

            cluster.network().heal();
            cluster.awaitConverged(TestCluster.FORMING);
            for (String reader : READERS) {
                assertThat(cluster.node(reader).client().get("k", "local").done().text())
                        .isEqualTo("after");
                assertThat(cluster.node(reader).process().output())
                        .noneMatch(line -> line.contains("is downing"))
                        .noneMatch(line -> line.contains("LeaderActor"));
            }
        }
    }
}
