package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.machines.ShopLoad.PlacedOrder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Upgrades of a shop whose log contains events. At first only r3 runs the earlier release. */
@TestMethodOrder(OrderAnnotation.class)
class EventSourcedReleasesIT {
    private static Application two;
    private static TestCluster cluster;
    private static Shops shops;

    @BeforeAll
    static void start() throws IOException {
        Application one = ShopRelease.EVENTS_ONE.compile("events");
        two = ShopRelease.EVENTS_TWO.compile("events");
        cluster = TestCluster.start(ClusterPlan.three("shop-events").patient(), two, two, one);
        shops = new Shops(cluster);
    }

    @AfterAll
    static void end() {
        if (cluster != null) cluster.close();
    }

    @Test
    @Order(1)
    @DisplayName(
            "E2 E6 a new command is rejected by a leader of the earlier release, and applied by one"
                    + " of the later; in a session, both repeat the first response")
    void aNewCommandWaitsForItsLeader() {
        cluster.lead("r3");
        ShopSession session = ShopSession.open(shops, "r1");
        JsonNode reserved = session.submit(1, ShopLoad.reserve("mixed", 2)).done();
        Answer<JsonNode> refused = session.submit(2, ShopLoad.resize("mixed", 3));
        assertThat(refused.rejected().detail()).contains(Shops.AWAITS_UPGRADE, "Resize", "r3");
        assertThat(shops.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(2);

        cluster.lead("r1");
        assertThat(session.submit(1, ShopLoad.reserve("mixed", 2)).done()).isEqualTo(reserved);
        JsonNode resized = session.submit(2, ShopLoad.resize("mixed", 3)).done();
        assertThat(shops.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(3);

        cluster.lead("r3");
        assertThat(session.submit(2, ShopLoad.resize("mixed", 3)).done()).isEqualTo(resized);
        assertThat(shops.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(3);
    }

    @Test
    @Order(2)
    @DisplayName(
            "E1 E3 each order is decided once, by the leader of that moment; a new field waits"
                    + " for the last node, and then works without a raised version")
    void eachCommandIsDecidedOnce() {
        cluster.lead("r3");
        try (ShopLoad load = ShopLoad.start(cluster, "upgrade", 2)) {
            load.awaitRefusalBy("at most 5");
            cluster.lead("r1");
            load.awaitRefusalBy("at most 3");
            assertThat(shops.awaitRejection("r2", ShopLoad.reserve("named", 1, "Ann")))
                    .contains("the field Reserved.customer", "on r3");

            cluster.replace("r3", two);
            shops.orderForAnn("r3");
            load.awaitMore(12);
            List<PlacedOrder> asked = load.stop();
            JsonNode orders = shops.awaitEqual();
            ShopLoad.verify(asked, orders);
            assertThat(orders.at("/named/customer").asText()).isEqualTo("Ann");
        }
    }
}
