package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import io.ringfence.sample.CounterEntities;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Entities, their timers and their waiting events are upgraded from the last release, and their
 * segments suffer faults. All of that happens under load, and a node leads after its fault, so that
 * its segments are read. Idempotency keys wait for the upgrade, and are repeated at all nodes while
 * the leader is killed.
 */
class SegmentsIT {
    private static final int FEW = 2_000;

    private final Path today = NodeProcess.jar();
    private Path earlier;
    private CounterCluster counters;
    private TestCluster cluster;
    private Node r1;
    private Node r2;
    private Node r3;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    private void prepare(String name, int count) throws IOException {
        earlier = released().jar();
        counters = new CounterCluster(name, count);
        cluster = counters.cluster;
        r1 = cluster.node("r1");
        r2 = cluster.node("r2");
        r3 = cluster.node("r3");
    }

    @AfterEach
    void end() {
        if (counters != null) counters.close();
    }

    /**
     * Starts cost most of the time, so two nodes begin on this build, and each start has several
     * uses.
     */
    @Test
    @DisplayName("E15 neither an upgrade nor a fault of the segments reaches a client")
    void noFaultOfASegmentReachesAClient() throws IOException {
        prepare("segments", FEW);
        counters.start(r1, today);
        counters.start(r2, today);
        counters.start(r3, earlier);
        fillThroughTheRelease();
        // The clients write only to the first segment, so the others stay.
        counters.startLoad(FEW / 10);
        counters.awaitKeyRejectedAt(r1);
        rollBackAndActivate(
                node -> {
                    node.kill();
                    counters.detachDatabase(node);
                });

        // Only r2 still has the embedded database, and so a single copy of its segments.
        counters.lead(r2);
        counters.repeatKeysDuring(() -> killDuringASnapshot(r2));
        fetchOnlyWhatIsMissing(r2);
        damage(r1, "was repaired from the database");
        damage(r2, "Check the disk of");
        assertNoQuarantine(r1, r2, r3);
        wipeAndKillDuringTheTransfer(r2);

        counters.snapshot();
        counters.awaitRequests();
        counters.stopLoad();
        long quarantines = r2.linesWith("CRITICAL");
        cluster.killAll();
        cluster.nodes().forEach(node -> TestCluster.delete(counters.directory(node).getParent()));
        counters.startAfterTheTimers();
        counters.check();
        assertNoQuarantine(r1, r3);
        assertThat(r2.linesWith("CRITICAL")).isEqualTo(quarantines);
    }

    @Test
    @Tag("release")
    @DisplayName("E15 a million entities and their timers are upgraded, rolled back and upgraded")
    void aMillionEntitiesAreUpgraded() throws IOException {
        int count = Integer.getInteger("entities", 1_000_000);
        prepare("segments-upgrade", count);
        cluster.nodes().forEach(node -> counters.start(node, earlier));
        fillThroughTheRelease();
        counters.startLoad(count);
        for (Node node : List.of(r1, r2)) {
            counters.stop(node);
            restart(node, today);
        }
        rollBackAndActivate(counters::stop);

        counters.stopLoad();
        cluster.killAll();
        counters.startAfterTheTimers();
        counters.check();
        assertNoQuarantine(r1, r2, r3);
    }

    @Test
    @Tag("release")
    @DisplayName("E15 backups of the last release and of this build have all entities and timers")
    void backupsOfBothFormatsAreRestored() throws IOException {
        prepare("segments-backups", FEW);
        cluster.nodes().forEach(node -> counters.start(node, earlier));
        fillThroughTheRelease();
        counters.backUpAndRestore(earlier, "released");

        cluster.nodes().forEach(node -> counters.start(node, today));
        counters.awaitFormat(6);
        counters.setTimers();
        counters.startLoad(FEW);
        counters.awaitRequests();
        counters.stopLoad();
        counters.backUpAndRestore(today, "segments");

        counters.startAfterTheTimers();
        counters.check();
        assertNoQuarantine(r1, r2, r3);
    }

    private void fillThroughTheRelease() {
        counters.lead(r3);
        counters.fill();
        counters.setTimers();
        counters.snapshot();
        Report.line("the release has created the counters");
    }

