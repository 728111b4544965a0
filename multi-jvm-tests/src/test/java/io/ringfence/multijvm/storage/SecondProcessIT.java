package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** r1 uses an external database, and a second process starts as r1 with its own data directory. */
class SecondProcessIT {
    private static final Duration END = TestCluster.FORMING;

    /** The timeout of requests to the paused node, which outlasts the pause. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.three("second-process").withProfile("default"));

    private static int started;

    private Node first;
    private Login login;

    /** Uses the database that a killed node left running. */
    @BeforeEach
    void moveToAGivenDatabase(TestCluster cluster) {
        first = cluster.node("r1");
        login = Login.to(first);
        // As on a server with default settings.
        login.run("ALTER DATABASE ringfence SET idle_in_transaction_session_timeout = 0");
        cluster.kill("r1");
        first.start(words(cluster, first, cluster.directory().resolve("first")));
        cluster.awaitConverged(TestCluster.FORMING);
    }

    private List<String> words(TestCluster cluster, Node node, Path directory) {
        List<String> words = new ArrayList<>(cluster.arguments(node));
        words.set(words.indexOf("--data-dir") + 1, directory.toString());
        words.addAll(login.options());
        return words;
    }

    private Node startSecond(TestCluster cluster) {
        Node second = new Node("r1", cluster.directory().resolve("second-" + started++));
        second.start(words(cluster, second, second.dataDirectory()));
        return second;
    }

    @Test
    @DisplayName(
            "F18 a second process as r1 on the same remote database exits, and names the owner")
    void aSecondProcessExits(TestCluster cluster) {
        try (WriteLoad load = WriteLoad.start(cluster, "refused", 2, 50)) {
            Node second = startSecond(cluster);
            NodeProcess tool = foundAnew(cluster);
            try {
                assertThat(second.process().exitCode(END)).isEqualTo(1);
                assertThat(tool.exitCode(END)).isEqualTo(1);
                assertNamesTheFirst(second.process());
                assertNamesTheFirst(tool);
            } finally {
                second.kill();
                tool.kill();
            }
            load.awaitMore(50, TestCluster.FAILOVER);
            verify(cluster, load);
        }
        cluster.stop("r1");
    }

    private void assertNamesTheFirst(NodeProcess refused) {
        // The tool logs there, too.
        List<String> said =
                refused.errorOutput().stream().filter(l -> l.startsWith("ringfence: ")).toList();
        assertThat(said).hasSize(1);
        assertThat(said.get(0))
                .startsWith("ringfence: replica 'r1' of group 'registry'")
                .contains(login.url(), "process " + first.process().pid(), "at 127.0.0.1")
                .contains("connected since", "SELECT pg_terminate_backend(")
                .doesNotContain(login.password());
    }

    /** A tool writes as a node would. */
    private NodeProcess foundAnew(TestCluster cluster) {
        List<String> words = new ArrayList<>(List.of("found-anew", "--replica", "r1", "--yes"));
        words.addAll(List.of("--data-dir", first.dataDirectory().toString()));
        words.addAll(login.options());
        return NodeProcess.start(words, cluster.directory(), "tool");
    }

    @Test
    @Tag("release")
    @DisplayName(
            "F18 r1 is paused during a write, its database session is terminated, and a second"
                + " process becomes r1; the first resumes: it acknowledges nothing, serves no read,"
                + " overwrites no snapshot, and exits")
    void theFirstContinuesAndIsHarmless(TestCluster cluster) {
        ReplicaView old = cluster.awaitLeaderAt("r1");
        first.client().put("fresh", "old").done();
        Node second = null;
        try (WriteLoad load = WriteLoad.start(cluster, "superseded", 2, 50)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            pauseAmidAWrite(cluster);
            second = startSecond(cluster);
            awaitWaiting(cluster, second);
            endSessionOfTheFirst();
            load.awaitAcknowledgedAbove(old.servingEpoch(), TestCluster.FAILOVER);
            awaitFollows(cluster, second);
            cluster.node("r2").client().put("fresh", "new").done();
            long snapshot = takeSnapshot(cluster, second);
            List<CompletableFuture<Answer<Value>>> reads = readAtTheDoor();
            int said = first.process().output().size();

            cluster.resume("r1");
            reads.forEach(read -> assertNotStale(read.join()));
            assertThat(first.process().exitCode(END)).isEqualTo(1);
            // It first learns either that it lost its session, or that it was downed.
            List<String> since = first.process().output();
            assertThat(since.subList(said, since.size()))
                    .anyMatch(line -> line.contains("is lost") || line.contains("is in use by"))
                    .noneMatch(line -> line.contains("of group registry: serving"));
            assertThat(last(first.process().errorOutput()))
                    .contains("replica 'r1'", "process " + second.process().pid());
            load.awaitMore(50, TestCluster.FAILOVER);
            verify(cluster, load);
            // The snapshot that it reads at its start is still the newest.
            second.kill();
            second.start(words(cluster, second, second.dataDirectory()));
            awaitFollows(cluster, second);
            assertThat(second.view().orElseThrow().snapshotIndex())
                    .isGreaterThanOrEqualTo(snapshot);
        } finally {
            if (second != null) second.kill();
        }
    }

