package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.machines.ShopLoad.PlacedOrder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades of a shop whose log contains commands. At first only r1 runs the earlier release. */
@Tag("release")
class StateMachineReleasesIT {
    @Test
    @DisplayName(
            "E1 E2 E4 E5 a rule is activated once all nodes know its version, and earlier writes"
                    + " survive; then the earlier release is refused")
    void aRuleIsActivatedOnceAllNodesKnowItsVersion() throws IOException {
        Application one = ShopRelease.COMMANDS_ONE.compile("commands");
        Application two = ShopRelease.COMMANDS_TWO.compile("commands");
        ClusterPlan plan = ClusterPlan.three("shop-commands").patient();
        try (TestCluster cluster = TestCluster.start(plan, one, two, two)) {
            Shops shops = new Shops(cluster);
            List<PlacedOrder> asked = upgradeTheLastNode(shops, two);
            shops.orderForAnn("r1");
            // A start is refused by the node's own log, so the shape has to have arrived there.
            shops.awaitEqual();

            cluster.stop("r3");
            cluster.start("r3", one);
            shops.verifyThatTheEarlierReleaseIsRefused("r3");
            // The node replays the commands of both versions.
            cluster.start("r3", two);

            JsonNode orders = shops.awaitEqual();
            ShopLoad.verify(asked, orders);
            assertThat(orders.at("/mixed/quantity").asLong()).isEqualTo(5);
            assertThat(orders.at("/named/customer").asText()).isEqualTo("Ann");
        }
    }

    /** Until then the earlier rule holds, and no replica applies a new command. */
    private static List<PlacedOrder> upgradeTheLastNode(Shops shops, Application two) {
        TestCluster cluster = shops.cluster();
        cluster.lead("r1");
        try (ShopLoad load = ShopLoad.start(cluster, "upgrade", 2)) {
            load.awaitRefusalBy("at most 5");
            shops.submit("r2", ShopLoad.reserve("mixed", 5)).done();
            assertThat(shops.awaitRejection("r2", ShopLoad.resize("mixed", 1))).contains("Resize");

            cluster.lead("r2");
            shops.submit("r2", ShopLoad.reserve("later leader", 5)).done();
            cluster.replace("r1", two);
            load.awaitRefusalBy("at most 3");
            return load.stop();
        }
    }
}
