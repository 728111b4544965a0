package io.ringfence.multijvm.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.MemberRequests;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The history of concurrent clients stays linearizable during membership changes. */
@Tag("release")
class MembersHistoryIT {
    private static final int CLIENTS = 8;
    private static final int STUBBORN = 2;
    private static final int ANSWERS = 400;
    private static final Duration TIMEOUT = TestCluster.FAILOVER;

    /** The timeout of a client at a partitioned node. */
    private static final Duration CUT_OFF = Duration.ofSeconds(2);

    @Test
    @DisplayName(
            "M3 from three voters to five, to three others, to one: the history is linearizable")
    void theHistoryIsLinearizable() {
        ClusterPlan plan =
                ClusterPlan.three("members-history")
                        .withProfile("default")
                        .withLater("r4", "r5", "r6");
        try (TestCluster cluster = TestCluster.start(plan)) {
            List<Gateway> gateways = HttpGateway.several(cluster, CLIENTS, STUBBORN);
            try (HistoryLoad load = HistoryLoad.start(cluster, "m3", gateways)) {
                assertThat(MemberRequests.join(cluster, "r4", "r5")).hasSize(5);
                load.awaitMore(ANSWERS, TIMEOUT);
                remove(cluster, "r1", "r2");
                load.awaitMore(ANSWERS, TIMEOUT);
                assertThat(MemberRequests.replace(cluster, "r3", "r6"))
                        .containsExactly("r4", "r5", "r6");
                awaitEnd(cluster, "r3");
                load.awaitMore(ANSWERS, TIMEOUT);
                String leader = cluster.awaitLeader(TIMEOUT).replica();
                remove(cluster, leader, leader.equals("r4") ? "r5" : "r4");
                load.awaitMore(ANSWERS, TIMEOUT);
                assertThat(cluster.nodes()).hasSize(1);
                HistoryCheck.ofShort(load.stop(), "MembersHistoryIT");
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    private static void remove(TestCluster cluster, String... replicas) {
        assertThat(MemberRequests.of(cluster).change("remove", replicas)).doesNotContain(replicas);
        for (String replica : replicas) awaitEnd(cluster, replica);
    }

    private static void awaitEnd(TestCluster cluster, String removed) {
        assertThat(cluster.node(removed).process().exitCode(TIMEOUT)).isZero();
        cluster.forget(removed);
    }

    @Test
    @DisplayName(
            "M16 a leader is cut off while the voters change: no linearizable read and no lease"
                    + " read is stale")
    void theReadsOfAnOldLeaderAreNotStale() {
        ClusterPlan plan =
                ClusterPlan.three("members-cut-off")
                        .withProfile("default")
                        .withNetwork()
                        .withJvm("-Dringfence.read-lease=1s");
        try (TestCluster cluster = TestCluster.start(plan)) {
            List<Gateway> gateways = new ArrayList<>(HttpGateway.several(cluster, CLIENTS / 2, 0));
            gateways.addAll(HttpGateway.several(cluster, CLIENTS / 2, 0, "lease"));
            try (HistoryLoad load = HistoryLoad.start(cluster, "m16", gateways)) {
                ReplicaView before = cluster.awaitLeader(TIMEOUT);
                Node old = cluster.node(before.replica());
                old.client().put("fresh", "old").done();
                assertThat(old.client().get("fresh", "lease").done().text()).isEqualTo("old");
                cluster.network().isolate(old.replica(), Link.State.BLACK_HOLE);

                ReplicaView next = cluster.awaitLeaderAbove(before.servingEpoch(), TIMEOUT);
                cluster.node(next.replica()).client().put("fresh", "new").done();
                assertAnswersNoRead(old);
                assertThat(MemberRequests.of(cluster).change("remove", old.replica()))
                        .hasSize(2)
                        .doesNotContain(old.replica());
                load.awaitMore(ANSWERS, TIMEOUT);
                assertAnswersNoRead(old);

                cluster.network().heal();
                awaitEnd(cluster, old.replica());
                load.awaitMore(ANSWERS, TIMEOUT);
                HistoryCheck.ofShort(load.stop(), "MembersHistoryIT-M16");
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    /** Asserts that the node serves no read, not even with "not found". */
    private static void assertAnswersNoRead(Node cutOff) {
        for (String consistency : List.of("linearizable", "lease")) {
            Answer<Value> read = cutOff.client().within(CUT_OFF).get("fresh", consistency);
            assertThat(read.isDone() || read.isRejected(404))
                    .as("%s: %s", consistency, read)
                    .isFalse();
        }
    }
}
