package io.ringfence.multijvm.members;

import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node comes back under its name at another address, as a pod does. */
@Tag("release")
class MovedNodeIT {
    /** Java and Akka would each cache the old address for 30 s. */
    private static final Duration TARGET = Duration.ofSeconds(15);

    private final TestCluster cluster =
            TestCluster.prepare(ClusterPlan.three("moved").withProfile("default"));

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    @DisplayName("the others find a node whose name has another address now")
    void theOthersFindItAtItsNewAddress() throws IOException {
        try {
            Files.createDirectories(cluster.directory());
            name("127.0.0.1");
            for (Node node : cluster.nodes()) start(node, "127.0.0.1");
            cluster.awaitConverged(TestCluster.FORMING);
            Node moved = cluster.node("r2");
            cluster.stop("r2");
            name("127.0.0.2");
            start(moved, "127.0.0.2");
            cluster.await("r2 answers", TestCluster.FORMING, () -> moved.view().isPresent());
            long began = System.nanoTime();
            cluster.awaitBack("r2", TestCluster.FORMING);
            Report.time("r2 is found", Duration.ofNanos(System.nanoTime() - began), TARGET);
        } catch (RuntimeException | AssertionError e) {
            throw cluster.withLogs(e);
        }
    }

    private Path hosts() {
        return cluster.directory().resolve("hosts");
    }

    private void name(String addressOfR2) throws IOException {
        Files.writeString(
                hosts(),
                "127.0.0.1 localhost\n127.0.0.1 r1.test\n%s r2.test\n127.0.0.1 r3.test\n"
                        .formatted(addressOfR2));
    }

    private void start(Node node, String address) {
        List<String> words = new ArrayList<>(cluster.arguments(node));
        words.set(words.indexOf("--host") + 1, node.replica() + ".test");
        words.set(
                words.indexOf("--seeds") + 1,
                cluster.nodes().stream()
                        .map(n -> n.replica() + ".test:" + n.port())
                        .collect(Collectors.joining(",")));
        words.addAll(List.of("--bind", address + ":" + node.port()));
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Djdk.net.hosts.file=" + hosts());
        // This replaces the 30 s, so a node that relied on the default would never find r2.
        jvm.add("-Dsun.net.inetaddr.ttl=86400");
        node.start(words, jvm);
    }
}
