package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.SessionLoad;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replicas keep 50 entries behind a snapshot, which they take every 200. */
@SharesCluster
class SessionIT {
    private static final int CLIENTS = 16;
    private static final int KILLS_MAX = 30;
    private static final int PAST_THE_LOG = 100;
    private static final Duration WRITING = Duration.ofMinutes(3);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.SHORT_LOG);

    @Test
    @DisplayName(
            "C1 V13 a leader is killed before it responds: a write that is retried in its session"
                    + " is applied once, also by a replica that was rebuilt from a snapshot")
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

        Node rebuilt = rebuildTheKilledNode(cluster);
        cluster.awaitLeaderAt(rebuilt.replica());

        Attempt first = repeated.getValue();
        assertThat(rebuilt.client().put(first.key(), first.value(), repeated.getKey()).done())
                .isEqualTo(first.written());
        tally.verify(rebuilt.client());
    }

    /** The node is ready only when its replica votes again. */
    private static Node rebuildTheKilledNode(TestCluster cluster) {
        Node node = cluster.nodes().stream().filter(n -> !n.isRunning()).findFirst().orElseThrow();
        cluster.snapshot();
        cluster.killAndWipe(node.replica());
        cluster.start(node.replica());
        cluster.await(
                node.replica() + " is ready",
                TestCluster.FORMING,
                () -> node.get("/health/ready").path("ready").asBoolean());
        assertThat(Await.done("it responds", node.client()::status).role())
                .isIn("follower", "leader");
        Metrics metrics = new Metrics(Await.done("it has metrics", node.client()::metrics));
        assertThat(metrics.value("ringfence_chunk_bytes_total", "way=\"received\"")).isPositive();
        return node;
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
        assertThat(cluster.forClients()).as("while no node is responsive").isNotEmpty();
        followers.forEach(Node::resume);
        return killedNanos;
    }
}