    /**
     * Starts with r1 and r2 on this build.
     *
     * @param ending ends a process of the release, before its upgrade
     */
    private void rollBackAndActivate(Consumer<Node> ending) {
        counters.serveFrom(r1);
        counters.awaitKeyRejectedAt(r1);
        counters.setTimers();
        counters.snapshot();
        counters.awaitRequests();
        counters.stop(r1);
        restart(r1, earlier);
        counters.snapshot();
        ending.accept(r1);
        restart(r1, today);
        counters.awaitFormat(5);
        ending.accept(r3);
        restart(r3, today);
        counters.awaitFormat(6);
        counters.setTimers();
        assertThat(Login.to(r2).column("SELECT event_ser_manifest FROM event_journal"))
                .as("the journal has compressed rows")
                .contains("E8:EntriesAppended");
        counters.snapshotEqualSegments();
        counters.setTimers();
        counters.awaitRequests();
        Report.line("data format 6 is active, with %d segments", counters.segments(r2).size());
    }

    /** The lock holds the head back, so the kill leaves segments that no snapshot lists. */
    private void killDuringASnapshot(Node node) {
        List<String> before = counters.segments(node);
        Login.to(node)
                .during(
                        "LOCK TABLE ringfence_chunk IN SHARE MODE",
                        () -> {
                            counters.requestSnapshot();
                            counters.await(
                                    "a new segment is written",
                                    () -> !before.containsAll(counters.segments(node)));
                            node.kill();
                        });
    }

    /** The others compact their logs while the node is down. */
    private void fetchOnlyWhatIsMissing(Node node) {
        counters.awaitRequests();
        long missed = CounterCluster.status(counters.leader()).required("commitIndex").asLong();
        counters.await(
                "the logs are compacted",
                () -> {
                    counters.snapshot();
                    return cluster.others(node.replica()).stream()
                            .allMatch(
                                    other ->
                                            CounterCluster.status(other)
                                                            .path("retainedFrom")
                                                            .asLong()
                                                    > missed);
                });

        counters.start(node, today);
        counters.await(
                "the follower has the snapshot",
                () -> CounterCluster.is(node, view -> view.snapshotIndex() > missed));
        double received = CounterCluster.receivedBytes(node);
        Report.line("the follower that lagged has fetched %.0f bytes", received);
        assertThat(received).isPositive().isLessThan(CounterEntities.PADDING_BYTES * 0.6);
    }

    /**
     * Damages one segment, and deletes another. The node has not led since it got them, so it has
     * not cached their pages.
     */
    private void damage(Node node, String logged) throws IOException {
        List<Path> largest =
                counters.segments(node).stream()
                        .map(counters.directory(node)::resolve)
                        .sorted(Comparator.comparingLong(file -> -file.toFile().length()))
                        .limit(2)
                        .toList();
        try (RandomAccessFile file = new RandomAccessFile(largest.get(0).toFile(), "rw")) {
            for (long at = file.length() / 10; at < file.length() * 9 / 10; at += 10_000) {
                file.seek(at);
                file.write('y');
            }
        }
        Files.delete(largest.get(1));
        // Only a leader reads the segments before the scrub comes round.
        counters.await(
                "the segments are intact again",
                () -> {
                    counters.tryToLead(node);
                    return largest.stream().allMatch(this::isIntact);
                });
        counters.await(node.replica() + " reports the damage", () -> node.hasLogged(logged));
        counters.serveFrom(node);
        Report.line("%s has its segments again", node.replica());
    }

    /** Whether a merge has replaced the segment, or its file is like that of r3. */
    private boolean isIntact(Path segment) {
        try {
            return Files.mismatch(segment, counters.directory(r3).resolve(segment.getFileName()))
                    < 0;
        } catch (NoSuchFileException e) {
            return !counters.segments(r3).contains(segment.getFileName().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats until the signal arrives in time. The node continues with an external database. */
    private void wipeAndKillDuringTheTransfer(Node node) {
        counters.lead(r3);
        boolean incomplete = false;
        for (int attempt = 0; attempt < 5 && !incomplete; attempt++) {
            cluster.killAndWipe(node.replica());
            counters.start(node, today);
            long deadline = System.nanoTime() + TestCluster.FORMING.toNanos();
            while (counters.segments(node).isEmpty() && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(2_000_000);
            }
            node.kill();
            long bytes =
                    counters.segments(node).stream()
                            .mapToLong(
                                    name ->
                                            counters.directory(node)
                                                    .resolve(name)
                                                    .toFile()
                                                    .length())
                            .sum();
            incomplete = 0 < bytes && bytes < CounterEntities.PADDING_BYTES;
        }
        assertThat(incomplete).as("the kill has interrupted the transfer").isTrue();
        counters.detachDatabase(node);
        restart(node, today);
    }

    private void restart(Node node, Path jar) {
        counters.start(node, jar);
        counters.serveFrom(node);
        Report.line("%s leads after its restart", node.replica());
    }

    private static void assertNoQuarantine(Node... nodes) {
        for (Node node : nodes) {
            assertThat(node.process().output()).noneMatch(line -> line.contains("CRITICAL"));
        }
    }
}
