package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The requests to nodes that run {@link Till}, and skip snapshots while they are busy. */
record Tills(TestCluster cluster) {
    private static final long DEPOSIT_CENTS = 100;

    static ClusterPlan plan(String name) {
        return ClusterPlan.three(name)
                .withProfile("default")
                .withJvm(
                        "-Dringfence.snapshots.every-entries=100",
                        "-Dringfence.snapshots.tail-entries=10",
                        "-Dringfence.snapshots.skip=on",
                        "-Dringfence.leader.silence=15s",
                        "-Dringfence.leader.check-quorum=5s",
                        "-Dakka.cluster.failure-detector.acceptable-heartbeat-pause=15s");
    }

    void start(String replica) {
        start(replica, 0, NodeProcess.jar());
    }

    /**
     * @param lostCents what the node's {@code apply} loses of each deposit
     * @param jar the build of Ringfence
     */
    void start(String replica, long lostCents, Path jar) {
        Application till =
                Application.of(
                        Till.class,
                        node -> List.of(node.dataDirectory(), node.httpPort(), lostCents));
        cluster.start(replica, till.withJar(jar));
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
        String total = cluster.node(replica).process().ask("request", cents);
        return total.equals("-") ? Optional.empty() : Optional.of(Long.valueOf(total));
    }

    void awaitTotal(String replica, long total) {
        cluster.await(replica + " holds " + total, () -> total(replica).equals(Optional.of(total)));
    }

    /** Requests a snapshot, and waits until these replicas have it. Returns its index. */
    long snapshot(String... replicas) {
        return cluster.snapshot(Stream.of(replicas).map(cluster::node).toList());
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
}
