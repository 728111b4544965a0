package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.SharedCounter;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code mvn verify -Psoak}: injects every kind of fault into a minority, one after another, while
 * clients write. It checks only correctness, at the end.
 */
@Tag("soak")
@SharesCluster
class StrictSoakIT {
    private static final Duration LENGTH =
            Duration.ofSeconds(Integer.getInteger("strict.seconds", 600));

    private static final int WRITERS = 8;
    private static final int WRITES_PER_SECOND = 100;
    private static final int COUNTERS = 4;
    private static final int INCREMENTS = 25;

    /** How many writes a fault lasts, and also the interval after it. */
    private static final int WRITES_MEANWHILE = 300;

    private static final Duration AT_MOST = Duration.ofMinutes(3);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("strict").withNetwork().withConfig("short-log.conf"));

    /** A fault of one replica, and its repair. */
    private enum Fault {
        KILLED(TestCluster::kill, TestCluster::start),
        WIPED(TestCluster::killAndWipe, TestCluster::start),
        PAUSED(TestCluster::pause, TestCluster::resume),
        CUT_OFF(
                (cluster, replica) -> cluster.network().isolate(replica, Link.State.BLACK_HOLE),
                (cluster, replica) -> cluster.network().heal()),
        /** The node restarts its database by itself. */
        DATABASE_KILLED(TestCluster::killDatabase, (cluster, replica) -> {});

        private final BiConsumer<TestCluster, String> begin;
        private final BiConsumer<TestCluster, String> end;

        Fault(BiConsumer<TestCluster, String> begin, BiConsumer<TestCluster, String> end) {
            this.begin = begin;
            this.end = end;
        }
    }

    @Test
    @DisplayName(
            "N12 12 writers through kills, pauses, partitions and resynchronisations: all replicas"
                    + " hold exactly what was acknowledged")
    void everythingAcknowledgedIsOnEveryReplica(TestCluster cluster) {
        long seed = Long.getLong("strict.seed", new Random().nextLong());
        Report.line("N12: %d s, -Dstrict.seed=%d", LENGTH.toSeconds(), seed);
        AtomicLong counted = new AtomicLong();
        SharedCounter counter = new SharedCounter(cluster, "n12-counter", COUNTERS);
        long end = System.nanoTime() + LENGTH.toNanos();
        try (WriteLoad load = WriteLoad.start(cluster, "n12", WRITERS, WRITES_PER_SECOND)) {
            CompletableFuture<Void> counting =
                    CompletableFuture.runAsync(
                            () -> {
                                while (System.nanoTime() - end < 0) {
                                    counter.incrementTo(counted.addAndGet(INCREMENTS));
                                }
                            });
            befall(cluster, load, new Random(seed), end);
            counting.join();
            Tally tally = load.stop();
            Report.line("N12: %s, and counted to %d", tally, counted.get());
            cluster.settle();
            for (Node node : cluster.nodes()) {
                cluster.awaitLeaderAt(node.replica());
                tally.verify(node.client());
                assertThat(counter.total()).as("on " + node.replica()).isEqualTo(counted.get());
            }
            tally.verifyEpochsDoNotOverlap();
        }
    }

    private static void befall(TestCluster cluster, WriteLoad load, Random random, long end) {
        for (int round = 1; System.nanoTime() - end < 0; round++) {
            Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
            List<Node> nodes = cluster.nodes();
            String replica = nodes.get(random.nextInt(nodes.size())).replica();
            Report.line("N12, %d: %s is %s", round, replica, fault);
            fault.begin.accept(cluster, replica);
            load.awaitMore(WRITES_MEANWHILE, AT_MOST);
            fault.end.accept(cluster, replica);
            // One fault at a time, because the guarantees assume a healthy majority.
            cluster.awaitBack(replica, AT_MOST);
            load.awaitMore(WRITES_MEANWHILE, AT_MOST);
        }
    }
}
