package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.effects.SeatsPartners.Row;
import io.ringfence.multijvm.harness.Node;
import java.io.IOException;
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
    private static SeatsCluster cluster;
    private static SeatsPartners partners;

    @BeforeAll
    static void start() throws IOException, InterruptedException, SQLException {
        release = SeatsRelease.second();
        cluster = new SeatsCluster("seats-faults");
        partners = cluster.partners;
        cluster.startAll(release);
    }

    @AfterAll
    static void end() {
        if (cluster != null) cluster.close();
    }

    private static void restart(Node node) {
        cluster.start(node, release);
        cluster.awaitReady(node);
    }

    @Test
    @Order(1)
    @DisplayName("outbox O2: a kill during a call repeats the key, and the command is decided once")
    void aKillDuringACallRepeatsTheKey() {
        partners.bankOpens = new CompletableFuture<>();
        cluster.decide("/hold", SeatsCluster.form("A1", 600));
        cluster.decide("/confirm", SeatsCluster.form("A1", 600));
        cluster.await("the bank is called", () -> !partners.charges.isEmpty());
        Node killed = cluster.leader();

        killed.kill();

        cluster.await("the bank is called again", () -> partners.charges.size() > 1);
        partners.bankOpens.complete(null);
        cluster.awaitDrained();
        assertThat(partners.charges).containsOnly(partners.charges.get(0));
        assertThat(partners.seats("SOLD")).containsExactly("A1");
        restart(killed);
    }

    @Test
    @Order(2)
    @DisplayName("outbox O2: a leader that is paused in a transaction adds no row")
    void aPausedLeaderAddsNoRow() throws SQLException {
        Node paused;
        try (Connection sql = partners.connect();
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            statement.execute("LOCK TABLE seat_history IN EXCLUSIVE MODE");
            cluster.decide("/hold", SeatsCluster.form("A2", 1));
            cluster.await(
                    "the leader is in its INSERT",
                    () ->
                            partners.sessions(
                                            "wait_event_type = 'Lock' AND query LIKE 'INSERT INTO"
                                                    + " seat_history%'")
                                    > 0);
            paused = cluster.leader();
            paused.pause();
        }

        cluster.await(
                "the next leader has written the rows",
                () -> partners.seats("FREE").contains("A2"));
        paused.resume();

        cluster.awaitReady(paused);
        cluster.lead(paused);
        cluster.awaitDrained();
        assertThat(partners.seats("HELD")).containsExactly("A1", "A2");
        assertThat(partners.seats("FREE")).containsExactly("A2");
    }

    @Test
    @Order(3)
    @DisplayName("timers T2: each timer fires once and in order, through faults and a restore")
    void eachTimerFiresOnceAndInOrder() {
        List<String> acknowledged = new ArrayList<>();
        try (SeatsLoad load = new SeatsLoad(cluster, "B", false)) {
            Node killed = cluster.leader();
            killed.kill();
            load.awaitMore();
            restart(killed);

            Node paused = cluster.leader();
            paused.pause();
            load.awaitMore();
            paused.resume();
            cluster.awaitReady(paused);

            cluster.snapshot();
            cluster.snapshot();
            Node wiped = cluster.follower();
            cluster.wipe(wiped);
            restart(wiped);
            cluster.lead(wiped);
            load.awaitMore();
            load.stop();
            acknowledged.addAll(load.held);
        }
        cluster.awaitDrained();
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
        cluster.assertUndamaged();
    }

    /** The second hold is decided after every timer that is due by then. */
    private static void assertANewTimerWaits() {
        cluster.decide("/hold", SeatsCluster.form("D1", 600));
        cluster.decide("/hold", SeatsCluster.form("D2", 600));
        cluster.await(
                "both timers wait",
                () ->
                        cluster.get(cluster.leader(), "/v1/status").at("/timers/count").asLong()
                                == 2);
    }

    /**
     * The timers are in the backup. They are due in the new group, whose clocks are three days
     * ahead.
     */
    private static List<String> holdAndRestore() {
        List<String> seats = IntStream.range(0, 10).mapToObj(i -> "C" + i).toList();
        for (int i = 0; i < seats.size(); i++) {
            cluster.decide("/hold", SeatsCluster.form(seats.get(i), 600 - 10 * i));
        }
        cluster.ringfence(
                "backup seats.backup --timeout 30s --url http://127.0.0.1:"
                        + cluster.leader().httpPort());
        cluster.nodes.forEach(cluster::wipe);
        cluster.ringfence("restore seats.backup --group seats --replica r1 --data-dir r1");
        cluster.startAll(release, "-Dringfence.clock-offset=3d");
        cluster.await(
                "the read model is known to be from before the restore",
                () ->
                        cluster.get(cluster.leader(), "/v1/outboxes")
                                .findValuesAsText("stopped")
                                .contains("restored"));
        cluster.ringfence(
                "outbox accept history --timeout 30s --url http://127.0.0.1:"
                        + cluster.follower().httpPort());
        cluster.awaitDrained();
        return seats;
    }
}
