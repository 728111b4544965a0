package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica's data directory is copied, and the copy is used. */
@Tag("release")
class CopiedReplicaIT {
    private static final Duration END = TestCluster.FORMING;

    /** r1 has to stay the leader while JVMs start, which the profile fast does not allow for. */
    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(ClusterPlan.three("copied").withProfile("default"));

    @Test
    @DisplayName(
            "both copies of r2 are started: the second exits and names the first; with r3 down and"
                    + " r1 killed, every acknowledged write survives")
    void aSecondCopyExits(TestCluster cluster) {
        cluster.awaitLeaderAt("r1");
        Node first = cluster.node("r2");
        Node second = new Node("r2", cluster.directory().resolve("second"));
        cluster.stop("r2");
        copy(first.dataDirectory(), second.dataDirectory());
        cluster.start("r2");
        cluster.awaitConverged(TestCluster.FORMING);
        try (WriteLoad load = WriteLoad.start(cluster, "two-copies", 2, 50)) {
            second.start(cluster.arguments(second));
            assertThat(second.process().exitCode(END)).isEqualTo(1);
            assertThat(second.process().output())
                    .anyMatch(
                            line ->
                                    line.contains("replica r2 runs at akka://ringfence@")
                                            && line.contains(first.address())
                                            && line.contains(second.address()));
            cluster.stop("r3");
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.kill("r1");
            cluster.start("r3");
            cluster.awaitBack("r3", TestCluster.FORMING);
            load.awaitMore(50, TestCluster.FORMING);
            load.stop().verify(cluster.node("r3").client());
        } finally {
            second.kill();
        }
    }

    @Test
    @DisplayName(
            "r2 comes back with an older copy of its data: it does not vote until it was rebuilt")
    void anOlderCopyIsRebuilt(TestCluster cluster) {
        cluster.awaitLeaderAt("r1");
        Path data = cluster.node("r2").dataDirectory();
        Path backup = cluster.directory().resolve("backup");
        cluster.stop("r2");
        copy(data, backup);
        cluster.start("r2");
        cluster.awaitConverged(TestCluster.FORMING);
        try (WriteLoad load = WriteLoad.start(cluster, "older-copy", 2, 50)) {
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.awaitBack("r2", TestCluster.FORMING);
            load.awaitMore(50, TestCluster.FAILOVER);
            cluster.stop("r2");
            TestCluster.delete(data);
            copy(backup, data);
            cluster.start("r2");
            cluster.await(
                    "the leader sees that r2 forgot something",
                    TestCluster.FORMING,
                    () -> cluster.node("r1").linesWith("r2 had acknowledged all up to") > 0);
            load.awaitMore(50, TestCluster.FAILOVER);
            Tally tally = load.stop();
            cluster.awaitConverged(TestCluster.FORMING);
            tally.verify(cluster.node("r2").client());
        }
    }

    /** Preserves permissions, which PostgreSQL checks. */
    private static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            Files.createDirectories(to.getParent());
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
