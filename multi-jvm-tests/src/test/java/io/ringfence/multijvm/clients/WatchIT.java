package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.WatchJvm;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class WatchIT {
    private static final Duration TOLD = TestCluster.FORMING;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "C7 the leader is killed, and then the node that serves the watch: each change is"
                    + " delivered once and in order")
    void eachChangeIsDeliveredOnce(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        Node serving = cluster.others(leader.replica()).get(0);
        long from = leader.commitIndex() + 1;
        String prefix = "watched-" + from;
        try (WatchJvm watch = WatchJvm.start(cluster, serving, prefix + "/", from);
                WriteLoad load = WriteLoad.start(cluster, prefix, 2, 50)) {
            cluster.await("the watch is told something", TOLD, () -> !watch.changes().isEmpty());
            cluster.kill(leader.replica());
            load.awaitAcknowledgedAbove(leader.servingEpoch(), TestCluster.FAILOVER);
            cluster.start(leader.replica());
            cluster.await(
                    leader.replica() + " serves again",
                    TestCluster.FORMING,
                    () -> cluster.node(leader.replica()).client().list("", 1).isDone());
            cluster.kill(serving.replica());
            load.awaitMore(50, TestCluster.FAILOVER);
            Tally tally = load.stop();

            Node left = cluster.node(leader.replica());
            cluster.await(
                    "the watch is told of each key that is there, once and in order",
                    TOLD,
                    () -> watch.changes().equals(kept(left, prefix)));
            Report.line("a watch over two kills: %d changes, %s", watch.changes().size(), tally);
            assertThat(watch.changes())
                    .containsAll(tally.acknowledged().stream().map(WatchIT::change).toList());
            assertThat(watch.errorOutput())
                    .anyMatch(line -> line.contains("retrying at another node"));
        }
    }

    /** Each key is written once: its version is the index of its only change. */
    private static List<WatchJvm.Change> kept(Node node, String prefix) {
        return node.client().listAll(prefix + "/").stream()
                .map(item -> new WatchJvm.Change(item.key(), item.version()))
                .sorted(Comparator.comparingLong(WatchJvm.Change::index))
                .toList();
    }

    private static WatchJvm.Change change(Attempt attempt) {
        return new WatchJvm.Change(attempt.key(), attempt.written().index());
    }
}
