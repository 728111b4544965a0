package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Rebuilds with a faulty {@code apply}, skipped snapshots, and nodes that are killed. */
@Tag("release")
class RebuildsIT {
    private static final List<String> ALL = List.of("r1", "r2", "r3");
    private static final String LOCK_CHUNKS =
            "SET idle_in_transaction_session_timeout = 0; LOCK TABLE ringfence_chunk";

    private Tills tills;
    private TestCluster cluster;

    @BeforeEach
    void prepare(TestInfo test) {
        cluster =
                TestCluster.prepare(
                        Tills.plan("till-" + test.getTestMethod().orElseThrow().getName()));
        tills = new Tills(cluster);
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    @DisplayName("N11 a wrong snapshot that only one replica has does not replace the right state")
    void aLoneSnapshotIsNotCopied() {
        ALL.forEach(tills::start);
        cluster.awaitLeaderAt("r1");
        long total = passASkippedSnapshot();

        cluster.kill("r2");
        tills.start("r2", 1, NodeProcess.jar());
        cluster.await("r2 takes the skipped snapshot", () -> tills.snapshotIndex("r2") == 100);
        cluster.kill("r2");
        tills.start("r2");
        cluster.awaitLeaderAt("r1");
        assertThat(tills.total("r2").orElseThrow()).isLessThan(total);

        cluster.killAndWipe("r3");
        tills.newEpoch();
        tills.start("r3");
        cluster.await("r3 has a snapshot", () -> tills.snapshotIndex("r3") > 0);
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(tills.total("r3")).contains(total);
        tills.snapshot("r1");
        for (String replica : ALL) tills.awaitTotal(replica, total);
        assertThat(cluster.node("r1").hasLogged("r2 differs at")).isTrue();
        assertThat(cluster.node("r1").hasLogged("CRITICAL")).isFalse();
    }

    /** All running replicas have a snapshot after 40 deposits, and skip the one at entry 100. */
    private long passASkippedSnapshot() {
        tills.deposit("r1", 40);
        long at = tills.snapshot("r1", "r2");
        long total = tills.deposit("r1", 80);
        tills.awaitTotal("r2", total);
        assertThat(List.of(tills.snapshotIndex("r1"), tills.snapshotIndex("r2"))).containsOnly(at);
        return total;
    }

    @Test
    @DisplayName("N8 the only node with the newest snapshot dies during a transfer: writes resume")
    void theSourceOfASnapshotDies() {
        ALL.forEach(tills::start);
        cluster.awaitLeaderAt("r1");
        cluster.kill("r3");
        passASkippedSnapshot();
        cluster.kill("r2");
        tills.start("r2");
        cluster.await("r2 takes the skipped snapshot", () -> tills.snapshotIndex("r2") == 100);
        tills.newEpoch();

        Login.to(cluster.node("r1")).during(LOCK_CHUNKS, this::loseTheSourceDuringATransfer);
        cluster.await(
                "a write is done", TestCluster.FAILOVER, () -> tills.tryDeposit("r1").isPresent());
        tills.awaitTotal("r3", tills.deposit("r1", 1));
        assertThat(cluster.node("r1").hasLogged("committed nothing for")).isTrue();
    }

    /** No chunk can be read meanwhile, so the leader has a quorum that commits nothing. */
    private void loseTheSourceDuringATransfer() {
        Login.to(cluster.node("r2"))
                .during(
                        LOCK_CHUNKS,
                        () -> {
                            tills.start("r3");
                            cluster.await("r3 fetches a snapshot", this::r3Fetches);
                            cluster.kill("r2");
                        });
        assertThat(tills.tryDeposit("r1")).isEmpty();
    }

    private boolean r3Fetches() {
        return cluster.node("r3").view().filter(view -> view.resyncIndex() > 0).isPresent();
    }

    @Test
    @DisplayName("N11 leaders of this build and of the last release rebuild each other's replicas")
    void anEarlierBuildRebuildsAndIsRebuilt() throws IOException {
        Path released = ReleasedBuild.get().jar();
        tills.start("r1");
        tills.start("r2", 0, released);
        tills.start("r3", 1, released);
        cluster.awaitLeaderAt("r1");
        long total = tills.deposit("r1", 5);
        tills.snapshot("r1", "r2");
        tills.awaitTotal("r3", total);

        cluster.awaitLeaderAt("r2");
        cluster.killAndWipe("r3");
        tills.start("r3", 1, NodeProcess.jar());
        cluster.awaitConverged(TestCluster.FORMING);
        cluster.await(
                "r3 stays out",
                () -> {
                    tills.deposit("r1", 20);
                    tills.snapshot("r1", "r2");
                    return cluster.node("r3").hasLogged("It stays out");
                });
        assertThat(tills.total("r3")).isEmpty();
        cluster.await("the health says why", () -> health().contains("It stays out"));

        cluster.awaitLeader(TestCluster.FORMING);
        cluster.kill("r3");
        tills.start("r3");
        tills.awaitTotal("r3", tills.deposit("r1", 1));
    }

    private String health() {
        return cluster.node("r1")
                .client()
                .raw("GET", "/v1/cluster", new byte[0])
                .done()
                .findPath("summary")
                .asText();
    }
}
