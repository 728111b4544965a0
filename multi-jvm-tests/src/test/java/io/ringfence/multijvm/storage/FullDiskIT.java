package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.SmallDisk;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The leader's node has a small disk that really fills up. The fault is not simulated. */
@EnabledIf(
        value = "io.ringfence.SmallDisk#isAllowed",
        disabledReason = "this user may mount no file system; DatabaseFaultsIT plays a full disk")
@SharesCluster(last = true)
class FullDiskIT {
    /** A new database takes about 60 MiB, and its WAL grows in segments of 16 MiB. */
    private static final int DISK_MEBIBYTES = 256;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName(
            "L12 the disk of the leader's node is full: another node leads, nothing acknowledged is"
                    + " lost, and the node recovers by itself once there is space")
    void anotherLeadsWhenNoSpaceIsLeft(TestCluster cluster) {
        Node home = cluster.node("r1");
        cluster.killAndWipe("r1");
        try (SmallDisk disk = SmallDisk.at(home.dataDirectory(), DISK_MEBIBYTES)) {
            try {
                cluster.start("r1");
                ReplicaView old = cluster.awaitLeaderAt("r1");
                fillUp(cluster, disk, old);
            } finally {
                cluster.kill("r1");
                cluster.killDatabase("r1");
            }
        }
    }

    private static void fillUp(TestCluster cluster, SmallDisk disk, ReplicaView old) {
        try (WriteLoad load = WriteLoad.start(cluster, "no-space", 2, 50)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            disk.fill();
            long full = System.nanoTime();
            cluster.await(
                    "another node leads than r1",
                    TestCluster.FORMING,
                    () -> cluster.leader().filter(l -> !l.replica().equals("r1")).isPresent());
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - full);
            load.awaitMore(50, TestCluster.FAILOVER);
            disk.free();
            cluster.awaitBack("r1", TestCluster.FORMING);
            Tally tally = load.stop();
            ReplicaView after = tally.verify(cluster);
            Report.line("no space left: another serves after %d ms: %s", millis, tally);
            assertThat(after.servingEpoch()).isGreaterThan(old.servingEpoch());
        }
    }
}
