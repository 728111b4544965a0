package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.HeapWatch;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code mvn verify -Psoak}: a state of 200 MB in JVMs of 512 MB. */
@Tag("soak")
@SharesCluster
class LargeStateSoakIT {
    private static final int VALUES = 2_000;
    private static final String LARGE = "x".repeat(100_000);
    private static final int CLIENTS = 32;
    private static final int WARM = 8_000;
    private static final int WRITES_PER_SECOND = 1_000;
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final int SNAPSHOTS = 3;
    private static final Duration SLOWEST_TARGET = Duration.ofMillis(200);
    private static final Duration WRITING = Duration.ofMinutes(10);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("large-state")
                            .withProfile("default")
                            .withConfig("shared-machine.conf")
                            .withJvm(
                                    "-Xmx512m",
                                    "-XX:+ExitOnOutOfMemoryError",
                                    "-XX:-ClassUnloadingWithConcurrentMark",
                                    // The defaults of a JVM that is not tuned to be small.
                                    "-XX:-UseSerialGC",
                                    "-XX:+UseG1GC",
                                    "-XX:TieredStopAtLevel=4"));

    @Test
    @DisplayName("N13 200 MB are transferred under writes: no node stalls or runs out of heap")
    void aLargeStateIsTransferredUnderWrites(TestCluster cluster) {
        ReplicaView leader = fill(cluster);
        Node wiped = cluster.node(leader.replica().equals("r1") ? "r2" : "r1");
        try (WriteLoad load = WriteLoad.start(cluster, "n13", CLIENTS, WRITES_PER_SECOND)) {
            load.awaitMore(WARM, WRITING);
            long calm = System.nanoTime();
            load.awaitMore(WARM, WRITING);
            long calmEnded = System.nanoTime();
            cluster.killAndWipe(wiped.replica());
            load.awaitMore(2_000, WRITING);
            long began = System.nanoTime();
            cluster.start(wiped.replica());
            HeapWatch heap = new HeapWatch(cluster);
            cluster.await(
                    wiped.replica() + " counts again",
                    WRITING,
                    () -> {
                        heap.sample();
                        return wiped.view().filter(LargeStateSoakIT::isCured).isPresent();
                    });
            long ended = System.nanoTime();
            load.awaitMore(2_000, WRITING);
            Tally tally = load.stop();
            Report.line("N13: before it, writes: %s", latencies(tally, calm, calmEnded));
            Report.line("N13: during it, writes: %s", latencies(tally, began, ended));
            Report.line(
                    "N13: %.1f s for the transfer; largest heap %d MiB; in all %s",
                    (ended - began) / 1e9, heap.largestMebibytes(), tally);
            ReplicaView after = cluster.awaitConverged(TestCluster.FORMING);
            report(cluster, "level");
            assertThat(after.servingEpoch())
                    .as("nobody lost its lead")
                    .isEqualTo(leader.servingEpoch());
            tally.verify(cluster.node(after.replica()).client());
        }
    }

    @Test
    @DisplayName("N13 snapshots of 200 MB are taken while clients write: the writes continue")
    void snapshotsOfALargeStateDoNotBlockWrites(TestCluster cluster) {
        NodeClient client = cluster.node(fill(cluster).replica()).client();
        // A JVM that just started takes several times as long for each write.
        try (WriteLoad load = WriteLoad.start(cluster, "n13-warm", CLIENTS, WRITES_PER_SECOND)) {
            load.awaitMore(3 * WARM, WRITING);
        }
        // The snapshots that the initial writes triggered have finished after this one.
        takeSnapshot(cluster, client);
        sync();

        for (int round = 1; round <= ROUNDS; round++) {
            Duration slowest = Duration.ofMillis(takeSnapshotsUnderWrites(cluster, round));
            Report.time("N13: the slowest write of round " + round, slowest, SLOWEST_TARGET);
        }
    }

    /**
     * Flushes the page cache after the build and the initial writes. Otherwise the kernel does it
     * ten minutes later, and stalls every commit at that moment.
     */
    private static void sync() {
        try {
            assertThat(new ProcessBuilder("sync").inheritIO().start().waitFor()).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the disk was written", e);
        }
    }

    /** How long the slowest write took meanwhile, in ms. */
    private static long takeSnapshotsUnderWrites(TestCluster cluster, int round) {
        NodeClient client =
                cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica()).client();
        try (WriteLoad load = WriteLoad.start(cluster, "n13-snapshots-" + round, 4, 100)) {
            load.awaitMore(WARM / 4, WRITING);
            long calm = System.nanoTime();
            load.awaitMore(WARM / 4, WRITING);
            long began = System.nanoTime();
            for (int taken = 0; taken < SNAPSHOTS; taken++) takeSnapshot(cluster, client);
            long ended = System.nanoTime();
            Tally tally = load.stop();
            Report.line("N13: without a snapshot, writes: %s", latencies(tally, calm, began));
            Report.line(
                    "N13: %d snapshots of 200 MB on three nodes in %.1f s; writes meanwhile: %s",
                    SNAPSHOTS, (ended - began) / 1e9, latencies(tally, began, ended));
            return slowest(tally, began, ended);
        }
    }

    private static void takeSnapshot(TestCluster cluster, NodeClient client) {
        long at = client.snapshot().done();
        cluster.await(
                "all have the snapshot at " + at,
                WRITING,
                () -> cluster.views().stream().allMatch(v -> v.snapshotIndex() >= at));
    }

    private static long slowest(Tally tally, long fromNanos, long toNanos) {
        List<Long> millis = tally.millisBetween(fromNanos, toNanos);
        return millis.get(millis.size() - 1);
    }

    /**
     * Writes 200 MB unless they exist, and waits until all replicas have them. Overwriting them
     * would need more than twice the heap.
     */
    private static ReplicaView fill(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient client = cluster.node(leader.replica()).client();
        boolean isFull = client.get("large/" + (VALUES - 1)) instanceof Answer.Done;
        if (!isFull) {
            IntStream.range(0, VALUES).forEach(i -> client.put("large/" + i, LARGE).done());
        }
        cluster.awaitConverged(TestCluster.FORMING);
        report(cluster, "200 MB written");
        return leader;
    }

    private static String latencies(Tally tally, long fromNanos, long toNanos) {
        List<Long> millis = tally.millisBetween(fromNanos, toNanos);
        return "%d, %.0f per second; p50 %d ms, p99 %d ms, slowest %d ms"
                .formatted(
                        millis.size(),
                        millis.size() * 1e9 / (toNanos - fromNanos),
                        millis.get(millis.size() / 2),
                        millis.get(millis.size() * 99 / 100),
                        slowest(tally, fromNanos, toNanos));
    }

    private static boolean isCured(ReplicaView view) {
        return view.role().equals("follower") && view.snapshotIndex() > 0;
    }

    private static void report(TestCluster cluster, String when) {
        for (Node node : cluster.responsive()) {
            Report.line(
                    "%s: %s uses %d MiB of heap",
                    when, node.replica(), node.process().heapBytes() >> 20);
        }
    }
}
