package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.SessionLoad;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replicas keep 50 entries behind a snapshot, which they take every 200. */
@SharesCluster(last = true)
class SessionIT {
    private static final int CLIENTS = 16;
    private static final int KILLS_MAX = 30;
    private static final int PAST_THE_LOG = 500;
    private static final Duration WRITING = Duration.ofMinutes(3);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName(
            "C1 a leader is killed before it responds: a write that is retried in its session is"
                    + " applied once, also after a snapshot was installed")
    void whatIsSentAgainIsAppliedOnce(TestCluster cluster) {
        Map<Ticket, Attempt> all;
        Map.Entry<Ticket, Attempt> repeated;
        try (SessionLoad load = SessionLoad.start(cluster, "c1", CLIENTS)) {
            repeated = answeredBeforeAndAfterAKill(cluster, load);
            load.awaitMore(PAST_THE_LOG, WRITING);
            all = load.stop();
        }
        Tally tally = new Tally("c1", List.copyOf(all.values()));
        Report.line("writes in sessions: %s", tally);
        assertThat(tally.errors()).isEmpty();

        cluster.killAndWipe("r3");
        startAgainLater(cluster);
        cluster.awaitLeaderAt("r3");
        assertThat(again(cluster, repeated).done()).isEqualTo(repeated.getValue().written());
        tally.verify(cluster.node("r3").client());
    }

    /** A write in an entry of the killed leader, whose retry was acknowledged after the kill. */
    private static Map.Entry<Ticket, Attempt> answeredBeforeAndAfterAKill(
            TestCluster cluster, SessionLoad load) {
        for (int kills = 1; kills <= KILLS_MAX; kills++) {
            load.awaitMore(100, WRITING);
            ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
            long killed = killWithEntriesInFlight(cluster, cluster.node(leader.replica()));
            cluster.awaitLeaderAbove(leader.servingEpoch(), TestCluster.FAILOVER);
            load.awaitMore(CLIENTS, WRITING);
            Optional<Map.Entry<Ticket, Attempt>> found =
                    load.done().entrySet().stream()
                            .filter(e -> e.getValue().sentNanos() - killed > 0)
                            .filter(e -> e.getValue().written().epoch() <= leader.servingEpoch())
                            .findFirst();
            Report.line("kill %d: told again what was done before: %s", kills, found);
            if (found.isPresent()) return found.get();
            cluster.start(leader.replica());
            cluster.awaitBack(leader.replica(), TestCluster.FORMING);
        }
        throw new AssertionError("no write was done and not told in " + KILLS_MAX + " kills");
    }

    /** The followers find the entries in their sockets, and the leader cannot respond to them. */
    private static long killWithEntriesInFlight(TestCluster cluster, Node leader) {
        List<Node> followers = cluster.others(leader.replica());
        followers.forEach(Node::pause);
        // A leader that has just lost its quorum appends nothing. The caller then tries again.
        Await.holds(
                Duration.ofSeconds(1),
                () -> leader.view().filter(v -> v.lastIndex() > v.commitIndex()).isPresent());
        leader.kill();
        long killedNanos = System.nanoTime();
        followers.forEach(Node::resume);
        return killedNanos;
    }

    private static Answer<Written> again(TestCluster cluster, Map.Entry<Ticket, Attempt> repeated) {
        Attempt first = repeated.getValue();
        Ticket ticket = repeated.getKey();
        return cluster.node("r3").client().put(first.key(), first.value(), ticket);
    }

    /** Kills all nodes, and starts them with clocks that are ahead. */
    private static void startAgainLater(TestCluster cluster) {
        cluster.killAll();
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Dringfence.clock-offset=10 minutes");
        ClusterPlan.patientSettings().forEach(setting -> jvm.add("-D" + setting));
        cluster.nodes().forEach(node -> node.start(cluster.arguments(node), jvm));
        cluster.nodes().forEach(node -> cluster.awaitBack(node.replica(), TestCluster.FORMING));
    }
}
