package io.ringfence.multijvm.failover;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code mvn verify -Psoak}: on a busy machine, kills the leader at a random moment while another
 * node restarts. The remaining two nodes must serve.
 */
@Tag("soak")
@SharesCluster
class AnyMomentSoakIT {
    private static final int KILLS = Integer.getInteger("kills", 10);
    private static final long SEED = Long.getLong("seed", System.nanoTime());

    /** The target, measured from when both nodes are up. */
    private static final Duration SERVES = Duration.ofSeconds(5);

    /** The window after a start, which lasts until the node has long been a follower. */
    private static final int MOMENTS_MILLIS = 15_000;

    /** Writes that were in flight at the kill, and may be acknowledged after it. */
    private static final int IN_FLIGHT = 2;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.three("any-moment"));

    private final Random random = new Random(SEED);

    @Test
    @DisplayName("the two running nodes serve, whenever the third was killed")
    void theTwoRunningNodesServe(TestCluster cluster) {

        Thread hog = new Thread(AnyMomentSoakIT::spin, "hog");
        hog.start();
        try (WriteLoad load = WriteLoad.start(cluster, "moment", IN_FLIGHT, 50)) {
            for (int kill = 1; kill <= KILLS; kill++) {
                Duration silence = killWhileAnotherComes(cluster, load);
                Report.time("seed %d, kill %d of %d".formatted(SEED, kill, KILLS), silence, SERVES);
            }
            Tally tally = load.stop();
            tally.verify(cluster);
        } finally {
            hog.interrupt();
        }
    }

    /** Returns how long the group was unavailable although two nodes were up. */
    private Duration killWhileAnotherComes(TestCluster cluster, WriteLoad load) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        List<Node> others = cluster.others(leader.replica());
        others.forEach(other -> cluster.awaitBack(other.replica(), TestCluster.FORMING));
        Node coming = others.get(random.nextInt(others.size()));
        cluster.kill(coming.replica());
        cluster.start(coming.replica());
        int moment = random.nextInt(MOMENTS_MILLIS);
        LockSupport.parkNanos(Duration.ofMillis(moment).toNanos());
        long killedNanos = cluster.kill(leader.replica());
        cluster.await(
                coming.replica() + " answers",
                TestCluster.FORMING,
                () -> coming.view().isPresent());
        long bothNanos = System.nanoTime();
        load.awaitMore(IN_FLIGHT + 1, TestCluster.FORMING);
        long servedNanos = System.nanoTime();
        Report.line(
                "%s killed %d ms after %s was started; %d ms without a write",
                leader.replica(),
                moment,
                coming.replica(),
                Duration.ofNanos(servedNanos - killedNanos).toMillis());
        cluster.start(leader.replica());
        return Duration.ofNanos(servedNanos - bothNanos);
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) Thread.onSpinWait();
    }
}
