package io.ringfence.multijvm.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Incarnations;
import io.ringfence.multijvm.harness.Incarnations.Incarnation;
import io.ringfence.multijvm.harness.Leadership;
import io.ringfence.multijvm.harness.MixedPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import io.ringfence.sample.Counting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator transfers leadership under load, in actor systems that also have other work. */
@SharesCluster
class MovingLeaderIT {
    private static final int MOVES = Integer.getInteger("moves", 4);

    /** For measurements: the transfers run twice, and the first round is not reported. */
    private static final boolean WARM_UP = Boolean.getBoolean("warm-up");

    private static final int CLIENTS = 8;
    private static final int WRITES_PER_SECOND = Integer.getInteger("writes.per-second", 80);
    private static final int WRITES_BETWEEN = WRITES_PER_SECOND;

    /** The clients' request timeout. */
    private static final Duration CLIENT = Duration.ofSeconds(30);

    private static final Duration OPERATOR = Duration.ofSeconds(60);

    private static final Duration GAP_TARGET = Duration.ofSeconds(2);

    @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(plan());

    /** A run that measures has nodes without TLS. */
    private static ClusterPlan plan() {
        if (Await.RELAXED) return MixedPlan.PLAN;
        return MixedPlan.withSharding(ClusterPlan.three("moving").patient());
    }

    @Test
    @DisplayName(
            "G2 transfers and step-downs under load: no error, no member leaves, and"
                    + " sharded entities beside the replicas keep what they have in memory")
    void noMemberLeavesDuringALeadershipTransfer(TestCluster cluster) {
        Map<String, Incarnation> lives = Incarnations.of(cluster, cluster.nodes()).ofNodes();
        Map<String, Integer> counted = new HashMap<>();
        for (Node node : cluster.nodes()) {
            // Earlier counts may be from an actor system that the node replaced to join the others.
            int earlier = counts(node).size();
            cluster.await(
                    "the entity counts", TestCluster.FORMING, () -> counts(node).size() > earlier);
            counted.put(node.replica(), counts(node).size());
        }
        if (WARM_UP) move(cluster, "warm-up");
        for (Duration gap : move(cluster, "moves")) Report.time("a move", gap, GAP_TARGET);

        assertThat(Incarnations.of(cluster, cluster.nodes()).ofNodes()).isEqualTo(lives);
        for (Node node : cluster.nodes()) {
            int before = counts(node).size();
            cluster.await("it counts on", TestCluster.FORMING, () -> counts(node).size() > before);
            List<Long> counts = counts(node);
            // A restarted entity would count from 1.
            List<Long> meanwhile = counts.subList(counted.get(node.replica()), counts.size());
            assertThat(meanwhile).as("at " + node.replica()).isNotEmpty().doesNotContain(1L);
        }
    }

    /** How long nothing was acknowledged around each transfer. */
    private static List<Duration> move(TestCluster cluster, String prefix) {
        List<Long> epochs = new ArrayList<>();
        try (WriteLoad load =
                WriteLoad.startPatient(cluster, prefix, CLIENTS, WRITES_PER_SECOND, CLIENT)) {
            for (int move = 0; move < MOVES; move++) {
                load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
                ReplicaView old = cluster.awaitLeader(TestCluster.FAILOVER);
                epochs.add(old.servingEpoch());
                move(cluster, old.replica(), move);
            }
            load.awaitMore(WRITES_BETWEEN, TestCluster.FAILOVER);
            Tally tally = load.stop();
            Report.line("%s: %s", prefix, tally);
            assertThat(tally.errors()).isEmpty();
            tally.verify(cluster);
            return epochs.stream().map(tally::gapAfter).toList();
        }
    }

    private static void move(TestCluster cluster, String old, int number) {
        boolean named = number % 2 == 0;
        Node next = cluster.others(old).get(0);
        // Each kind of request goes to the leader's node, and to another one.
        NodeClient client = (number % 4 < 2 ? next : cluster.node(old)).client().within(OPERATOR);
        if (named) {
            String to = "{\"to\":\"" + next.replica() + "\"}";
            Leadership after = Await.done("it is transferred", () -> client.lead("transfer", to));
            assertThat(after.leader()).isEqualTo(next.replica());
        } else {
            assertThat(client.lead("step-down", "").done().leader()).isNotEqualTo(old);
        }
    }

    /** The counts of the entity beside the replica, across restarts. */
    private static List<Long> counts(Node node) {
        String prefix = Counting.prefix("ringfence");
        return node.process().output().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Long.parseLong(line.substring(prefix.length())))
                .toList();
    }
}
