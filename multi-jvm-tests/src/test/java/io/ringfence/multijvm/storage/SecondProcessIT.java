package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.PausedReads;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** r1 uses an external database, and a second process starts as r1 with its own data directory. */
@Tag("release")
class SecondProcessIT {
    private static final Duration END = TestCluster.FORMING;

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
        GivenDatabase.start(cluster, first, login, cluster.directory().resolve("first"));
        cluster.awaitConverged(TestCluster.FORMING);
    }

    private Node startSecond(TestCluster cluster) {
        Node second = new Node("r1", cluster.directory().resolve("second-" + started++));
        GivenDatabase.start(cluster, second, login, second.dataDirectory());
        return second;
    }

    @Test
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
            PausedReads reads = new PausedReads(first, "fresh", "linearizable");
            int said = first.process().output().size();

            cluster.resume("r1");
            reads.assertNotStale("new");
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
            GivenDatabase.start(cluster, second, login, second.dataDirectory());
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
                () -> second.linesWith("waiting for that session to end") > 0);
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

    @Test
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
                    () -> first.linesWith("holds the database locks") > 0);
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
