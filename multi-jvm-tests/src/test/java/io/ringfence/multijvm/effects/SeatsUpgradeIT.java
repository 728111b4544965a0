package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Upgrades the service under load, starting from a release and a Ringfence without timers. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class SeatsUpgradeIT {
    private static SeatsCluster cluster;
    private static SeatsPartners partners;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of("c9f8fa4d");
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        SeatsRelease first = SeatsRelease.first(released().jar());
        cluster = new SeatsCluster("seats-upgrade");
        partners = cluster.partners;
        cluster.startAll(first);
    }

    @AfterAll
    static void end() {
        if (cluster != null) cluster.close();
    }

    private static int holdForAnn(String seat) {
        return cluster.decide("/hold", "customer=Ann&seconds=1&seat=" + seat);
    }

    @Test
    @Order(1)
    void aSecondReleaseAddsATimerAnOutboxAndAnIndexToARunningGroup() throws IOException {
        SeatsRelease second = SeatsRelease.second();
        holdForAnn("A1");
        holdForAnn("A2");
        cluster.snapshot();
        holdForAnn("A3");
        try (SeatsLoad load = new SeatsLoad(cluster, "B", false)) {
            for (Node node : cluster.nodes) {
                cluster.replace(node, second);
                cluster.lead(node);
                load.awaitMore();
                cluster.snapshot();
            }
            cluster.await("holds expire", () -> !partners.seats("FREE").isEmpty());
            assertThat(holdForAnn("A4"))
                    .as("the index counts the holds of the first release")
                    .isEqualTo(409);

            assertThat(cluster.decide("/schedule-holds", "")).isEqualTo(200);
            load.stop();
            cluster.awaitDrained();
            assertThat(partners.seats("FREE"))
                    .doesNotHaveDuplicates()
                    .contains("A1", "A2", "A3")
                    .doesNotContain("A4")
                    .containsAll(load.held);
        }
        cluster.snapshot();
        cluster.assertUndamaged();
    }

    @Test
    @Order(2)
    @DisplayName(
            "outbox O1: after a long outage of the read model, each booking is in the table once")
    void eachBookingIsInTheTableOnce() throws IOException, SQLException {
        SeatsRelease third = SeatsRelease.third();
        partners.acceptConnections(false);
        try (SeatsLoad load = new SeatsLoad(cluster, "C", true)) {
            for (Node node : cluster.nodes) {
                cluster.replace(node, third);
                load.awaitMore();
                cluster.snapshot();
            }
            Node wiped = cluster.follower();
            cluster.wipe(wiped);
            cluster.start(wiped, third);
            cluster.awaitReady(wiped);
            load.stop();
            String list = "outbox list --timeout 30s --url http://127.0.0.1:" + wiped.httpPort();
            assertThat(cluster.ringfence(list))
                    .contains("outbox history: attempt", "not currently accepting connections");

            partners.acceptConnections(true);
            cluster.lead(wiped);

            cluster.awaitDrained();
            assertThat(load.confirmed).isNotEmpty();
            assertThat(partners.seats("SOLD"))
                    .doesNotHaveDuplicates()
                    .containsAll(load.confirmed)
                    .containsExactlyInAnyOrderElementsOf(partners.seats("CONFIRMED"))
                    .hasSize(Set.copyOf(partners.charges).size());
            assertThat(partners.seats("HELD")).doesNotHaveDuplicates().containsAll(load.held);
        }
        cluster.assertUndamaged();
    }
}
