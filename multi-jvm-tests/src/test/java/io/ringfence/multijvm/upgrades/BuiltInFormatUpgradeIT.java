package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades the built-in state machine from the last build that keeps it in data format 0. */
@Tag("release")
class BuiltInFormatUpgradeIT {
    private static final int NEWEST = 5;
    private static final ClusterPlan PLAN = ClusterPlan.three("format").withProfile("default");

    private final List<String> keys = new ArrayList<>();
    private TestCluster cluster;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of("e596c5c9");
    }

    @Test
    @DisplayName(
            "E11 a node can be downgraded until the last one is upgraded, and halts afterwards")
    void aDowngradeWorksUntilTheLastNodeIsUpgraded() throws IOException {
        ReleasedBuild earlier = released();
        try (TestCluster prepared = TestCluster.prepare(PLAN)) {
            cluster = prepared;
            cluster.start("r1");
            cluster.start("r2");
            earlier.start(cluster, cluster.node("r3"));
            cluster.awaitConverged(TestCluster.FORMING);
            for (String leader : List.of("r1", "r3", "r2")) leadAndWrite(leader, 0);

            downgrade("r2", earlier);
            cluster.awaitBack("r2", TestCluster.FORMING);
            upgrade("r3");
            for (String leader : List.of("r3", "r2")) leadAndWrite(leader, 0);

            upgrade("r2");
            // The leader learns r2's data format only when it has opened a new stream.
            cluster.await("the data format is active", () -> formatAt("r1") == NEWEST);
            leadAndWrite("r1", NEWEST);

            downgrade("r3", earlier);
            Node refused = cluster.node("r3");
            cluster.await(
                    "the earlier build names the data format, or rejects its journal",
                    TestCluster.FORMING,
                    () -> refused.process().output().stream().anyMatch(this::isRefusal));
            leadAndWrite("r2", NEWEST);

            if (refused.isRunning()) cluster.stop("r3");
            cluster.start("r3");
            cluster.awaitBack("r3", TestCluster.FORMING);
            leadAndWrite("r3", NEWEST);
            cluster.awaitConverged(TestCluster.FORMING);
        }
    }

    private boolean isRefusal(String line) {
        return line.contains("the group uses data format " + NEWEST)
                || line.contains("this version reads")
                || line.contains("of no kind known here");
    }

    private void upgrade(String replica) {
        cluster.stop(replica);
        cluster.start(replica);
        cluster.awaitBack(replica, TestCluster.FORMING);
    }

    private void downgrade(String replica, ReleasedBuild earlier) {
        cluster.stop(replica);
        earlier.start(cluster, cluster.node(replica));
    }

    /** The snapshot makes the replicas compare their states. */
    private void leadAndWrite(String replica, int format) {
        NodeClient client = cluster.node(replica).client();
        String to = "{\"to\":\"" + replica + "\"}";
        cluster.await(
                replica + " leads",
                TestCluster.FORMING,
                () -> client.lead("transfer", to).isDone());
        String key = "key-" + keys.size();
        keys.add(key);
        client.put(key, key).done();
        client.snapshot().done();
        for (String each : keys) assertThat(client.get(each).done().text()).isEqualTo(each);
        assertThat(formatAt(replica)).isEqualTo(format);
    }

    private int formatAt(String replica) {
        return cluster.node(replica).get("/v1/status").at("/rules/format").asInt(-1);
    }
}
