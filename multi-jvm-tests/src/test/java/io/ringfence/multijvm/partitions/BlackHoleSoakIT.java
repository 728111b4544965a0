package io.ringfence.multijvm.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code mvn verify -Psoak}: repeatedly measures the outage when the leader's packets are lost. */
@Tag("soak")
@SharesCluster
class BlackHoleSoakIT {
    private static final int ROUNDS = Integer.getInteger("rounds", 20);
    private static final int CLIENTS_PER_NODE = 4;
    private static final int WRITES_PER_SECOND = 120;
    private static final int WRITES_BETWEEN = 100;
    private static final int ASKING = 5;

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.three("black-hole").withNetwork());

    /**
     * How long nothing was acknowledged.
     *
     * @param healthy for clients of the remaining nodes
     * @param all for clients of any node
     * @param cutOff for clients that stayed with the partitioned node
     */
    private record Gap(Duration healthy, Duration all, Duration cutOff) {}

    @Test
    @DisplayName("the leader is black-holed again and again: no minority's write is acknowledged")
    void nothingIsAcknowledgedByTheMinority(TestCluster cluster) {
        List<Gap> gaps = new ArrayList<>();
        for (int round = 1; round <= ROUNDS; round++) {
            Gap gap = blackHole(cluster, round);
            gaps.add(gap);
            Report.line(
                    "round %d of %d: nothing acknowledged at the others for %d ms, anywhere for"
                            + " %d ms, at the one that was cut off for %d ms",
                    round,
                    ROUNDS,
                    gap.healthy().toMillis(),
                    gap.all().toMillis(),
                    gap.cutOff().toMillis());
        }
        assertThat(gaps).hasSize(ROUNDS);
        print("at the two others", gaps.stream().map(Gap::healthy).sorted().toList());
        print("anywhere", gaps.stream().map(Gap::all).sorted().toList());
        print("at the one that was cut off", gaps.stream().map(Gap::cutOff).sorted().toList());
    }

    private static Gap blackHole(TestCluster cluster, int round) {
        ReplicaView old = cluster.awaitConverged(TestCluster.FORMING);
        String prefix = "hole-" + round;
        List<Gateway> gateways = HttpGateway.several(cluster, ASKING, ASKING);
        try (WriteLoad load =
                        WriteLoad.startPinned(
                                cluster, prefix, CLIENTS_PER_NODE, WRITES_PER_SECOND);
                HistoryLoad asking = HistoryLoad.start(cluster, prefix + "-history", gateways)) {
            load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
            cluster.network().isolate(old.replica(), Link.State.BLACK_HOLE);
            load.awaitAcknowledgedAbove(old.servingEpoch(), TestCluster.FAILOVER);
            load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
            cluster.network().heal();
            cluster.await(
                    "clients of " + old.replica() + " are served again",
                    TestCluster.FORMING,
                    () -> serves(load.tally(), old));
            asking.awaitMore(100, TestCluster.FAILOVER);
            HistoryCheck.ofShort(asking.stop(), "BlackHoleSoakIT-" + round);
            Tally tally = load.stop();
            tally.verify(cluster);
            return gap(cluster, tally, old);
        }
    }

    private static boolean serves(Tally tally, ReplicaView old) {
        return tally.at(List.of(old.replica())).acknowledgedAbove(old.servingEpoch()).isPresent();
    }

    private static Gap gap(TestCluster cluster, Tally tally, ReplicaView old) {
        List<String> others = cluster.others(old.replica()).stream().map(Node::replica).toList();
        return new Gap(
                tally.at(others).gapAfter(old.servingEpoch()),
                tally.gapAfter(old.servingEpoch()),
                tally.at(List.of(old.replica())).gapAfter(old.servingEpoch()));
    }

    private static void print(String where, List<Duration> sorted) {
        Report.line(
                "%d black holes, nothing acknowledged %s: median %d ms, p90 %d ms, longest %d ms",
                sorted.size(),
                where,
                percentile(sorted, 50).toMillis(),
                percentile(sorted, 90).toMillis(),
                percentile(sorted, 100).toMillis());
    }

    private static Duration percentile(List<Duration> sorted, int percent) {
        int rank = (int) Math.ceil(sorted.size() * percent / 100.0);
        return sorted.get(Math.max(rank, 1) - 1);
    }
}
