package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Inspection;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.SharedCounter;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replicas keep 50 entries behind a snapshot, which they take every 200. */
@SharesCluster
class ResyncIT {
    private static final int SNAPSHOT_ENTRIES = 200;
    private static final int TAIL_ENTRIES = 50;

    private static final int CLIENTS = 8;
    private static final int WRITES_PER_SECOND = 200;

    /** The entries since the last snapshot, plus those appended while it was taken. */
    private static final int ROWS_MAX = 301;

    /** Snapshots are taken meanwhile, one for each 200 entries. */
    private static final int INCREMENTS = 500;

    /** Enough increments for the log to be compacted. */
    private static final int INCREMENTS_BEFORE = 210;

    /** Long enough for several elections. */
    private static final Duration NO_ELECTION_WAIT = Duration.ofSeconds(10);

    private static final int LOOKS = 10;
    private static final int WRITES_PER_LOOK = 300;

    /**
     * The newest snapshot, the previous one, one that is replacing either, and one that is retained
     * for a while because another replica has read it.
     */
    private static final int SNAPSHOTS_MAX = 4;

    private static final Duration WRITING = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @Tag("promise")
    @DisplayName("N4 a follower that lags behind the compacted log catches up while clients write")
    void aLaggingFollowerCatchesUp(TestCluster cluster) {
        Node away = cluster.awaitFollowerNode();
        try (WriteLoad load = WriteLoad.start(cluster, "n4", 4, 40)) {
            load.awaitMore(10, WRITING);
            long last = Await.done("it responds", () -> away.client().status()).lastIndex();
            cluster.kill(away.replica());
            compactPast(last, cluster);
            replaceTheLeader(cluster);
            cluster.start(away.replica());
            cluster.await(
                    away.replica() + " has a snapshot of what it missed",
                    () -> away.view().filter(v -> v.snapshotIndex() > last).isPresent());
            load.awaitMore(20, WRITING);
            Tally tally = load.stop();
            Report.line("a follower away past the log: %s", tally);
            ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
            assertReceivedASnapshot(away);
            tally.verify(cluster.node(leader.replica()).client());
            // As the next leader, the replica serves from the state that it received.
            cluster.lead(away.replica());
            tally.verify(away.client());
        }
    }

    /** Writes and takes snapshots until no running replica has the entry after that index. */
    private static void compactPast(long index, TestCluster cluster) {
        NodeClient client = cluster.awaitLeaderNode().client();
        cluster.await(
                "the logs are compacted",
                () -> {
                    IntStream.range(0, TAIL_ENTRIES)
                            .mapToObj(i -> client.putLater("filler/" + i, "value"))
                            .toList()
                            .forEach(CompletableFuture::join);
                    cluster.snapshot();
                    return cluster.responsive().stream()
                            .allMatch(
                                    node ->
                                            node.get("/v1/status").path("retainedFrom").asLong()
                                                    > index + TAIL_ENTRIES);
                });
    }

    /**
     * A leader keeps the entries in memory for a replica that has responded recently. Its successor
     * has only the compacted log of a replica.
     */
    private static void replaceTheLeader(TestCluster cluster) {
        List<Node> others = cluster.others(cluster.awaitLeaderNode().replica());
        cluster.lead(others.stream().filter(Node::isRunning).findFirst().orElseThrow().replica());
    }

    /** The replica did not take its snapshot itself. */
    private static void assertReceivedASnapshot(Node node) {
        Metrics metrics = new Metrics(node.client().metrics().done());
        assertThat(metrics.value("ringfence_chunk_bytes_total", "way=\"received\"")).isPositive();
    }

    @Test
    @Tag("release")
    @DisplayName(
            "V13 a replica that lacks an entry cannot win with the vote of the wiped replica that"
                    + " had it; the group waits for a replica that has it")
    void aWipedReplicaDoesNotCountTowardsTheQuorum(TestCluster cluster) {
        ReplicaView before = cluster.awaitLeaderAt("r1");
        cluster.kill("r3");
        Written only = cluster.node("r1").client().put("v13/only", "of r1 and r2").done();
        cluster.kill("r1");
        cluster.killAndWipe("r2");
        cluster.start("r2");
        cluster.start("r3");
        cluster.await(
                "a leader asked both, and knows that r2 has lost its memory",
                TestCluster.FORMING,
                () ->
                        cluster.views().size() == 2
                                && cluster.views().stream()
                                        .allMatch(v -> v.servingReason().contains("r2 is empty")));
        assertThat(Await.holds(NO_ELECTION_WAIT, () -> cluster.leader().isPresent())).isFalse();

        cluster.start("r1");
        ReplicaView leader = cluster.awaitLeaderAbove(before.servingEpoch(), TestCluster.FORMING);
        Value there = cluster.node(leader.replica()).client().get("v13/only").done();
        assertThat(there.version()).isEqualTo(only.version());
        cluster.awaitConverged(TestCluster.FORMING);
    }

