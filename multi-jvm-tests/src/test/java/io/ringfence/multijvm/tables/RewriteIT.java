package io.ringfence.multijvm.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three nodes finish a migration and remove a kind under writes, and lose a leader meanwhile. A
 * table with a history follows all of it.
 */
@Tag("release")
class RewriteIT {
    private static final int IDLE = 3_000;
    private static final int FILLERS = 16;

    private TestCluster cluster;
    private MemoDatabase database;
    private MemoCluster nodes;
    private MemoLoad load;

    @Test
    void aRewriteOutlastsAKillAndTheNextReleaseRollsOut() throws InterruptedException {
        try (TestCluster own = TestCluster.prepare(MemoCluster.plan("rewrite"));
                MemoDatabase reports = new MemoDatabase(own.directory().resolve("reports"))) {
            cluster = own;
            database = reports;
            nodes = new MemoCluster(cluster, database.login(), 2);
            load = new MemoLoad(cluster, nodes);
            try {
                run();
            } catch (RuntimeException | AssertionError e) {
                throw cluster.withLogs(new AssertionError(e));
            } finally {
                cluster.killAll();
                load.close();
            }
        }
    }

    private void run() {
        nodes.withNotes();
        nodes.startAll();
        Workers.runOnce(
                FILLERS,
                worker -> {
                    for (int n = worker; n < IDLE; n += FILLERS) load.write("idle" + n, false);
                });
        load.start(1);
        rollOutTheNextRelease();
        Await.until(
                "the activation has reached each partition",
                TestCluster.FORMING,
                () -> database.count("memos WHERE revision = 1") == 0);

        killALeaderDuringARewrite();
        assertThat(nodes.run("rewrite", "memo").toString()).contains("have revision 2");
        assertThat(nodes.run("rewrite", "note", "--remove").toString()).contains("is empty");
        rollOutTheNextRelease();
        compare();

        // Its replicas start from snapshots, because the earlier shapes would refuse its release.
        load.held(() -> nodes.avoid("r3"));
        nodes.wipe("r3");
        nodes.start("r3");
        nodes.awaitServing();
        compare();
        assertThat(nodes.run("status").toString()).doesNotContain("waiting for", "degraded");
    }

    private void rollOutTheNextRelease() {
        nodes.release();
        for (String node : MemoCluster.NODES) {
            load.held(() -> nodes.avoid(node));
            cluster.stop(node);
            nodes.start(node);
            nodes.awaitServing();
            load.awaitMore();
        }
    }

    /** The conversions go on under the next leader, and only the last step needs all nodes. */
    private void killALeaderDuringARewrite() {
        String leader = nodes.leaderOf(1);
        load.held(() -> nodes.avoid(leader));
        NodeProcess rewrite = nodes.launch("rewrite", "memo");
        String conversions = "memos_history WHERE command = 'Rewrite'";
        cluster.await("the rewrite has started", () -> database.count(conversions) > 0);
        cluster.kill(leader);

        assertThat(rewrite.exitCode(Duration.ofMinutes(5))).isNotZero();
        assertThat(rewrite.errorOutput().toString()).contains("incomplete, so repeat it", leader);
        Await.until(
                "each idle entity was converted once",
                TestCluster.FORMING,
                () -> database.count(conversions + " AND key LIKE 'idle%'") >= IDLE);
        nodes.start(leader);
        nodes.awaitServing();
    }

    private void compare() {
        load.awaitMore();
        load.held(
                () -> {
                    nodes.awaitStatuses(
                            "the table is up to date",
                            all -> all.allMatch(status -> status.startsWith("lacks 0")));
                    assertThat(nodes.scan()).isEqualTo(load.versions());
                    assertThat(database.versions("memos")).isEqualTo(load.versions());
                    assertThat(database.count("memos_history WHERE gap AND key IS NOT NULL"))
                            .isZero();
                });
    }
}
