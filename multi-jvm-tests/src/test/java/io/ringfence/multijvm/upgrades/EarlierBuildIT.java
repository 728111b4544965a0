package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.machines.ShopCluster;
import io.ringfence.multijvm.machines.ShopLoad;
import io.ringfence.multijvm.machines.ShopNode;
import io.ringfence.multijvm.machines.ShopRelease;
import io.ringfence.multijvm.machines.ShopRelease.Kind;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A shop that started on a Ringfence build whose log does not record the state machine version. The
 * log contains a command of a later release, which no replica could read. Ringfence is upgraded
 * first, and then the shop.
 */
@Tag("release")
@TestMethodOrder(OrderAnnotation.class)
class EarlierBuildIT {
    private static final String BEFORE_VERSIONS = "0328fbf";

    private static ShopRelease today;
    private static ShopCluster cluster;

    @BeforeAll
    static void startTheEarlierBuild() throws IOException {
        ReleasedBuild earlier = released();
        today = ShopRelease.of(Kind.COMMANDS_ONE);
        cluster =
                ShopCluster.start(
                        "shop-earlier",
                        ShopRelease.of(Kind.COMMANDS_ONE, "earlier", earlier.jar()),
                        "");
        assertThat(cluster.submit("r1", ShopLoad.reserve("early", 5)).isDone()).isTrue();
        resizeTooEarly("r1");
    }

    /** What a service of the next release sends. */
    private static void resizeTooEarly(String replica) {
        Answer<JsonNode> answer = cluster.ask(replica, "/raw", ShopLoad.resize("early", 1));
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
    @Order(1)
    @DisplayName(
            "E9 the log of an earlier build contains commands that no replica can read: none stops"
                    + " or is rebuilt")
    void noReplicaStopsAtWhatItCannotRead() {
        cluster.replace("r1", today);
        cluster.snapshot("r1");
        // After that snapshot, so that the command is replayed.
        resizeTooEarly("r1");
        upgrade(today);
        cluster.snapshot("r1");
        resizeTooEarly("r2");
        assertThat(cluster.awaitEqual().at("/early/quantity").asLong()).isEqualTo(5);
    }

    @Test
    @Order(2)
    @DisplayName("E9 a rejected command stays rejected when the next release could read it")
    void aRejectedCommandStaysRejected() throws IOException {
        cluster.run(today, today, today);
        upgrade(ShopRelease.of(Kind.COMMANDS_TWO));
        assertThat(cluster.awaitEqual().at("/early/quantity").asLong()).isEqualTo(5);
    }

    private static void upgrade(ShopRelease release) {
        try (ShopLoad load = ShopLoad.start(cluster, release.name(), 2)) {
            for (ShopNode node : cluster.nodes()) {
                cluster.replace(node.replica(), release);
                load.awaitMore(20);
            }
            ShopLoad.verify(load.stop(), cluster.awaitEqual());
        }
        for (ShopNode node : cluster.nodes()) {
            // A replica whose state differs from that of the others says so, and is rebuilt.
            assertThat(node.place().process().output())
                    .noneMatch(line -> line.contains("CRITICAL"))
                    .noneMatch(line -> line.contains("needs a later release"));
        }
    }
}
