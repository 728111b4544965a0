package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Incarnations;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code mvn verify -Psoak}: a machine whose CPUs are saturated by other work. */
@Tag("soak")
@SharesCluster
class BusyMachineSoakIT {
    private static final Duration BUSY = Duration.ofSeconds(Long.getLong("busy.seconds", 30));
    private static final Duration PROGRESS = Duration.ofSeconds(30);
    private static final int HOGS_PER_PROCESSOR = 2;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.three("busy"));

    @Test
    @DisplayName("a busy machine loses no write and no node, in the fast profile")
    void nothingButTimeIsLost(TestCluster cluster) {
        ReplicaView before = cluster.awaitLeader(TestCluster.FAILOVER);
        Incarnations lives = Incarnations.of(cluster, cluster.nodes());
        List<Thread> hogs = new ArrayList<>();
        long end = System.nanoTime() + BUSY.toNanos();
        int count = HOGS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors();
        for (int i = 0; i < count; i++) hogs.add(new Thread(() -> spinUntil(end), "hog-" + i));
        try (WriteLoad load = WriteLoad.start(cluster, "busy", 4, 400)) {
            hogs.forEach(Thread::start);
            while (hogs.stream().anyMatch(Thread::isAlive)) {
                Await.holds(PROGRESS, () -> hogs.stream().noneMatch(Thread::isAlive));
                long left = Math.max(0, end - System.nanoTime());
                Report.line("%d s to go: %s", left / 1_000_000_000, load.tally());
            }
            Tally tally = load.stop();
            Report.line("%d hogs for %s: %s", count, BUSY, tally);
            Report.line("longest silence %d ms", tally.longestGap().toMillis());
            ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
            Report.line("%d elections", after.servingEpoch() - before.servingEpoch());
            tally.verify(cluster.node(after.replica()).client());
            tally.verifyEpochsDoNotOverlap();
        }
        assertThat(Incarnations.of(cluster, cluster.nodes()).ofNodes()).isEqualTo(lives.ofNodes());
    }

    private static void spinUntil(long endNanos) {
        while (System.nanoTime() - endNanos < 0) Thread.onSpinWait();
    }
}
