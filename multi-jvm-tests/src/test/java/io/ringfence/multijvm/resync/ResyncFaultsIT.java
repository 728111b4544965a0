package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Inspection;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The state has about 1,000 chunks, so that a fault can hit a transfer or the writing of a
 * snapshot. Each test creates its own state, and deletes it afterwards.
 */
@Tag("release")
class ResyncFaultsIT {
    private static final int VALUES = 40;
    private static final String LARGE = "x".repeat(100 * 1024);
    private static final int PIECE_BYTES = 4 * 1024;
    private static final Duration TRANSFER = Duration.ofMinutes(4);

    /** At this rate all replicas write a snapshot every two seconds. */
    private static final int WRITES_PER_SECOND = 100;

    /** A snapshot is taken at each multiple. */
    private static final int SNAPSHOT_ENTRIES = 200;

    /** The entries that are kept behind a snapshot. */
    private static final int TAIL_ENTRIES = 50;

    /** How long a snapshot may take to be written, recorded, and to replace an older one. */
    private static final Duration SNAPSHOT = Duration.ofSeconds(2);

    private static final int KILLS = Integer.getInteger("kills", 1);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("large").withProfile("default").withConfig("short-log.conf"));

    @Test
    @DisplayName("N6 a replica that is killed with half of the chunks receives only the rest")
    void aTransferIsResumedAfterACrash(TestCluster cluster) {
        String prefix = largeState(cluster, "n6");
        Node wiped = wiped(cluster);
        ReplicaView half = await(cluster, wiped, "has half of it", ReplicaView::isMidTransfer);
        cluster.kill(wiped.replica());
        cluster.start(wiped.replica());
        cluster.awaitConverged(TRANSFER);
        double received =
                new Metrics(wiped.client().metrics().done())
                        .value("ringfence_chunk_bytes_total", "way=\"received\"");
        long missing = half.resyncSize() - half.resyncBytes();
        Report.line(
                "killed without %d of %d B, received %.0f B", missing, half.resyncSize(), received);
        assertThat(received).isPositive().isLessThanOrEqualTo((double) (missing + PIECE_BYTES));
        assertItHolds(wiped, prefix);
        remove(cluster, prefix);
    }

    @Test
    @DisplayName(
            "N8 a paused replica's snapshot is deleted at the source: it starts over on a newer"
                    + " one")
    void anOverrunTransferStartsOver(TestCluster cluster) {
        String prefix = largeState(cluster, "n8");
        Node wiped = wiped(cluster);
        ReplicaView half = await(cluster, wiped, "has half of it", ReplicaView::isMidTransfer);
        cluster.pause(wiped.replica());
        try (WriteLoad load =
                WriteLoad.start(cluster, prefix + "-meanwhile", 2, WRITES_PER_SECOND)) {
            cluster.await(
                    "nobody has snapshot " + half.resyncIndex() + " any more",
                    TRANSFER,
                    () ->
                            cluster.others(wiped.replica()).stream()
                                    .map(node -> Tables.of(node).snapshots())
                                    .noneMatch(held -> held.contains(half.resyncIndex())));
            cluster.resume(wiped.replica());
            ReplicaView newer =
                    await(
                            cluster,
                            wiped,
                            "receives a newer one",
                            view -> view.resyncIndex() > half.resyncIndex());
            await(
                    cluster,
                    wiped,
                    "has that, or one that is newer still",
                    view -> view.snapshotIndex() >= newer.resyncIndex());
            Tally tally = load.stop();
            cluster.awaitConverged(TRANSFER);
            Report.line("began with snapshot %d, had %s", half.resyncIndex(), newer);
            assertItHolds(wiped, prefix);
            tally.verify(
                    wiped.client().listAll(tally.prefix() + "/", "local"),
                    key -> wiped.client().get(key, "local").done().text());
        }
        remove(cluster, prefix);
    }

    @Test
    @DisplayName(
            "N14 after a kill during a snapshot, the newest recorded one is complete, and the rest"
                    + " is deleted")
    void aKillLeavesNoOrphanedChunks(TestCluster cluster) {
        String prefix = largeState(cluster, "n14");
        Node killed = follower(cluster);
        long seed = System.nanoTime();
        Random chance = new Random(seed);
        try (WriteLoad load =
                WriteLoad.start(cluster, prefix + "-meanwhile", 2, WRITES_PER_SECOND)) {
            for (int kill = 1; kill <= KILLS; kill++) {
                cluster.await(
                        killed.replica() + " writes a snapshot",
                        TRANSFER,
                        () -> !Tables.of(killed).drafts().isEmpty());
                // At any moment up to the deletion of the superseded snapshot.
                LockSupport.parkNanos(chance.nextLong(SNAPSHOT.toNanos()));
                cluster.kill(killed.replica());
                List<String> left = Tables.of(killed).drafts();
                Inspection found = Inspection.ofHealthy(killed, cluster.directory());
                Report.line("seed %d, kill %d: %s", seed, kill, found.snapshots());
                assertThat(found.snapshots())
                        .filteredOn(line -> line.endsWith(", the newest"))
                        .singleElement()
                        .asString()
                        .contains(": whole, ");
                cluster.start(killed.replica());
                cluster.awaitBack(killed.replica(), TestCluster.FORMING);
                cluster.await(
                        "the draft that it left is gone",
                        TRANSFER,
                        () -> Tables.of(killed).drafts().stream().noneMatch(left::contains));
            }
            load.stop();
        }
        cluster.awaitConverged(TRANSFER);
        cluster.await(
                killed.replica() + " has the newest snapshot, the one before, and no rubbish",
                TRANSFER,
                () -> isTidy(killed));
        assertItHolds(killed, prefix);
        remove(cluster, prefix);
    }

    private static boolean isTidy(Node node) {
        long newest = node.view().map(ReplicaView::snapshotIndex).orElse(-1L);
        List<Long> snapshots = Tables.of(node).snapshots();
        return snapshots.size() <= 2
                && snapshots.contains(newest)
                && Tables.of(node).drafts().isEmpty();
    }

    /**
     * Writes a large state under a new prefix, and waits until all replicas have a snapshot of it.
     */
    private static String largeState(TestCluster cluster, String testName) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient client = cluster.node(leader.replica()).client();
        String prefix = testName + "-" + leader.lastIndex();
        IntStream.range(0, VALUES).forEach(i -> put(cluster, client, prefix + "/" + i, LARGE));
        while (!isUsableSnapshotIndex(client.status().done().lastIndex())) {
            put(cluster, client, prefix + "-filler", "x");
        }
        long at = snapshot(cluster, client);
        cluster.await("all have the snapshot", TRANSFER, () -> allHold(cluster, at));
        return prefix;
    }

    /**
     * Whether a snapshot at this index compacts the log, so that a wiped replica needs it, and
     * stays the newest for a while, so that the transfer resumes after a crash.
     */
    private static boolean isUsableSnapshotIndex(long index) {
        return index > 2 * TAIL_ENTRIES
                && index % SNAPSHOT_ENTRIES < SNAPSHOT_ENTRIES - TAIL_ENTRIES;
    }

    /** Keeps the state from growing from test to test. */
    private static void remove(TestCluster cluster, String prefix) {
        NodeClient client =
                cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica()).client();
        for (int i = 0; i < VALUES; i++) {
            String key = prefix + "/" + i;
            cluster.await(key + " is gone", TRANSFER, () -> isGone(client, key));
        }
    }

    private static boolean isGone(NodeClient client, String key) {
        Answer<Written> answer = client.delete(key, Condition.NONE);
        return answer.isDone() || answer.isRejected(404);
    }

    private static Node follower(TestCluster cluster) {
        return cluster.others(cluster.awaitLeader(TestCluster.FAILOVER).replica()).get(0);
    }

    /** A follower with an empty disk, just started. */
    private static Node wiped(TestCluster cluster) {
        Node wiped = follower(cluster);
        cluster.killAndWipe(wiped.replica());
        cluster.start(wiped.replica());
        return wiped;
    }

    /** The write is idempotent, so an unknown outcome is retried. */
    private static void put(TestCluster cluster, NodeClient client, String key, String value) {
        cluster.await(key + " is put", TRANSFER, () -> client.put(key, value).isDone());
    }

    /** Takes a snapshot and returns its index. Retries after an unknown outcome. */
    private static long snapshot(TestCluster cluster, NodeClient client) {
        AtomicLong index = new AtomicLong();
        cluster.await(
                "a snapshot is to be taken",
                TRANSFER,
                () -> {
                    Answer<Long> answer = client.snapshot();
                    if (answer.isDone()) index.set(answer.done());
                    return answer.isDone();
                });
        return index.get();
    }

    private static boolean allHold(TestCluster cluster, long snapshot) {
        List<ReplicaView> views = cluster.views();
        return views.size() == cluster.nodes().size()
                && views.stream().allMatch(view -> view.snapshotIndex() == snapshot);
    }

    /** The first view of a node that satisfies the predicate. */
    private static ReplicaView await(
            TestCluster cluster, Node node, String what, Predicate<ReplicaView> wanted) {
        AtomicReference<ReplicaView> seen = new AtomicReference<>();
        cluster.await(
                node.replica() + " " + what,
                TRANSFER,
                () -> {
                    node.view().filter(wanted).ifPresent(seen::set);
                    return seen.get() != null;
                });
        return seen.get();
    }

    /** Checks the node's local state, whichever node leads. */
    private static void assertItHolds(Node node, String prefix) {
        NodeClient client = node.client();
        assertThat(client.listAll(prefix + "/", "local")).hasSize(VALUES);
        assertThat(IntStream.range(0, VALUES))
                .allMatch(i -> client.get(prefix + "/" + i, "local").done().text().equals(LARGE));
    }
}