    /** Leaves the write in an open transaction that only the server can end. */
    private void pauseAmidAWrite(TestCluster cluster) {
        login.during(
                "LOCK TABLE event_journal IN SHARE MODE",
                () -> {
                    Await.until("r1 writes", TestCluster.FAILOVER, this::writes);
                    cluster.pause("r1");
                });
    }

    private boolean writes() {
        return login.column("SELECT pid FROM pg_locks WHERE NOT granted").size() > 0;
    }

    private static long takeSnapshot(TestCluster cluster, Node second) {
        long at = cluster.node("r2").client().snapshot().done();
        cluster.await(
                "the second process has the snapshot at " + at,
                TestCluster.FORMING,
                () -> second.view().filter(v -> v.snapshotIndex() >= at).isPresent());
        return at;
    }

    /** As the server does when its keepalives fail, or an operator who follows the message. */
    private void endSessionOfTheFirst() {
        login.run(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name ="
                        + " 'ringfence r1, process "
                        + first.process().pid()
                        + "'");
    }

    private static String last(List<String> lines) {
        return lines.get(lines.size() - 1);
    }

    private void awaitWaiting(TestCluster cluster, Node second) {
        cluster.await(
                "the second process waits for the first",
                TestCluster.FORMING,
                () ->
                        second.process().output().stream()
                                .anyMatch(
                                        line -> line.contains("waiting for that session to end")));
    }

    /** Waits until the leader, which is on another node, accepts the second process as r1. */
    private static void awaitFollows(TestCluster cluster, Node second) {
        Await.until(
                "the second process follows",
                TestCluster.FORMING,
                () ->
                        cluster.leader()
                                .flatMap(l -> second.view().filter(v -> v.follows(l)))
                                .filter(v -> v.role().equals("follower"))
                                .isPresent(),
                () -> second.describe() + "\n" + second.process().lastLines(80));
    }

    private List<CompletableFuture<Answer<Value>>> readAtTheDoor() {
        NodeClient client = first.client().within(TIMEOUT);
        return IntStream.range(0, 5)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> client.get("fresh")))
                .toList();
    }

    private static void assertNotStale(Answer<Value> read) {
        if (read instanceof Answer.Done<Value> done) {
            assertThat(done.value().text()).isEqualTo("new");
        } else {
            assertThat(read.isRejected(404)).isFalse();
        }
    }

    @Test
    @Tag("release")
    @DisplayName(
            "F18, G4 the database session of the leader's node is terminated: the node takes the"
                    + " lock again, and keeps its actor system")
    void aNodeTakesTheLockAgain(TestCluster cluster) {
        cluster.awaitLeaderAt("r1");
        long before = first.joinings();
        try (WriteLoad load = WriteLoad.start(cluster, "again", 2, 50)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            endSessionOfTheFirst();
            cluster.await(
                    "r1 has the lock again",
                    TestCluster.FORMING,
                    () ->
                            first.process().output().stream()
                                    .anyMatch(line -> line.contains("holds the database locks")));
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.awaitLeader(TestCluster.FORMING);
            verify(cluster, load);
        }
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(first.joinings()).isEqualTo(before);
        cluster.stop("r1");
    }

    private static void verify(TestCluster cluster, WriteLoad load) {
        Tally tally = load.stop();
        Report.line("second process: %s", tally);
        tally.verify(cluster.node("r2").client());
        tally.verifyEpochsDoNotOverlap();
    }
}
