package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.machines.ShopLoad.PlacedOrder;
import io.ringfence.multijvm.machines.ShopRelease.Kind;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Upgrades of a shop whose log contains events. Each test first installs the releases that it
 * starts from, and this order needs the fewest restarts.
 */
@TestMethodOrder(OrderAnnotation.class)
class EventSourcedReleasesIT {
    private static ShopRelease one;
    private static ShopRelease two;
    private static ShopCluster cluster;

    @BeforeAll
    static void startTheFirstRelease() throws IOException {
        one = ShopRelease.of(Kind.EVENTS_ONE);
        two = ShopRelease.of(Kind.EVENTS_TWO);
        cluster = ShopCluster.start("shop-events", one);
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
        cluster.run(two, one, one);
        cluster.lead("r2");
        ShopSession session = ShopSession.open(cluster, "r1");
        JsonNode reserved = session.submit(1, ShopLoad.reserve("mixed", 2)).done();
        Answer<JsonNode> refused = session.submit(2, ShopLoad.resize("mixed", 3));
        assertThat(refused.rejected().detail()).contains("Resize");
        assertThat(cluster.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(2);

        cluster.lead("r1");
        assertThat(session.submit(1, ShopLoad.reserve("mixed", 2)).done()).isEqualTo(reserved);
        assertThat(session.submit(2, ShopLoad.resize("mixed", 3))).isEqualTo(refused);
        JsonNode resized = session.submit(3, ShopLoad.resize("mixed", 3)).done();
        assertThat(cluster.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(3);

        cluster.lead("r2");
        assertThat(session.submit(3, ShopLoad.resize("mixed", 3)).done()).isEqualTo(resized);
        assertThat(cluster.awaitEqual().at("/mixed/quantity").asLong()).isEqualTo(3);
    }

    @Test
    @Order(2)
    @DisplayName(
            "E1 E3 E5 nodes are upgraded, one is rolled back, and then all are upgraded: each order"
                    + " is decided once, by the leader of that moment")
    void eachCommandIsDecidedOnce() {
        cluster.run(two, one, one);
        try (ShopLoad load = ShopLoad.start(cluster, "upgrade", 4)) {
            load.awaitMore(50);
            cluster.run(one, one, one);
            load.awaitMore(50);
            for (String replica : List.of("r2", "r3", "r1")) {
                cluster.replace(replica, two);
                load.awaitMore(50);
            }
            List<PlacedOrder> asked = load.stop();
            ShopLoad.verify(asked, cluster.awaitEqual());
            assertThat(asked).anyMatch(each -> each.isRefusedBy("at most 5"));
            assertThat(asked).anyMatch(each -> each.isRefusedBy("at most 3"));
        }
    }

    @Test
    @Order(3)
    @DisplayName(
            "E1 E5 a new field is in commands, events, replies and the state once it is used; then"
                    + " the earlier release reports that it needs the later one")
    void theEarlierReleaseSaysWhatItNeeds() {
        cluster.run(two, two, two);
        JsonNode reply = cluster.submit("r1", ShopLoad.reserve("named", 1, "Ann")).done();
        assertThat(reply.at("/reply/Total/customer").asText()).isEqualTo("Ann");
        assertThat(cluster.awaitEqual().at("/named/customer").asText()).isEqualTo("Ann");
        cluster.verifyTheEarlierReleaseWaits("r3", one, two);
    }
}
