package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The history of concurrent clients is linearizable under every kind of fault. */
class HistoryIT {
    private static final int CLIENTS = 8;
    private static final int STUBBORN = 2;
    private static final int ANSWERS_AFTER = 400;
    private static final Duration PAUSE = Duration.ofSeconds(30);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.three("history").withProfile("default").withNetwork());

    @Test
    @DisplayName(
            "C5 F12 kills, pauses and partitions of the leader, including two leader actors at"
                    + " once: the history is linearizable")
    void theHistoryIsLinearizable(TestCluster cluster) {
        List<Gateway> gateways = HttpGateway.several(cluster, CLIENTS, STUBBORN);
        try (HistoryLoad load = HistoryLoad.start(cluster, "c5", gateways);
                WriteLoad writes = WriteLoad.start(cluster, "c5-writes", 2, 20)) {
            LeaderFaults faults = new LeaderFaults(cluster, load);
            faults.kill();
            faults.pause();
            faults.cutOff();
            HistoryCheck.of(load.stop(), "HistoryIT");
            verify(cluster, writes.stop());
        }
    }

    private static void verify(TestCluster cluster, Tally tally) {
        ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
        tally.verify(cluster.node(leader.replica()).client());
        tally.verifyEpochsDoNotOverlap();
    }

    @Test
    @Tag("release")
    @DisplayName("L13 the leader is paused for 30 s: no stale append, and no stale read")
    void aLongPauseLeavesNothingStale(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        List<Gateway> gateways = HttpGateway.several(cluster, CLIENTS, STUBBORN);
        try (HistoryLoad load = HistoryLoad.start(cluster, "l13", gateways);
                WriteLoad writes = WriteLoad.start(cluster, "l13-writes", 2, 20)) {
            cluster.pause(old.replica());
            long end = System.nanoTime() + PAUSE.toNanos();
            cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
            Answer<Long> snapshot = cluster.responsive().get(0).client().snapshot();
            long at = snapshot.done();
            cluster.await(
                    "the pause is over", PAUSE.multipliedBy(2), () -> System.nanoTime() - end >= 0);
            cluster.resume(old.replica());
            load.awaitMore(ANSWERS_AFTER, TestCluster.FAILOVER);
            HistoryCheck.of(load.stop(), "HistoryIT-L13");
            verify(cluster, writes.stop());
            assertThat(cluster.views()).allMatch(view -> view.snapshotIndex() >= at);
        }
    }
}
