package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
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
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The guarantees of the default profile. */
@Isolated("other JVMs would lengthen the pause")
@SharesCluster
@Tag("release")
class DefaultProfileIT {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Longer than the downing margin. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(30);

    /** The default of the Java client and of the commands. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.DEFAULT);

    @Test
    @DisplayName("clients and commands with their default timeout outlast a hung leader")
    void theDefaultTimeoutOutlastsAHungLeader(TestCluster cluster) {
        String leader = cluster.awaitConverged(TestCluster.FORMING).replica();
        try (HungLeaderClients clients =
                new HungLeaderClients(cluster.node(leader), cluster.others(leader), TIMEOUT)) {
            cluster.pause(leader);
            clients.call().join();
            cluster.resume(leader);
        }
    }

    @Test
    @DisplayName("a leader whose process is paused for 2 s keeps its leadership")
    void aPauseOfTwoSecondsChangesNoLeader(TestCluster cluster) {
        ReplicaView before = cluster.awaitLeader(TestCluster.FAILOVER);
        try (WriteLoad load = WriteLoad.startMoving(cluster, "pause", 2, 50, PAUSE.plus(PAUSE))) {
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.pause(before.replica());
            long end = System.nanoTime() + PAUSE.toNanos();
            while (System.nanoTime() < end) LockSupport.parkNanos(end - System.nanoTime());
            cluster.resume(before.replica());
            load.awaitMore(100, TestCluster.FAILOVER);
            Tally tally = load.stop();
            ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
            Report.line(
                    "leader paused for %d ms, profile default: longest gap %d ms, %s",
                    PAUSE.toMillis(), tally.longestGap().toMillis(), tally);
            assertThat(after.servingEpoch()).isEqualTo(before.servingEpoch());
            tally.verify(cluster.node(after.replica()).client());
        }
    }

    @Test
    @DisplayName("L13 the leader is paused for 30 s: no stale append, and no stale read")
    void aLongPauseLeavesNothingStale(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        List<Gateway> gateways = HttpGateway.several(cluster, 8, 2);
        try (HistoryLoad load = HistoryLoad.start(cluster, "l13", gateways);
                WriteLoad writes = WriteLoad.start(cluster, "l13-writes", 2, 20)) {
            cluster.pause(old.replica());
            long end = System.nanoTime() + LONG_PAUSE.toNanos();
            cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
            Answer<Long> snapshot = cluster.responsive().get(0).client().snapshot();
            long at = snapshot.done();
            cluster.await(
                    "the pause is over",
                    LONG_PAUSE.multipliedBy(2),
                    () -> System.nanoTime() - end >= 0);
            cluster.resume(old.replica());
            load.awaitMore(400, TestCluster.FAILOVER);
            HistoryCheck.of(load.stop(), "DefaultProfileIT");
            writes.stop().verify(cluster);
            assertThat(cluster.views()).allMatch(view -> view.snapshotIndex() >= at);
        }
    }
}
