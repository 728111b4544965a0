package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What needs several nodes. {@code RegistryHttpTest} has the routes of the registry. */
@SharesCluster
class RegistryIT {
    private static final int VALUE_BYTES_MAX = 128 * 1024;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName("three nodes form one group: one leads, and each knows all")
    void threeNodesFormOneGroup(TestCluster cluster) {
        ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
        assertThat(leader.groupId()).isNotEmpty();
        for (Node node : cluster.nodes()) {
            // A node that has just started follows the leader before it knows all replicas.
            List<ReplicaView> known = awaitKnowsAll(cluster, node);
            assertThat(known).extracting(ReplicaView::replica).containsExactly("r1", "r2", "r3");
            assertThat(known).extracting(ReplicaView::groupId).containsOnly(leader.groupId());
            assertThat(known).filteredOn(ReplicaView::leads).containsExactly(leader);
            assertThat(known).allMatch(ReplicaView::reachable);
            assertThat(node.client().raw("GET", "/health/ready", new byte[0]).isDone()).isTrue();
        }
    }

    /** Returns the response that matched, because a slow peer is unreachable in the next one. */
    private static List<ReplicaView> awaitKnowsAll(TestCluster cluster, Node node) {
        AtomicReference<List<ReplicaView>> known = new AtomicReference<>();
        cluster.await(
                node.replica() + " knows all replicas",
                TestCluster.FORMING,
                () -> {
                    known.set(node.client().cluster().done());
                    return known.get().stream().filter(ReplicaView::reachable).count() == 3;
                });
        return known.get();
    }

    @Test
    @DisplayName("a write at any node is immediately readable at every node")
    void anyNodeAnswers(TestCluster cluster) {
        List<Long> versions = new ArrayList<>();
        for (Node writer : cluster.nodes()) {
            Written written = writer.client().put("any", "by " + writer.replica()).done();
            versions.add(written.version());
            for (Node reader : cluster.nodes()) {
                Value read = reader.client().get("any").done();
                assertThat(read.text()).isEqualTo("by " + writer.replica());
                assertThat(read.version()).isEqualTo(written.version());
                assertThat(read.epoch()).isEqualTo(written.epoch());
            }
        }
        assertThat(versions).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @DisplayName("a deleted key is gone at every node, and its version is never reused")
    void aDeletedKeyIsGone(TestCluster cluster) {
        NodeClient client = cluster.node("r1").client();
        Written written = client.put("gone", "soon").done();
        assertThat(client.delete("gone", Condition.NONE).isDone()).isTrue();
        for (Node node : cluster.nodes()) {
            assertThat(node.client().get("gone").isRejected(404)).isTrue();
            assertThat(node.client().delete("gone", Condition.NONE).isRejected(404)).isTrue();
        }
        assertThat(client.put("gone", "again").done().version()).isGreaterThan(written.version());
    }

    @Test
    @DisplayName("C4 the longest key and value pass between nodes, and a longer value is rejected")
    void keysAndValuesAreAcceptedUpToTheirLimits(TestCluster cluster) {
        String leader = cluster.awaitLeader(TestCluster.FAILOVER).replica();
        NodeClient follower = cluster.others(leader).get(0).client();
        String key = "k".repeat(512);
        String value = "v".repeat(VALUE_BYTES_MAX);
        Written written = follower.put(key, value).done();
        assertThat(follower.get(key).done().text()).isEqualTo(value);
        assertThat(follower.put(key, value + "v").isRejected(413)).isTrue();
        assertThat(follower.put(key, "").done().index())
                .as("nothing was appended before")
                .isEqualTo(written.index() + 1);
    }
}
