package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.effects.SeatsPartners.Row;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Timers and outboxes through kills, pauses, a wiped disk and a restore. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SeatsFaultsIT {
    private static SeatsRelease release;
    private static SeatsService service;
    private static TestCluster cluster;
    private static SeatsPartners partners;

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        release = SeatsRelease.compile();
        service = new SeatsService("seats-faults");
        cluster = service.cluster;
        partners = service.partners;
        service.start(cluster.nodes(), release);
    }

    @AfterAll
    static void end() throws SQLException {
        if (service != null) service.close();
    }

    @Test
    @Order(1)
    @DisplayName("outbox O2: a leader that is paused in a transaction adds no row")
    void aPausedLeaderAddsNoRow() throws SQLException {
        Node paused;
        try (Connection sql = partners.connect();
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            statement.execute("LOCK TABLE seat_history IN EXCLUSIVE MODE");
            service.decide("/hold", SeatsService.form("A2", 1));
            cluster.await(
                    "the leader is in its INSERT",
                    () ->
                            partners.sessions(
                                            "wait_event_type = 'Lock' AND query LIKE 'INSERT INTO"
                                                    + " seat_history%'")
                                    > 0);
            paused = cluster.awaitLeaderNode();
            paused.pause();
        }

        cluster.await(
                "the next leader has written the rows",
                () -> partners.seats("FREE").contains("A2"));
        paused.resume();

        service.awaitReady(paused);
        cluster.lead(paused.replica());
        service.awaitDrained();
        assertThat(partners.seats("HELD")).containsExactly("A2");
        assertThat(partners.seats("FREE")).containsExactly("A2");
    }

    @Test
    @Order(2)
    @DisplayName(
            "timers T2, outbox O2: each timer fires once and in order, through faults and a"
                    + " restore; a kill during a call repeats the key")
    void eachTimerFiresOnceAndInOrder() {
        List<String> acknowledged = new ArrayList<>();
        try (SeatsLoad load = new SeatsLoad(service, "B")) {
            Node killed = killTheLeaderDuringACall();
            load.awaitMore();
            service.start(List.of(killed), release);

            Node paused = cluster.awaitLeaderNode();
            paused.pause();
            load.awaitMore();
            paused.resume();
            service.awaitReady(paused);

            cluster.snapshot();
            cluster.snapshot();
            Node wiped = cluster.awaitFollowerNode();
            cluster.killAndWipe(wiped.replica());
            service.start(List.of(wiped), release);
            cluster.lead(wiped.replica());
            load.awaitMore();
            load.stop();
            acknowledged.addAll(load.held);
        }
        service.awaitDrained();
        assertThat(partners.charges).containsOnly(partners.charges.get(0));
        assertThat(partners.seats("SOLD")).containsExactly("A1");
        acknowledged.addAll(holdAndRestore());

        List<Row> fired = partners.rows("FREE");
        assertThat(partners.seats("FREE")).doesNotHaveDuplicates().containsAll(acknowledged);
        assertThat(partners.seats("HELD"))
                .filteredOn(seat -> !seat.equals("A1"))
                .containsExactlyInAnyOrderElementsOf(partners.seats("FREE"));
        assertThat(fired)
                .isSortedAccordingTo(Comparator.comparing(Row::until).thenComparing(Row::seat))
                .noneMatch(row -> row.at().isBefore(row.until()));
        assertANewTimerWaits();
        service.assertUndamaged();
    }

    private static Node killTheLeaderDuringACall() {
        partners.bankOpens = new CompletableFuture<>();
        service.decide("/hold", SeatsService.form("A1", 600));
        service.decide("/confirm", SeatsService.form("A1", 600));
        cluster.await("the bank is called", () -> !partners.charges.isEmpty());
        Node killed = cluster.awaitLeaderNode();
        killed.kill();
        cluster.await("the bank is called again", () -> partners.charges.size() > 1);
        partners.bankOpens.complete(null);
        return killed;
    }

    /** The second hold is decided after every timer that is due by then. */
    private static void assertANewTimerWaits() {
        service.decide("/hold", SeatsService.form("D1", 600));
        service.decide("/hold", SeatsService.form("D2", 600));
        cluster.await(
                "both timers wait",
                () ->
                        cluster.awaitLeaderNode().get("/v1/status").at("/timers/count").asLong()
                                == 2);
    }

    /**
     * The timers are in the backup. They are due in the new group, whose clocks are three days
     * ahead.
     */
    private static List<String> holdAndRestore() {
        List<String> seats = IntStream.range(0, 10).mapToObj(i -> "C" + i).toList();
        for (int i = 0; i < seats.size(); i++) {
            service.decide("/hold", SeatsService.form(seats.get(i), 600 - 10 * i));
        }
        Path backup = cluster.directory().resolve("seats.backup");
        service.ringfence(
                "backup", backup, "--timeout", "30s", "--url", url(cluster.awaitLeaderNode()));
        cluster.killAll();
        cluster.nodes().forEach(node -> cluster.killAndWipe(node.replica()));
        Path data = cluster.node("r1").dataDirectory();
        service.ringfence(
                "restore", backup, "--group", "seats", "--replica", "r1", "--data-dir", data);
        service.start(cluster.nodes(), release, "-Dringfence.clock-offset=3d");
        cluster.await(
                "the read model is known to be from before the restore",
                () ->
                        cluster.awaitLeaderNode()
                                .get("/v1/outboxes")
                                .findValuesAsText("stopped")
                                .contains("restored"));
        String follower = url(cluster.awaitFollowerNode());
        service.ringfence("outbox", "accept", "history", "--timeout", "30s", "--url", follower);
        service.awaitDrained();
        return seats;
    }

    private static String url(Node node) {
        return "http://127.0.0.1:" + node.httpPort();
    }
}
