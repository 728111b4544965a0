package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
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
    private static SeatsService service;
    private static TestCluster cluster;
    private static SeatsPartners partners;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of("c9f8fa4d");
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        SeatsRelease first = SeatsRelease.first(released().jar());
        service = new SeatsService("seats-upgrade");
        cluster = service.cluster;
        partners = service.partners;
        service.start(cluster.nodes(), first);
    }

    @AfterAll
    static void end() throws SQLException {
        if (service != null) service.close();
    }

    private static int holdForAnn(String seat) {
        return service.decide("/hold", "customer=Ann&seconds=1&seat=" + seat);
    }

    @Test
    @Order(1)
    void aSecondReleaseAddsATimerAnOutboxAndAnIndexToARunningGroup() throws IOException {
        SeatsRelease second = SeatsRelease.second();
        holdForAnn("A1");
        holdForAnn("A2");
        cluster.snapshot();
        holdForAnn("A3");
        try (SeatsLoad load = new SeatsLoad(service, "B", false)) {
            for (Node node : cluster.nodes()) {
                service.replace(node, second);
                cluster.lead(node.replica());
                load.awaitMore();
                cluster.snapshot();
            }
            cluster.await("holds expire", () -> !partners.seats("FREE").isEmpty());
            assertThat(holdForAnn("A4"))
                    .as("the index counts the holds of the first release")
                    .isEqualTo(409);

            assertThat(service.decide("/schedule-holds", "")).isEqualTo(200);
            load.stop();
            service.awaitDrained();
            assertThat(partners.seats("FREE"))
                    .doesNotHaveDuplicates()
                    .contains("A1", "A2", "A3")
                    .doesNotContain("A4")
                    .containsAll(load.held);
        }
        cluster.snapshot();
        service.assertUndamaged();
    }

    @Test
    @Order(2)
    @DisplayName(
            "outbox O1: after a long outage of the read model, each booking is in the table once")
    void eachBookingIsInTheTableOnce() throws IOException, SQLException {
        SeatsRelease third = SeatsRelease.third();
        partners.acceptConnections(false);
        try (SeatsLoad load = new SeatsLoad(service, "C", true)) {
            for (Node node : cluster.nodes()) {
                service.replace(node, third);
                load.awaitMore();
                cluster.snapshot();
            }
            Node wiped = cluster.awaitFollowerNode();
            cluster.killAndWipe(wiped.replica());
            service.start(List.of(wiped), third);
            load.stop();
            String url = "http://127.0.0.1:" + wiped.httpPort();
            assertThat(service.ringfence("outbox", "list", "--timeout", "30s", "--url", url))
                    .contains("outbox history: attempt", "not currently accepting connections");

            partners.acceptConnections(true);
            cluster.lead(wiped.replica());

            service.awaitDrained();
            assertThat(load.confirmed).isNotEmpty();
            assertThat(partners.seats("SOLD"))
                    .doesNotHaveDuplicates()
                    .containsAll(load.confirmed)
                    .containsExactlyInAnyOrderElementsOf(partners.seats("CONFIRMED"))
                    .hasSize(Set.copyOf(partners.charges).size());
            assertThat(partners.seats("HELD")).doesNotHaveDuplicates().containsAll(load.held);
        }
        service.assertUndamaged();
    }
}
