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

/** Upgrades of a shop whose log contains commands, in the order that needs the fewest restarts. */
@TestMethodOrder(OrderAnnotation.class)
class StateMachineReleasesIT {
    private static ShopRelease one;
    private static ShopRelease two;
    private static ShopCluster cluster;

    @BeforeAll
    static void startTheFirstRelease() throws IOException {
        one = ShopRelease.of(Kind.COMMANDS_ONE);
        two = ShopRelease.of(Kind.COMMANDS_TWO);
        cluster = ShopCluster.start("shop-commands", one);
    }

    @AfterAll
    static void end() {
        if (cluster != null) cluster.close();
    }

    @Test
    @Order(1)
    @DisplayName(
            "E1 E2 E4 a rule is activated once all nodes know its version; earlier writes survive,"
                    + " and a new command is applied by all replicas or none")
    void aRuleIsActivatedOnceAllNodesKnowItsVersion() {
        cluster.run(one, one, one);
        try (ShopLoad load = ShopLoad.start(cluster, "upgrade", 4)) {
            load.awaitMore(50);
            cluster.replace("r1", two);
            assertThat(cluster.submit("r1", ShopLoad.reserve("mixed", 5)).isDone()).isTrue();
            Answer<JsonNode> refused = cluster.submit("r1", ShopLoad.resize("mixed", 1));
            assertThat(refused.rejected().detail()).contains("Resize");
            load.awaitMore(50);
            cluster.replace("r2", two);
            load.awaitMore(50);
            cluster.replace("r3", two);
            cluster.await(
                    "the new rule counts",
                    () -> load.asked().stream().anyMatch(each -> each.isRefusedBy("at most 3")));
            // The node replays the commands of both versions.
            cluster.replace("r2", two);
            load.awaitMore(50);
            List<PlacedOrder> asked = load.stop();
            JsonNode orders = cluster.awaitEqual();
            ShopLoad.verify(asked, orders);
            assertThat(orders.at("/mixed/quantity").asLong()).isEqualTo(5);
            assertThat(asked).anyMatch(each -> each.isRefusedBy("at most 5"));
        }
    }

    @Test
    @Order(2)
    @DisplayName(
            "E1 E5 a new field is in commands, replies and the state once it is used; the earlier"
                    + " release reports that it needs the later one, and the group serves")
    void theEarlierReleaseSaysWhatItNeeds() {
        cluster.run(two, two, two);
        JsonNode reply = cluster.submit("r1", ShopLoad.reserve("named", 1, "Ann")).done();
        assertThat(reply.at("/reply/Total/customer").asText()).isEqualTo("Ann");
        assertThat(cluster.awaitEqual().at("/named/customer").asText()).isEqualTo("Ann");
        cluster.verifyTheEarlierReleaseWaits("r3", one, two);
    }
}
