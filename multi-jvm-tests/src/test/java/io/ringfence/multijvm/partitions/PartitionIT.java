package io.ringfence.multijvm.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Link;
import io.ringfence.multijvm.harness.Network;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Gateway;
import io.ringfence.multijvm.harness.load.HistoryCheck;
import io.ringfence.multijvm.harness.load.HistoryLoad;
import io.ringfence.multijvm.harness.load.HttpGateway;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Partitions between nodes, while clients reach all of them. */
@SharesCluster
class PartitionIT {
    /** The clients with lease reads. Twice as many have linearizable reads. */
    private static final int CLIENTS = 2;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.NETWORK);

    /** How the leader loses the others. */
    enum Loss {
        /** No traffic arrives in either direction. */
        BLACK_HOLE {
            @Override
            void befall(Network network, String leader) {
                network.isolate(leader, Link.State.BLACK_HOLE);
            }
        },
        /** Their connections break, and new ones are refused. */
        CUT {
            @Override
            void befall(Network network, String leader) {
                network.isolate(leader, Link.State.CUT);
            }
        },
        /** The others receive the leader's traffic, but it receives none. */
        DEAF {
            @Override
            void befall(Network network, String leader) {
                for (String other : others(leader)) {
                    network.link(other, leader).set(Link.State.BLACK_HOLE);
                }
            }
        },
        /** The leader receives the others' traffic, but they receive none. */
        MUTE {
            @Override
            void befall(Network network, String leader) {
                for (String other : others(leader)) {
                    network.link(leader, other).set(Link.State.BLACK_HOLE);
                }
            }
        };

        abstract void befall(Network network, String leader);

        private static List<String> others(String leader) {
            return Stream.of("r1", "r2", "r3").filter(node -> !node.equals(leader)).toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName(
            "C5, F10, F12, G5 a leader is partitioned: the others continue without it, and it"
                    + " returns")
    void theMajorityContinues(Loss loss, TestCluster cluster) {
        ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
        String prefix = "f10-" + loss;
        long joinings = joinings(cluster);
        List<Gateway> gateways =
                new ArrayList<>(HttpGateway.several(cluster, CLIENTS, CLIENTS, "lease"));
        gateways.addAll(HttpGateway.several(cluster, 2 * CLIENTS, 2 * CLIENTS));
        try (WriteLoad load = WriteLoad.startPinned(cluster, prefix, 1, 60);
                HistoryLoad asking = HistoryLoad.start(cluster, prefix + "-history", gateways)) {
            load.awaitMore(30, TestCluster.FAILOVER);
            loss.befall(cluster.network(), old.replica());
            load.awaitAcknowledgedAbove(old.servingEpoch(), TestCluster.FAILOVER);
            load.awaitMore(30, TestCluster.FAILOVER);
            ReplicaView next = cluster.awaitLeaderAbove(old.servingEpoch(), TestCluster.FAILOVER);
            assertThat(next.replica()).isNotEqualTo(old.replica());
            if (loss == Loss.BLACK_HOLE) {
                // The old leader is not downed on its own side, so two leader actors exist at once.
                assertThat(cluster.node(old.replica()).view()).get().matches(ReplicaView::isPlaced);
            }
            cluster.network().heal();
            long healed = System.nanoTime();
            load.awaitMore(30, TestCluster.FAILOVER);
            asking.awaitMore(100, TestCluster.FAILOVER);
            HistoryCheck.ofShort(asking.stop(), "PartitionIT-" + loss);
            Tally tally = load.stop();
            Duration gap = gap(tally, cluster.others(old.replica()), old.servingEpoch());
            Report.line(
                    "leader lost the others, %s: gap at these %d ms, %s",
                    loss, gap.toMillis(), tally);
            ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
            long back = (System.nanoTime() - healed) / 1_000_000;
            Report.line("all are level %d ms after the network was whole again", back);
            assertThat(leader.servingEpoch()).as("one change").isEqualTo(next.servingEpoch());
            tally.verify(cluster);
        }
        // A refused connection means that the process has exited, and then no margin applies.
        if (loss != Loss.CUT) {
            assertThat(joinings(cluster)).as("new actor systems").isEqualTo(joinings);
        }
    }

    private static long joinings(TestCluster cluster) {
        return cluster.nodes().stream().mapToLong(Node::joinings).sum();
    }

    /** The gap for clients of those nodes. Clients of the partitioned node just time out. */
    private static Duration gap(Tally tally, List<Node> nodes, long epoch) {
        return tally.at(nodes.stream().map(Node::replica).toList()).gapAfter(epoch);
    }
}
