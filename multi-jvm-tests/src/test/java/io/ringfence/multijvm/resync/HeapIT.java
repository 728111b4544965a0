package io.ringfence.multijvm.resync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A state that is overwritten faster than its snapshot is written, in a heap too small for both.
 */
@Tag("release")
class HeapIT {
    private static final int NODES = Integer.getInteger("heap.nodes", 1);
    private static final int MEBIBYTES = Integer.getInteger("heap.mebibytes", 128);

    /** Each value has 100 kB. */
    private static final int KEYS = Integer.getInteger("heap.keys", 300);

    private static final String LARGE = "x".repeat(100_000);
    private static final int WRITES_MAX = 20 * KEYS;

    /** Enough rejections to show that the condition persists. Each first waits for its timeout. */
    private static final int REFUSED = 3;

    private static final int TOO_MANY = 429;
    private static final Duration SNAPSHOT = Duration.ofMinutes(5);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    (NODES == 1 ? ClusterPlan.one("heap") : ClusterPlan.three("heap"))
                            .patient()
                            .withJvm(
                                    "-Xmx" + MEBIBYTES + "m",
                                    "-XX:+ExitOnOutOfMemoryError",
                                    // So that Akka's snapshot is due while the heap is full.
                                    "-Dringfence.retention.akka-snapshot-size=64MiB",
                                    "-Dringfence.chunk-store.written-bytes-per-second=1MiB"));

    @Test
    @DisplayName("writes are rejected before the heap is full, and accepted again afterwards")
    void writesAreRejectedBeforeTheHeapIsFull(TestCluster cluster) {
        Node node = cluster.node(cluster.awaitLeader(TestCluster.FORMING).replica());
        NodeClient client = node.client();
        Map<String, String> acknowledged = new LinkedHashMap<>();
        int refused = 0;
        int number = 0;
        for (; refused < REFUSED && number < WRITES_MAX; number++) {
            String key = "large/" + number % KEYS;
            String value = number + LARGE;
            Answer<Written> answer = client.within(Duration.ofSeconds(2)).put(key, value);
            if (answer.isRejected(TOO_MANY)) {
                refused++;
            } else {
                answer.done();
                acknowledged.put(key, value);
            }
        }
        Report.line("Heap: %d writes of 100 kB, %d of them refused", number, refused);
        assertThat(refused).isPositive();

        cluster.await("its snapshot is written", SNAPSHOT, () -> hasSnapshot(cluster));
        cluster.await("it takes writes again", SNAPSHOT, () -> client.put("after", "x").isDone());
        for (Map.Entry<String, String> each : acknowledged.entrySet()) {
            Value stored = client.get(each.getKey()).done();
            assertThat(new String(stored.bytes(), UTF_8)).isEqualTo(each.getValue());
        }
    }

    private static boolean hasSnapshot(TestCluster cluster) {
        return cluster.views().stream().anyMatch(view -> view.snapshotIndex() > 0);
    }
}