    @Test
    @Tag("release")
    @DisplayName(
            "N3 increments committed around a snapshot count once on the replica that installs it")
    void incrementsAroundASnapshotCountOnce(TestCluster cluster) {
        SharedCounter counter = new SharedCounter(cluster, "n3", 2);
        counter.incrementTo(INCREMENTS_BEFORE);
        Node wiped = cluster.awaitFollowerNode();
        CompletableFuture<Void> counting =
                CompletableFuture.runAsync(() -> counter.incrementTo(INCREMENTS));
        cluster.killAndWipe(wiped.replica());
        cluster.start(wiped.replica());
        counting.join();
        cluster.awaitConverged(TestCluster.FORMING);
        assertReceivedASnapshot(wiped);
        cluster.awaitLeaderAt(wiped.replica());
        assertThat(counter.total()).isEqualTo(INCREMENTS);
    }

    @Test
    @Tag("release")
    @DisplayName(
            "V20 the node that the leader is placed on was wiped: another leads, and rebuilds it")
    void aLeaderOnAWipedNodeStepsDown(TestCluster cluster) {
        ReplicaView before = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient client = cluster.node(before.replica()).client();
        for (int i = 0; i < 300; i++) client.put("v20/" + i, "value " + i).done();
        cluster.awaitConverged(TestCluster.FORMING);
        cluster.killAll();
        // The first seed forms the cluster, and so gets the leader.
        cluster.killAndWipe("r1");
        cluster.start("r1");
        cluster.await(
                "the leader is placed on r1",
                TestCluster.FORMING,
                () -> cluster.node("r1").view().filter(ReplicaView::isPlaced).isPresent());
        cluster.start("r2");
        cluster.start("r3");
        cluster.await("r2 and r3 answer", TestCluster.FORMING, () -> cluster.views().size() == 3);
        ReplicaView next = cluster.awaitLeaderAbove(before.servingEpoch(), TestCluster.FAILOVER);
        assertThat(next.replica()).isNotEqualTo("r1");
        cluster.awaitConverged(TestCluster.FORMING);
        cluster.awaitLeaderAt("r1");
        assertThat(cluster.node("r1").client().listAll("v20/")).hasSize(300);
    }

    @Test
    @Tag("release")
    @DisplayName("N10 under steady writes a replica's tables stay short, and report their content")
    void aReplicasTablesStayShort(TestCluster cluster) {
        Node looked = cluster.awaitFollowerNode();
        List<Integer> events = new ArrayList<>();
        List<Integer> snapshots = new ArrayList<>();
        try (WriteLoad load = WriteLoad.start(cluster, "n10", CLIENTS, 2 * WRITES_PER_SECOND)) {
            for (int look = 0; look < LOOKS; look++) {
                load.awaitMore(WRITES_PER_LOOK, WRITING);
                events.add(Tables.of(looked).events());
                snapshots.add(Tables.of(looked).snapshots().size());
            }
            load.stop();
        }
        Report.line("each %d writes: events %s, snapshots %s", WRITES_PER_LOOK, events, snapshots);
        assertThat(events).allMatch(rows -> rows < 2 * ROWS_MAX);
        assertThat(snapshots).allMatch(held -> held <= SNAPSHOTS_MAX);

        writeUntilASnapshotIsDue(cluster);
        ReplicaView last = cluster.awaitConverged(TestCluster.FORMING);
        // A snapshot is complete before an event records it, so a node that stops just then has
        // three.
        cluster.await(
                "the snapshot that is due has taken the place of another",
                TestCluster.FORMING,
                () -> hasTwoSnapshots(looked, last.lastIndex()));
        cluster.stop(looked.replica());
        Inspection found = Inspection.ofHealthy(looked, cluster.directory());
        assertThat(found.remembers()).contains("last=" + last.lastEpoch() + "/" + last.lastIndex());
        assertThat(found.events()).isLessThan(ROWS_MAX);
        assertThat(found.snapshots()).hasSize(2).allMatch(line -> line.contains(": whole, "));
        assertThat(found.snapshots().get(0)).endsWith(", the one before");
        assertThat(found.snapshots().get(1)).endsWith(", the newest");
    }

    private static void writeUntilASnapshotIsDue(TestCluster cluster) {
        Node home = cluster.awaitLeaderNode();
        while (home.view().orElseThrow().lastIndex() % SNAPSHOT_ENTRIES != 0) {
            home.client().put("n10/last", "x").done();
        }
    }

    private static boolean hasTwoSnapshots(Node node, long newest) {
        return node.view().filter(v -> v.snapshotIndex() == newest).isPresent()
                && Tables.of(node).snapshots().size() == 2;
    }
}
