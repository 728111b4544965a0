package io.ringfence.multijvm.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Incarnations;
import io.ringfence.multijvm.harness.Link.State;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Network faults that still leave the leader with a quorum. */
@SharesCluster
class PartialPartitionIT {
    /** Longer than a node may be unresponsive in the default profile. */
    private static final Duration HOLE = Duration.ofMillis(3_500);

    private static final Duration WHOLE = Duration.ofMillis(500);
    private static final Duration SICK = Duration.ofSeconds(10);

    /** Longer than a node stays in a cluster in which it reaches no quorum. */
    private static final Duration ISLAND = Duration.ofSeconds(16);

    /** The request timeout. As long as the leader's timeouts, so a busy machine causes no error. */
    private static final Duration OUTCOME = Duration.ofSeconds(10);

    /** A short margin, so that a wrong downing shows. A busy machine causes no election. */
    private static final ClusterPlan PLAN =
            ClusterPlan.three("partial")
                    .withProfile("default")
                    .withJvm(
                            "-Dringfence.downing.replica-margin=3s",
                            "-Dringfence.leader.silence=10s",
                            "-Dringfence.leader.check-quorum=10s")
                    .withNetwork();

    @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(PLAN);

    @Test
    @DisplayName(
            "a leader and a follower are partitioned, the third node reaches both: the leader"
                    + " stays")
    void oneLinkIsLost(TestCluster cluster) {
        Incarnations before = Incarnations.of(cluster, cluster.nodes());
        Node leader = leader(cluster);
        Node follower = cluster.others(leader.replica()).get(0);
        String lost = follower.replica();
        theOthersGoOn(
                cluster,
                follower,
                "one link is a black hole",
                load -> {
                    cluster.network().between(leader.replica(), lost, State.BLACK_HOLE);
                    cluster.await(
                            "the leader misses " + lost,
                            TestCluster.FAILOVER,
                            () -> isMissed(leader, lost));
                    awaitTime(cluster, ISLAND);
                });
        assertThat(Incarnations.of(cluster, cluster.nodes())).isEqualTo(before);
    }

    private static boolean isMissed(Node at, String replica) {
        return at.client().cluster().done().stream()
                .anyMatch(v -> v.replica().equals(replica) && !v.reachable());
    }

    @Test
    @Tag("release")
    @DisplayName("a link between the leader and a follower flaps: the leader stays")
    void oneLinkFlaps(TestCluster cluster) {
        Node leader = leader(cluster);
        Node follower = cluster.others(leader.replica()).get(0);
        theOthersGoOn(
                cluster,
                follower,
                "one link flaps",
                load -> {
                    State flapping = new State.Flapping(WHOLE, HOLE);
                    cluster.network().between(leader.replica(), follower.replica(), flapping);
                    awaitTime(cluster, WHOLE.plus(HOLE).multipliedBy(4));
                });
    }

    @Test
    @DisplayName("all links of a follower flap: one sick node never downs the others")
    void allLinksOfOneFlap(TestCluster cluster) {
        Node sick = cluster.others(leader(cluster).replica()).get(0);
        theOthersGoOn(
                cluster,
                sick,
                "all links of " + sick.replica() + " flap",
                load -> {
                    cluster.network().isolate(sick.replica(), new State.Flapping(WHOLE, HOLE));
                    awaitTime(cluster, SICK);
                });
    }

    @Test
    @DisplayName("a follower's connections are reset at random: one sick node never downs others")
    void allConnectionsOfOneBreak(TestCluster cluster) {
        Node sick = cluster.others(leader(cluster).replica()).get(0);
        long seed = System.nanoTime();
        theOthersGoOn(
                cluster,
                sick,
                "connections of " + sick.replica() + " are reset, seed " + seed,
                load -> {
                    State state = new State.Resetting(Duration.ofMillis(300), seed);
                    cluster.network().isolate(sick.replica(), state);
                    load.awaitMore(100, TestCluster.FAILOVER);
                });
    }

    @Test
    @DisplayName("the process of a follower stutters: one sick node never downs the others")
    void oneStutters(TestCluster cluster) {
        Node sick = cluster.others(leader(cluster).replica()).get(0);
        Stutter beat = new Stutter(HOLE, WHOLE);
        theOthersGoOn(
                cluster, sick, sick.replica() + " stutters", load -> beat.inflict(sick, SICK));
    }

    @Test
    @DisplayName("all links are delayed by 100 ms: the leader stays")
    void allLinksAreSlow(TestCluster cluster) {
        Incarnations before = Incarnations.of(cluster, cluster.nodes());
        Duration delay = Duration.ofMillis(100);
        try (WriteLoad load = WriteLoad.startPinned(cluster, "slow", 2, 60)) {
            load.awaitMore(30, TestCluster.FAILOVER);
            cluster.network().everywhere(new State.Delayed(delay, delay.dividedBy(10)));
            long slow = System.nanoTime();
            load.awaitMore(40, TestCluster.FAILOVER);
            List<Long> took = load.tally().millisBetween(slow, System.nanoTime());
            cluster.network().heal();
            load.awaitMore(30, TestCluster.FAILOVER);
            Tally tally = load.stop();
            Report.line("all links are slow: %s", tally);
            Report.line("a write takes %d ms then (median)", took.get(took.size() / 2));
            // The round trip from the leader to its replicas.
            assertThat(took.get(0)).isGreaterThanOrEqualTo(2 * delay.toMillis());
            tally.verify(cluster);
        }
        assertThat(Incarnations.of(cluster, cluster.nodes())).isEqualTo(before);
    }

    /**
     * Asserts that all nodes but the sick one keep running under the same leader during the fault.
     */
    private static void theOthersGoOn(
            TestCluster cluster, Node sick, String what, Consumer<WriteLoad> fault) {
        List<Node> healthy = cluster.others(sick.replica());
        List<String> names = healthy.stream().map(Node::replica).toList();
        Incarnations before = Incarnations.of(cluster, healthy);
        String prefix = what.replace(' ', '-');
        try (WriteLoad load = WriteLoad.startPinned(cluster, prefix, 1, 30, OUTCOME)) {
            load.awaitMore(30, TestCluster.FAILOVER);
            fault.accept(load);
            load.awaitMore(25, TestCluster.FAILOVER);
            cluster.network().heal();
            long healed = System.nanoTime();
            load.awaitMore(25, TestCluster.FAILOVER);
            Tally tally = load.stop();
            tally.verify(cluster);
            Duration gap = tally.at(names).longestGap();
            Report.line("%s: %s; longest gap at %s %d ms", what, tally, names, gap.toMillis());
            Report.line("all are level %d ms later", (System.nanoTime() - healed) / 1_000_000);
            assertThat(tally.at(names).errors()).as("errors at %s", names).isEmpty();
        }
        assertThat(Incarnations.of(cluster, healthy)).isEqualTo(before);
    }

    private static void awaitTime(TestCluster cluster, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        cluster.await(
                time.toMillis() + " ms are over",
                time.multipliedBy(2),
                () -> System.nanoTime() - end >= 0);
    }

    private static Node leader(TestCluster cluster) {
        return cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
    }
}
