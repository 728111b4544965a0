package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Three nodes that run {@link Till}, and skip snapshots while they are busy. */
final class TillCluster implements AutoCloseable {
    static final Duration WITHIN = TestCluster.FORMING;
    static final long DEPOSIT_CENTS = 100;

    private static final List<String> SETTINGS =
            List.of(
                    "logback.configurationFile=io/ringfence/app/logback.xml",
                    "akka.remote.artery.canonical.hostname=127.0.0.1",
                    "ringfence.snapshots.every-entries=100",
                    "ringfence.snapshots.tail-entries=10",
                    "ringfence.snapshots.skip=on",
                    "ringfence.leader.silence=15s",
                    "ringfence.leader.check-quorum=5s",
                    "akka.cluster.failure-detector.acceptable-heartbeat-pause=15s");

    private final TestCluster cluster;
    private int requests;

    TillCluster(String name) {
        this.cluster = TestCluster.prepare(ClusterPlan.three(name));
    }

    TestCluster nodes() {
        return cluster;
    }

    void start(String replica) {
        start(replica, 0, NodeProcess.jar());
    }

    /**
     * @param lostCents what the node's {@code apply} loses of each deposit
     * @param jar the build of Ringfence
     */
    void start(String replica, long lostCents, Path jar) {
        Node node = cluster.node(replica);
        List<String> jvm = new ArrayList<>();
        if (jar.equals(NodeProcess.jar())) jvm.addAll(SharedClasses.options());
        SETTINGS.forEach(setting -> jvm.add("-D" + setting));
        jvm.add("-Dringfence.replica=" + replica);
        jvm.add("-Dakka.remote.artery.canonical.port=" + node.port());
        for (int i = 0; i < cluster.nodes().size(); i++) {
            String address = cluster.nodes().get(i).address();
            jvm.add("-Dakka.cluster.seed-nodes." + i + "=akka://ringfence@" + address);
        }
        Path classes = Path.of("target", "test-classes").toAbsolutePath();
        jvm.addAll(List.of("-cp", jar + File.pathSeparator + classes));
        String directory = node.dataDirectory().toString();
        node.start(
                List.of(Till.class.getName(), directory, "" + node.httpPort(), "" + lostCents),
                jvm);
    }

    /** Deposits that often through the node, and returns the last total. */
    long deposit(String replica, int times) {
        long total = 0;
        for (int i = 0; i < times; i++) {
            total = tryDeposit(replica).orElseThrow(() -> new AssertionError(cluster.describe()));
        }
        return total;
    }

    /** The new total; empty if the deposit was rejected, or its outcome is unknown. */
    Optional<Long> tryDeposit(String replica) {
        return ask(replica, DEPOSIT_CENTS);
    }

    /** The total of the node's own replica; empty if the replica serves no reads. */
    Optional<Long> total(String replica) {
        return ask(replica, 0);
    }

    private Optional<Long> ask(String replica, long cents) {
        NodeProcess process = cluster.node(replica).process();
        String name = "request" + ++requests + " ";
        try {
            OutputStream in = process.input();
            in.write((name + cents + "\n").getBytes(StandardCharsets.UTF_8));
            in.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(process.lastLines(20), e);
        }
        await(replica + " responds", () -> response(process, name).isPresent());
        return response(process, name).filter(total -> !total.equals("-")).map(Long::valueOf);
    }

    private static Optional<String> response(NodeProcess process, String name) {
        return process.output().stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()))
                .findFirst();
    }

    void awaitTotal(String replica, long total) {
        await(replica + " holds " + total, () -> total(replica).equals(Optional.of(total)));
    }

    /** Requests a snapshot, and waits until these replicas have it. Returns its index. */
    long snapshot(String... replicas) {
        long at = Await.done("a snapshot", () -> cluster.node("r1").client().snapshot());
        for (String replica : replicas) {
            await(replica + " has the snapshot", () -> snapshotIndex(replica) >= at);
        }
        return at;
    }

    /** Negative while the node does not respond. */
    long snapshotIndex(String replica) {
        return cluster.node(replica).view().map(ReplicaView::snapshotIndex).orElse(-1L);
    }

    /** A new epoch makes the leader at r1 forget all digests that it has received. */
    void newEpoch() {
        Await.done(
                "a new epoch",
                () ->
                        cluster.node("r1")
                                .client()
                                .within(TestCluster.FAILOVER)
                                .lead("new-epoch", ""));
    }

    boolean hasLogged(String replica, String text) {
        NodeProcess process = cluster.node(replica).process();
        return process.output().stream().anyMatch(line -> line.contains(text))
                || process.errorOutput().stream().anyMatch(line -> line.contains(text));
    }

    void await(String what, BooleanSupplier condition) {
        cluster.await(what, WITHIN, condition);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
