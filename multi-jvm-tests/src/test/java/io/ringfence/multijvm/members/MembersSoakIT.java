package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code mvn verify -Psoak}: measures many membership changes. */
@Tag("soak")
class MembersSoakIT {
    private static final int ROUNDS = Integer.getInteger("rounds", 10);
    private static final int VALUES = 1_000;
    private static final String LARGE = "x".repeat(100_000);
    private static final int WARM = 2_000;
    private static final Duration CLIENT = Duration.ofSeconds(30);

    @Test
    @DisplayName("a fourth replica is added, promoted and removed, ten times, and loses no write")
    void aReplicaIsAddedAndRemovedRepeatedly() {
        try (TestCluster cluster = TestCluster.start(ClusterPlan.three("soak-members"));
                WriteLoad load = WriteLoad.startPatient(cluster, "members", 8, 100, CLIENT);
                // The other clients all wait for their first write through a JVM that is starting.
                WriteLoad staying = WriteLoad.startPinned(cluster, "stay", 1, 100, CLIENT)) {
            for (int round = 1; round <= ROUNDS; round++) {
                cluster.add("r4");
                cluster.start("r4");
                Node fourth = cluster.node("r4");
                cluster.await("r4 runs", TestCluster.FORMING, () -> fourth.view().isPresent());
                long begun = System.nanoTime();
                MemberRequests members = MemberRequests.of(cluster);
                assertThat(members.change("add", "r4")).hasSize(3);
                assertThat(members.change("promote", "r4")).hasSize(4);
                long votes = System.nanoTime();
                load.awaitMore(50, TestCluster.FAILOVER);
                assertThat(members.change("remove", "r4")).hasSize(3);
                assertThat(fourth.process().exitCode(TestCluster.FAILOVER)).isZero();
                cluster.forget("r4");
                Report.line(
                        "round %d: added, and votes after %d ms",
                        round, (votes - begun) / 1_000_000);
            }
            Tally tally = load.stop();
            Tally stayed = staying.stop();
            ReplicaView last = cluster.awaitConverged(TestCluster.FORMING);
            Report.line(
                    "%d rounds, longest gap %d ms, and %d ms with the new node: %s",
                    ROUNDS, stayed.longestGap().toMillis(), tally.longestGap().toMillis(), tally);
            NodeClient client = cluster.node(last.replica()).client();
            tally.verify(client);
            stayed.verify(client);
            assertThat(stayed.errors()).isEmpty();
            tally.verifyEpochsDoNotOverlap();
            assertThat(tally.errors()).allSatisfy(error -> verifyDropped(error, client));
        }
    }

    /**
     * A client that was delayed may reach the removed node just as its server closes. The manual
     * allows that error alone, and guarantees that such a write was not applied.
     */
    private static void verifyDropped(Attempt error, NodeClient client) {
        assertThat(error.node()).isEqualTo("r4");
        assertThat(error.answer())
                .isInstanceOfSatisfying(
                        Answer.Unknown.class,
                        unknown ->
                                assertThat(unknown.reason())
                                        .startsWith("the connection was closed"));
        assertThat(client.get(error.key()).isRejected(404))
                .as("%s is absent", error.key())
                .isTrue();
    }

    @Test
    @DisplayName("a replica with a state of 100 MB is replaced while clients write")
    void aLargeReplicaIsReplaced() {
        ClusterPlan plan = ClusterPlan.three("soak-replace").withJvm("-Xmx512m");
        try (TestCluster cluster = TestCluster.start(plan)) {
            NodeClient client =
                    cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica()).client();
            for (int i = 0; i < VALUES; i++) client.put("large/" + i, LARGE).done();
            // Otherwise the time depends on how much is still in the log, whose copy is not paced.
            cluster.snapshot();
            ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
            String lost = leader.replica().equals("r2") ? "r3" : "r2";
            try (WriteLoad load = WriteLoad.startPatient(cluster, "replace", 8, 200, CLIENT)) {
                load.awaitMore(WARM, TestCluster.FORMING);
                long calm = System.nanoTime();
                load.awaitMore(WARM, TestCluster.FORMING);
                long calmEnded = System.nanoTime();
                cluster.killAndWipe(lost);
                cluster.add("r4");
                cluster.start("r4");
                Node fourth = cluster.node("r4");
                cluster.await("r4 runs", TestCluster.FORMING, () -> fourth.view().isPresent());
                long begun = System.nanoTime();
                assertThat(MemberRequests.of(cluster).replace(lost, "r4")).contains("r4");
                long ended = System.nanoTime();
                Tally tally = load.stop();
                Report.line(
                        "replaced in %.1f s; writes before: %s; meanwhile: %s",
                        (ended - begun) / 1e9,
                        latencies(tally, calm, calmEnded),
                        latencies(tally, begun, ended));
                assertThat(tally.acknowledged()).isNotEmpty();
                cluster.forget(lost);
                tally.verify(cluster);
            }
        }
    }

    private static String latencies(Tally tally, long fromNanos, long toNanos) {
        List<Long> millis = tally.millisBetween(fromNanos, toNanos);
        return "%d, p50 %d ms, p99 %d ms, slowest %d ms"
                .formatted(
                        millis.size(),
                        millis.get(millis.size() / 2),
                        millis.get(millis.size() * 99 / 100),
                        millis.get(millis.size() - 1));
    }
}
