package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code mvn verify -Psoak}: a follower repeatedly catches up from far behind. */
@Tag("soak")
@SharesCluster
class ResyncSoakIT {
    private static final Duration AWAY = Duration.ofSeconds(20);
    private static final Duration WRITING = Duration.ofMinutes(30);
    private static final int KEYS = 200_000;

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("resync")
                            .withProfile("default")
                            .withConfig("short-log.conf"));

    @RepeatedTest(5)
    @DisplayName("N4 a follower that missed 20 s of writes by 8 clients catches up exactly")
    void aLaggingFollowerCatchesUp(TestCluster cluster, RepetitionInfo info) {
        Node away = follower(cluster);
        String prefix = "n4-" + info.getCurrentRepetition();
        try (WriteLoad load = WriteLoad.start(cluster, prefix, 8, 400)) {
            cluster.kill(away.replica());
            long killed = System.nanoTime();
            cluster.await(
                    AWAY.toSeconds() + " s are over",
                    AWAY.multipliedBy(2),
                    () -> System.nanoTime() - killed > AWAY.toNanos());
            cluster.start(away.replica());
            load.awaitMore(500, WRITING);
            Tally tally = load.stop();
            cluster.awaitConverged(TestCluster.FORMING);
            Report.line("N4, round %d: %s", info.getCurrentRepetition(), tally);
            cluster.awaitLeaderAt(away.replica());
            tally.verify(away.client());
        }
    }

    @Test
    @DisplayName(
            "N2 200,000 keys written while a wiped follower is resynchronised: it has them all")
    void allKeysAreThere(TestCluster cluster) {
        Node wiped = follower(cluster);
        try (WriteLoad load = WriteLoad.start(cluster, "n2", 48, 1_000_000)) {
            load.awaitMore(KEYS / 4, WRITING);
            cluster.killAndWipe(wiped.replica());
            cluster.start(wiped.replica());
            load.awaitMore(KEYS / 4, WRITING);
            cluster.killAndWipe(wiped.replica());
            cluster.start(wiped.replica());
            load.awaitMore(KEYS / 2, WRITING);
            Tally tally = load.stop();
            cluster.awaitConverged(TestCluster.FORMING);
            Report.line("N2: %s", tally);
            assertThat(tally.acknowledged()).hasSizeGreaterThanOrEqualTo(KEYS);
            cluster.awaitLeaderAt(wiped.replica());
            tally.verify(wiped.client());
        }
    }

    private static Node follower(TestCluster cluster) {
        String leader = cluster.awaitLeader(TestCluster.FAILOVER).replica();
        return cluster.nodes().stream()
                .filter(node -> !node.replica().equals(leader))
                .findFirst()
                .orElseThrow();
    }
}
