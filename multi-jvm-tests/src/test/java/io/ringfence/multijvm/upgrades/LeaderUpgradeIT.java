package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Leadership;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A rolling upgrade from the last release whose leader is an Akka Cluster Singleton on the oldest
 * node, to leaders that the nodes start after staggered election timeouts.
 */
@Tag("release")
class LeaderUpgradeIT {
    private static final String SINGLETON_LEADERS = "9939eb2c";

    /** The exit code of a JVM after SIGTERM. */
    private static final int TERMINATED = 143;

    /** The clients' request timeout. */
    private static final Duration CLIENT = Duration.ofSeconds(10);

    /** The operator's timeout for a leader change. */
    private static final Duration OPERATOR = Duration.ofSeconds(30);

    /** An old leader whose singleton no node takes over stops 5.4 s after the request. */
    private static final Duration OUTAGE_TARGET = Duration.ofSeconds(5);

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of(SINGLETON_LEADERS);
    }

    @Test
    @DisplayName("G10 a rolling upgrade under writes, its second node killed: nothing is lost")
    void aRollingUpgradeLosesNothing() throws IOException {
        upgrade(1);
    }

    @ParameterizedTest(name = "the leader''s node is number {0}")
    @ValueSource(ints = {2, 3})
    @DisplayName("G10 nothing is lost either when the leader's node is not upgraded first")
    void aRollingUpgradeLosesNothingInAnyOrder(int leadersTurn) throws IOException {
        upgrade(leadersTurn);
    }

    private static void upgrade(int leadersTurn) throws IOException {
        ReleasedBuild released = released();
        try (TestCluster cluster = TestCluster.prepare(plan("leader-upgrade"))) {
            for (Node node : cluster.nodes()) released.start(cluster, node);
            ReplicaView first = cluster.awaitConverged(TestCluster.FORMING);
            List<Node> order = new ArrayList<>(cluster.others(first.replica()));
            order.add(leadersTurn - 1, cluster.node(first.replica()));
            try (WriteLoad load = WriteLoad.startMoving(cluster, "upgrade", 4, 100, CLIENT)) {
                load.awaitMore(100, TestCluster.FAILOVER);
                for (Node node : order) {
                    String leader = cluster.awaitLeader(TestCluster.FAILOVER).replica();
                    boolean killed = node.equals(order.get(1));
                    long begin = System.nanoTime();
                    if (killed) cluster.kill(node.replica());
                    else assertThat(cluster.stop(node.replica())).isIn(0, TERMINATED);
                    load.awaitMore(100, TestCluster.FAILOVER);
                    Report.line(
                            "%s %s while %s led, longest gap %d ms",
                            node.replica(),
                            killed ? "killed" : "stopped",
                            leader,
                            load.tally().longestGapSince(begin).toMillis());
                    cluster.start(node.replica());
                    cluster.awaitBack(node.replica(), TestCluster.FORMING);
                    load.awaitMore(100, TestCluster.FAILOVER);
                }
                Report.time("longest gap", verified(cluster, load).longestGap(), OUTAGE_TARGET);
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    @Test
    @DisplayName("an old node that is the oldest stands by while a new node leads")
    void theOldSingletonStandsBy() throws IOException {
        ReleasedBuild released = released();
        try (TestCluster cluster = TestCluster.prepare(plan("old-singleton"))) {
            cluster.start("r1");
            cluster.start("r2");
            released.start(cluster, cluster.node("r3"));
            cluster.awaitConverged(TestCluster.FORMING);
            try (WriteLoad load = WriteLoad.startMoving(cluster, "stands-by", 4, 100, CLIENT)) {
                // The old node is older than the others then, while one of them leads.
                for (String replica : List.of("r1", "r2")) {
                    lead(cluster, replica.equals("r1") ? "r2" : "r1");
                    assertThat(cluster.stop(replica)).isIn(0, TERMINATED);
                    load.awaitMore(50, TestCluster.FAILOVER);
                    cluster.start(replica);
                    cluster.awaitBack(replica, TestCluster.FORMING);
                }
                Node old = cluster.node("r3");
                cluster.await(
                        "r3 hosts a leader",
                        TestCluster.FORMING,
                        () -> old.view().filter(ReplicaView::isPlaced).isPresent());
                ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
                assertThat(leader.replica()).isNotEqualTo("r3");
                long begin = System.nanoTime();
                load.awaitMore(400, TestCluster.FAILOVER);
                assertThat(cluster.awaitLeader(TestCluster.FAILOVER).servingEpoch())
                        .isEqualTo(leader.servingEpoch());
                assertThat(old.view()).map(ReplicaView::leader).contains(leader.leader());
                Report.time("longest gap", load.tally().longestGapSince(begin), OUTAGE_TARGET);
                verified(cluster, load);
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    @Test
    @DisplayName(
            "in a mixed cluster a leadership transfer is rejected, or works as in the old release")
    void transfersFollowTheLeadersVersion() throws IOException {
        ReleasedBuild released = released();
        try (TestCluster cluster = TestCluster.prepare(plan("two-versions"))) {
            for (Node node : cluster.nodes()) released.start(cluster, node);
            // On a slow machine the old first seed may have rejoined, so any node may lead.
            String first = cluster.awaitConverged(TestCluster.FORMING).replica();
            String follower = cluster.others(first).get(0).replica();
            String updated = cluster.others(first).get(1).replica();
            assertThat(cluster.stop(updated)).isIn(0, TERMINATED);
            cluster.start(updated);
            cluster.awaitConverged(TestCluster.FORMING);
            try (WriteLoad load = WriteLoad.startMoving(cluster, "operators", 4, 50, CLIENT)) {
                String update = "runs an earlier release that does not support leadership transfer";
                for (String asked : List.of(first, updated)) {
                    assertThat(refused(cluster, asked, "transfer", updated))
                            .contains(first + " " + update);
                }
                assertThat(refused(cluster, updated, "transfer", follower))
                        .contains(follower + " " + update);
                ReplicaView leader = ReleasedBuild.leadAfterStepDowns(cluster, updated);
                assertThat(refused(cluster, first, "step-down", "")).contains(first + " " + update);
                // The old node asks the others to leave, and they do not.
                Answer<Leadership> wanted = transfer(cluster, first, first);
                assertThat(wanted).isInstanceOf(Answer.Unknown.class);
                load.awaitMore(50, TestCluster.FAILOVER);
                assertThat(cluster.awaitLeader(TestCluster.FAILOVER).servingEpoch())
                        .isEqualTo(leader.servingEpoch());
                verified(cluster, load);
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(e);
            }
        }
    }

    private static String refused(TestCluster cluster, String asked, String action, String to) {
        NodeClient client = cluster.node(asked).client().within(OPERATOR);
        return client.lead(action, to.isEmpty() ? "" : to(to)).rejected().detail();
    }

    private static Answer<Leadership> transfer(TestCluster cluster, String asked, String to) {
        return cluster.node(asked).client().within(Duration.ofSeconds(5)).lead("transfer", to(to));
    }

    private static String to(String replica) {
        return "{\"to\":\"" + replica + "\"}";
    }

    private static void lead(TestCluster cluster, String replica) {
        cluster.await(
                replica + " leads",
                TestCluster.FORMING,
                () -> transfer(cluster, replica, replica).isDone());
    }

    private static Tally verified(TestCluster cluster, WriteLoad load) {
        Tally tally = load.stop();
        ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
        Report.line("longest gap %d ms: %s", tally.longestGap().toMillis(), tally);
        tally.verify(cluster.node(after.replica()).client());
        tally.verifyEpochsDoNotOverlap();
        return tally;
    }

    /** No test here waits for a failure timeout, so a busy machine need not cause elections. */
    private static ClusterPlan plan(String name) {
        return ClusterPlan.three(name).withProfile("default");
    }
}
