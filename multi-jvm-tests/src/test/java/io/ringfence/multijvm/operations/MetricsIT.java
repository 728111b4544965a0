package io.ringfence.multijvm.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the nodes' metrics with what happened to them. */
@Tag("release")
class MetricsIT {
    private static final Duration OPERATOR = Duration.ofSeconds(60);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.three("metrics").patient());

    @Test
    @DisplayName("a leader is killed, and another steps down: their successors' metrics show both")
    void metricsMatchWhatHappened(TestCluster cluster) {
        ReplicaView before = cluster.awaitConverged(TestCluster.FORMING);
        String first = before.replica();
        assertThat(cluster.node(first).client().put("measured/1", "x").isDone()).isTrue();
        Metrics led = metrics(cluster, first);
        assertThat(led.value("ringfence_role", "role=\"leader\"")).isEqualTo(1);
        assertThat(led.value("ringfence_commit_latency_seconds_count")).isPositive();
        assertThat(led.value("ringfence_persist_latency_seconds_count")).isPositive();
        for (Node node : cluster.nodes()) {
            assertThat(led.value("ringfence_lag_entries", "peer=\"" + node.replica() + "\""))
                    .isZero();
        }

        cluster.kill(first);
        ReplicaView next = cluster.awaitLeaderAbove(before.servingEpoch(), TestCluster.FAILOVER);
        Metrics leads = metrics(cluster, next.replica());
        double failovers = leads.value("ringfence_failovers_total");
        assertThat(failovers).isPositive();
        assertThat(leads.value("ringfence_failover_phase_seconds", "phase=\"serving\""))
                .isPositive();
        assertThat(leads.value("ringfence_epoch")).isEqualTo((double) next.servingEpoch());

        cluster.start(first);
        cluster.awaitConverged(TestCluster.FORMING);
        cluster.node(next.replica()).client().within(OPERATOR).lead("step-down", "").done();
        cluster.awaitLeaderAbove(next.servingEpoch(), TestCluster.FAILOVER);
        cluster.awaitConverged(TestCluster.FORMING);
        Metrics follows = metrics(cluster, next.replica());
        assertThat(follows.value("ringfence_failovers_total")).isEqualTo(failovers);
        assertThat(follows.value("ringfence_role", "role=\"follower\"")).isEqualTo(1);
        assertThat(follows.value("ringfence_commit_index"))
                .isGreaterThan(leads.value("ringfence_commit_index"));
        assertThat(follows.text()).doesNotContain("ringfence_lag_entries{");
    }

    private static Metrics metrics(TestCluster cluster, String replica) {
        return new Metrics(cluster.node(replica).client().metrics().done());
    }
}
