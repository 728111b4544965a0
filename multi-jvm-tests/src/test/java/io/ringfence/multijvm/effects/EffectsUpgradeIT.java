package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.effects.SeatsPartners.Row;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades Ringfence under a service whose timers are pending, and whose events are waiting. */
@Tag("release")
class EffectsUpgradeIT {
    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.of("e596c5c9");
    }

    @Test
    @DisplayName(
            "leaders of both builds take turns: each timer fires once, each event is written once,"
                    + " and an attempted event keeps its key")
    void timersAndWaitingEventsSurviveARollingUpgrade()
            throws IOException, InterruptedException, SQLException {
        SeatsRelease earlier = SeatsRelease.of(released());
        SeatsRelease current = SeatsRelease.second();
        try (SeatsService service = new SeatsService("effects-upgrade")) {
            TestCluster cluster = service.cluster;
            SeatsPartners partners = service.partners;
            service.start(cluster.nodes(), earlier);
            partners.bankOpens = new CompletableFuture<>();
            service.decide("/hold", SeatsService.form("A1", 600));
            service.decide("/confirm", SeatsService.form("A1", 600));
            cluster.await("the bank is called", () -> !partners.charges.isEmpty());

            List<String> held = upgradeUnderLoad(service, current);

            int attempts = partners.charges.size();
            cluster.lead(cluster.awaitFollowerNode().replica());
            cluster.await("the bank is called again", () -> partners.charges.size() > attempts);
            partners.bankOpens.complete(null);
            partners.acceptConnections(true);
            service.awaitDrained();
            assertThat(partners.charges).containsOnly(partners.charges.get(0));
            assertThat(partners.seats("SOLD")).containsExactly("A1");
            assertThat(partners.seats("HELD")).doesNotHaveDuplicates().containsAll(held);
            assertThat(partners.seats("FREE")).doesNotHaveDuplicates().containsAll(held);
            assertThat(partners.rows("FREE"))
                    .isSortedAccordingTo(Comparator.comparing(Row::until).thenComparing(Row::seat))
                    .noneMatch(row -> row.at().isBefore(row.until()));
            cluster.snapshot();
            service.assertUndamaged();
        }
    }

    /**
     * Both builds write to the read model in turns. Then the read model is down, so that events
     * wait while the last node is upgraded. Returns the seats whose holds were acknowledged.
     */
    private static List<String> upgradeUnderLoad(SeatsService service, SeatsRelease current)
            throws SQLException {
        TestCluster cluster = service.cluster;
        Node last = cluster.nodes().get(2);
        try (SeatsLoad load = new SeatsLoad(service, "B", false)) {
            for (Node node : cluster.nodes().subList(0, 2)) {
                service.replace(node, current);
                leadAndDeliver(service, node, load);
                leadAndDeliver(service, last, load);
                cluster.snapshot();
            }
            service.partners.acceptConnections(false);
            load.awaitMore();
            service.replace(last, current);
            load.awaitMore();
            cluster.snapshot();
            load.stop();
            return List.copyOf(load.held);
        }
    }

    private static void leadAndDeliver(SeatsService service, Node node, SeatsLoad load) {
        service.cluster.lead(node.replica());
        load.awaitMore();
        List<String> held = List.copyOf(load.held);
        service.cluster.await(
                node.replica() + " writes to the read model",
                () -> service.partners.seats("HELD").containsAll(held));
    }
}
