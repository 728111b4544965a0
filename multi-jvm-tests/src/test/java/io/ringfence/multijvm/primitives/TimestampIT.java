package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.MixedPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Timestamps and leases on nodes whose clocks all differ, and which use TLS. */
@SharesCluster(last = true)
class TimestampIT {
    private static final Duration AT_MOST = TestCluster.FAILOVER;
    private static final int TAKEN_BETWEEN = 40;

    /** Far above the lease's 3 s, and far below the clock skew. */
    private static final Duration END = TestCluster.FORMING;

    @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(MixedPlan.PLAN);

    @Test
    @DisplayName(
            "C8 leaders are killed, and new ones have clocks that are behind: timestamps strictly"
                + " increase, for all clients together, and a lease expires long before the clocks"
                + " catch up")
    void timestampsIncreaseOverLeaders(TestCluster cluster) {
        assertHealthNamesTheOuterClocks(cluster);
        ReplicaView right = cluster.awaitLeaderAt("r1");
        NodeClient client = cluster.node("r2").client();
        try (TimestampLoad load = TimestampLoad.start(cluster, 4)) {
            load.awaitMore(TAKEN_BETWEEN, -1);
            Await.done("a key is attached to the lease", () -> attach(client));
            cluster.kill(right.replica());
            load.awaitMore(TAKEN_BETWEEN, right.servingEpoch());
            awaitExitNoticed(cluster, cluster.node(right.replica()));
            cluster.await("the key is gone", END, () -> client.get("alive").isRejected(404));
            cluster.await("b has the lease", END, () -> acquire(client, "b", 60_000).isDone());

            cluster.start(right.replica());
            ReplicaView behind = cluster.awaitLeaderAbove(right.servingEpoch(), AT_MOST);
            assertThat(behind.replica()).isIn("r2", "r3");
            cluster.awaitBack(right.replica(), TestCluster.FORMING);
            cluster.kill(behind.replica());
            load.awaitMore(TAKEN_BETWEEN, behind.servingEpoch());
            Timestamps taken = load.stop();
            Report.line("timestamps: %d requests in %d epochs", taken.all().size(), taken.epochs());
            assertThat(taken.violation()).isEmpty();
            assertThat(taken.epochs()).isGreaterThanOrEqualTo(3);
        }
    }

    /** The idle connection detects an exit over TLS too, so the failover waits for no timeout. */
    private static void awaitExitNoticed(TestCluster cluster, Node killed) {
        String seen = "the process at akka://ringfence@" + killed.address() + " has ended";
        cluster.await(
                "both others say: " + seen,
                AT_MOST,
                () ->
                        cluster.others(killed.replica()).stream()
                                .allMatch(node -> node.linesWith(seen) > 0));
    }

    private static void assertHealthNamesTheOuterClocks(TestCluster cluster) {
        NodeClient client = cluster.node("r3").client();
        String warning =
                "Warning: the clock of r1 is 20 min ahead of the agreed time; the clock of r3 is 30"
                        + " min behind the agreed time";
        cluster.await(
                "health names r1 and r3",
                END,
                () -> {
                    Answer<JsonNode> all = client.raw("GET", "/v1/cluster", new byte[0]);
                    return all.isDone()
                            && all.done().at("/health/summary").asText().endsWith(warning);
                });
    }

    /** On a busy machine the lease may expire between the two requests. */
    private static Answer<JsonNode> attach(NodeClient client) {
        Answer<JsonNode> granted = acquire(client, "a", 3_000);
        if (!granted.isDone()) return granted;
        JsonNode token = granted.done().required("token");
        String target =
                "/v1/registry/alive?lease=time&token=%s/%s"
                        .formatted(token.required("epoch"), token.required("index"));
        return client.raw("PUT", target, "here".getBytes(StandardCharsets.UTF_8));
    }

    private static Answer<JsonNode> acquire(NodeClient client, String holder, long ttlMillis) {
        String body = "{\"holder\":\"%s\",\"ttlMillis\":%d}".formatted(holder, ttlMillis);
        return client.raw("POST", "/v1/leases/time", body.getBytes(StandardCharsets.UTF_8));
    }
}
