package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.PausedReads;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class PauseIT {
    private static final int ASKED_WHILE_PAUSED = 5;

    /** The timeout of requests to the paused node, which outlasts the pause. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @Tag("promise")
    @DisplayName(
            "F10 the old leader is paused, another leads; it returns: no stale write, no stale"
                    + " read, and it keeps its actor system")
    void theOldLeaderReturnsAndIsHarmless(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        Node home = cluster.node(old.replica());
        long joinings = home.joinings();
        long downings = cluster.downings(home);
        Map<Node, Long> missed =
                cluster.nodes().stream().collect(Collectors.toMap(n -> n, n -> misses(n, home)));
        home.client().put("fresh", "old").done();
        try (WriteLoad load = WriteLoad.start(cluster, "f10", 2, 50);
                HungLeaderClients clients =
                        new HungLeaderClients(home, cluster.others(old.replica()), TIMEOUT)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.pause(old.replica());
            CompletableFuture<Void> calls = clients.call();
            List<CompletableFuture<Attempt>> writes = writeAtTheDoor(home);
            load.awaitAcknowledgedAbove(old.servingEpoch(), TestCluster.FAILOVER);
            Duration gap = load.tally().gapAfter(old.servingEpoch());
            Report.line("gap when the leader is paused: %d ms", gap.toMillis());
            NodeClient other = cluster.responsive().get(0).client();
            cluster.await(
                    "both others miss the heartbeats of " + old.replica(),
                    TestCluster.FAILOVER,
                    () ->
                            cluster.responsive().stream()
                                    .allMatch(n -> misses(n, home) > missed.get(n)));
            other.put("fresh", "new").done();
            calls.join();
            PausedReads reads = new PausedReads(home, "fresh", "linearizable");

            cluster.resume(old.replica());
            assertNothingStale(old, writes, other);
            reads.assertNotStale("new");
            load.awaitMore(50, TestCluster.FAILOVER);
            Tally tally = load.stop();
            Report.line("leader paused: %s", tally);
            tally.verify(cluster);
        }
        assertThat(cluster.downings(home)).isEqualTo(downings);
        assertThat(home.joinings()).as("new actor systems").isEqualTo(joinings);
        assertThat(home.view().orElseThrow().term()).isGreaterThan(old.term());
        assertThat(home.client().put("after", "at the old leader's node").done().epoch())
                .isGreaterThan(old.servingEpoch());
    }

    /** How often Akka has marked that node as unreachable at the observer, up to now. */
    private static long misses(Node observer, Node node) {
        return observer.process().output().stream()
                .filter(line -> line.contains("as UNREACHABLE") && line.contains(node.address()))
                .count();
    }

    private static List<CompletableFuture<Attempt>> writeAtTheDoor(Node home) {
        NodeClient client = home.client().within(TIMEOUT);
        return IntStream.range(0, ASKED_WHILE_PAUSED)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> write(client, "door/" + i)))
                .toList();
    }

    private static Attempt write(NodeClient client, String key) {
        long sent = System.nanoTime();
        String value = "value of " + key;
        return new Attempt(key, value, "paused", client.put(key, value), sent, System.nanoTime());
    }

    /** A request sent to the paused leader completes in a later epoch, or reports a failure. */
    private static void assertNothingStale(
            ReplicaView old, List<CompletableFuture<Attempt>> asked, NodeClient other) {
        Tally tally = new Tally("door", asked.stream().map(CompletableFuture::join).toList());
        Report.line("asked of the leader while it was paused: %s", tally);
        assertThat(tally.acknowledged())
                .allMatch(attempt -> attempt.written().epoch() > old.servingEpoch());
        tally.verify(other);
    }

    /**
     * The leader's node has no quorum during the restart, and leaves its cluster if that lasts a
     * minute. So only {@code PausedNodeTest} asserts that the restarted node joins the old cluster.
     */
    @Test
    @DisplayName(
            "a node restarts while another is paused: writes do not wait for the margin, and the"
                    + " paused node rejoins by itself, in the same process")
    void aRestartDoesNotWaitForAPausedNode(TestCluster cluster) {
        ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
        Node paused = cluster.others(leader.replica()).get(0);
        Node restarted = cluster.others(leader.replica()).get(1);
        long pid = paused.process().pid();
        long joinings = paused.joinings();

        cluster.pause(paused.replica());
        cluster.stop(restarted.replica());
        cluster.start(restarted.replica());
        cluster.awaitBack(restarted.replica(), TestCluster.FORMING);
        awaitWritten(cluster, restarted, "while/away", "written by two");

        cluster.resume(paused.replica());
        cluster.await(
                paused.replica() + " notices and joins again",
                TestCluster.FORMING,
                () -> paused.joinings() > joinings);
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(paused.process().pid()).isEqualTo(pid);
        assertThat(paused.client().get("while/away").done().text()).isEqualTo("written by two");
    }

    private static void awaitWritten(TestCluster cluster, Node node, String key, String value) {
        cluster.await(
                node.replica() + " writes " + key,
                TestCluster.FAILOVER,
                () -> node.client().put(key, value).isDone());
    }

    @Test
    @DisplayName("a node that formed its own cluster, since it saw no other, joins the others")
    void aSplitOffNodeJoinsTheOthers(TestCluster cluster) {
        Node first = cluster.node("r1");
        first.client().put("apart", "before").done();
        long joined = splitOff(cluster, first);
        cluster.await("r1 joins the others", TestCluster.FORMING, () -> first.joinings() > joined);
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(first.client().get("apart").done().text()).isEqualTo("before");
    }

    @Test
    @Tag("release")
    @DisplayName("a node leaves a cluster of its own although another node is paused meanwhile")
    void aSplitOffNodeJoinsWhileAnotherIsPaused(TestCluster cluster) {
        Node first = cluster.node("r1");
        Node second = cluster.node("r2");
        long joined = splitOff(cluster, first);
        cluster.awaitLeader(TestCluster.FORMING);
        long secondJoined = second.joinings();
        cluster.pause("r3");
        // Each is alone now, and which of them gives up its cluster first is left to chance.
        cluster.await(
                "r1 joins r2, or r2 joins r1",
                TestCluster.FORMING,
                () -> first.joinings() > joined || second.joinings() > secondJoined);
        // The earlier leader reports that it serves until it notices that r3 is paused.
        awaitWritten(cluster, second, "apart", "written by two");
        cluster.resume("r3");
        cluster.awaitConverged(TestCluster.FORMING);
    }

    @Test
    @Tag("release")
    @DisplayName(
            "two of three nodes form a group while the first seed is paused but accepts"
                    + " connections")
    void aPausedSeedDoesNotBlockClusterFormation(TestCluster cluster) {
        ReplicaView before = cluster.awaitLeader(TestCluster.FAILOVER);
        cluster.node("r2").client().put("seed", "before").done();
        cluster.pause("r1");
        cluster.kill("r2");
        cluster.kill("r3");
        cluster.start("r2");
        cluster.start("r3");
        ReplicaView leader = cluster.awaitLeaderAbove(before.servingEpoch(), TestCluster.FORMING);
        NodeClient client = cluster.node(leader.replica()).client();
        assertThat(client.get("seed").done().text()).isEqualTo("before");
        client.put("seed", "while paused").done();
        cluster.resume("r1");
        cluster.awaitConverged(TestCluster.FORMING);
    }

    /** Makes the first seed form its own cluster, and returns how often it has joined one. */
    private static long splitOff(TestCluster cluster, Node first) {
        long before = cluster.downings(first);
        cluster.kill("r1");
        cluster.await("r1 is downed", TestCluster.FAILOVER, () -> cluster.downings(first) > before);
        cluster.pause("r2");
        cluster.pause("r3");
        cluster.start("r1");
        cluster.await(
                "r1 leads nobody",
                TestCluster.FORMING,
                () ->
                        first.view()
                                .filter(v -> v.servingReason().startsWith("no quorum"))
                                .isPresent());
        long joined = first.joinings();
        cluster.resume("r2");
        cluster.resume("r3");
        return joined;
    }
}
