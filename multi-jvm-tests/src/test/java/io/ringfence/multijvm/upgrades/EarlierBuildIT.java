package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.machines.ShopLoad;
import io.ringfence.multijvm.machines.ShopRelease;
import io.ringfence.multijvm.machines.Shops;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A shop that started on a Ringfence build whose log does not record the state machine version. The
 * log contains a command of a later release, which no replica could read. Ringfence is upgraded
 * first, and then the shop.
 */
@Tag("release")
class EarlierBuildIT {
    private static final String BEFORE_VERSIONS = "0328fbf";

    private static TestCluster cluster;
    private static Shops shops;

    @BeforeAll
    static void startTheEarlierBuild() throws IOException {
        Application earlier = ShopRelease.COMMANDS_ONE.compile("earlier", released().jar());
        ClusterPlan plan = ClusterPlan.three("shop-earlier").withProfile("default");
        cluster = TestCluster.start(plan, earlier, earlier, earlier);
        shops = new Shops(cluster);
        shops.submit("r1", ShopLoad.reserve("early", 5)).done();
        resizeTooEarly("r1");
    }

    /** What a service of the next release sends. */
    private static void resizeTooEarly(String replica) {
        Answer<JsonNode> answer = shops.ask(replica, "/raw", ShopLoad.resize("early", 1));
        assertThat(answer.rejected().detail()).contains("Resize");
    }

    @AfterAll
    static void end() {
        if (cluster != null) cluster.close();
    }

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of(BEFORE_VERSIONS);
    }

    @Test
    @DisplayName(
            "E9 the log of an earlier build contains commands that no replica can read: none stops"
                + " or is rebuilt, and they stay rejected when the next release could read them")
    void noReplicaStopsAtWhatItCannotRead() throws IOException {
        Application today = ShopRelease.COMMANDS_ONE.compile("today");
        cluster.replace("r1", today);
        cluster.snapshot();
        // After that snapshot, so that the command is replayed.
        resizeTooEarly("r1");
        upgrade("today", today);
        cluster.snapshot();
        resizeTooEarly("r2");
        assertThat(shops.awaitEqual().at("/early/quantity").asLong()).isEqualTo(5);

        upgrade("next", ShopRelease.COMMANDS_TWO.compile("today"));
        assertThat(shops.awaitEqual().at("/early/quantity").asLong()).isEqualTo(5);
    }

    private static void upgrade(String name, Application release) {
        try (ShopLoad load = ShopLoad.start(cluster, name, 2)) {
            for (Node node : cluster.nodes()) {
                cluster.replace(node.replica(), release);
                load.awaitMore(20);
            }
            ShopLoad.verify(load.stop(), shops.awaitEqual());
        }
        for (Node node : cluster.nodes()) {
            // A replica whose state differs from that of the others says so, and is rebuilt.
            assertThat(node.process().output())
                    .noneMatch(line -> line.contains("CRITICAL"))
                    .noneMatch(line -> line.contains("needs a later release"));
        }
    }
}
