package carts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node and a real PostgreSQL. Each test has its own carts. */
class SwitchTest {
    private static final String SETTINGS =
            """
            carts { jdbc-url = "%s", directory = "%s", voters = [r1] }
            akka.remote.artery.canonical.port = %3$d
            akka.cluster.seed-nodes = ["akka://carts@127.0.0.1:%3$d"]
            jdbc-read-journal {
              refresh-interval = 100 ms
              journal-sequence-retrieval.query-delay = 100 ms
            }
            """;

    /** Repeats a cart's last event, as its old entity could have written it. */
    private static final String REPEAT =
            """
            INSERT INTO event_journal (persistence_id, sequence_number, writer, event_ser_id,
              event_ser_manifest, event_payload)
            SELECT persistence_id, sequence_number + 1, 'late', event_ser_id, event_ser_manifest,
              event_payload
            FROM event_journal WHERE persistence_id = ? ORDER BY sequence_number DESC LIMIT 1
            """;

    @TempDir static Path directory;
    private static LocalDatabase database;
    private static Connection sql;
    private static Node node;

    @BeforeAll
    static void start() throws Exception {
        database = LocalDatabase.start(directory.resolve("database"));
        sql = DriverManager.getConnection(database.jdbcUrl());
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String settings = SETTINGS.formatted(database.jdbcUrl(), directory.resolve("r1"), port);
        node = Node.start(ConfigFactory.parseString(settings));
    }

    @AfterAll
    static void stop() throws SQLException {
        if (node != null) node.close();
        sql.close();
        database.close();
    }

    @BeforeEach
    void startWithTheOldService() throws Exception {
        switchTo(Mode.OLD);
    }

    @Test
    void cartsAndTheirReadModelContinueThroughTwoRoundTrips() throws Exception {
        for (int i = 0; i < 12; i++) add("ann", 1); // a snapshot, and two more events

        switchTo(Mode.NEW);
        assertEquals(13, add("ann", 1));
        for (int retry = 0; retry < 2; retry++) {
            node.carts().change(new Cart.Change("bob", "tea", 5), Optional.of("the same key"));
        }

        switchTo(Mode.OLD);
        assertEquals(tea(13), node.carts().get("ann"), "its actor was in memory");
        assertEquals(4, add("bob", -1), "it was created in Ringfence");

        switchTo(Mode.NEW);
        assertEquals(6, add("bob", 2));

        switchTo(Mode.OLD);
        assertEquals(7, add("bob", 1));
        assertEquals(14, add("ann", 1));
        assertSummary("ann", 14);
        assertSummary("bob", 7);
    }

    @Test
    void theSystemThatDoesNotServeRejectsANodeThatHasNotNoticed() throws Exception {
        add("eve", 1);
        switchTo(Mode.NEW);
        var fenced = assertThrows(SQLException.class, () -> repeatEvent(sql, "eve"));
        assertTrue(fenced.getMessage().contains("fenced"), fenced::getMessage);

        switchTo(Mode.OLD);
        var late = new Cart.Change("eve", "tea", 1);
        var outcome = node.host().entities(NewCart.class).submit(late, Duration.ofMillis(500));
        assertFalse(outcome.toCompletableFuture().join() instanceof Outcome.Done);
        assertEquals(
                tea(1),
                Carts.result(node.host().entities(NewCart.class).state("eve", Carts.WITHIN)));
    }

    @Test
    void anEventThatCommitsAfterALaterOneIsCopied() throws Exception {
        add("fay", 1);
        var switching = new FutureTask<>(() -> switchTo(Mode.NEW));
        try (Connection late = DriverManager.getConnection(database.jdbcUrl())) {
            late.setAutoCommit(false);
            repeatEvent(late, "fay");
            add("gus", 1);
            new Thread(switching).start();
            awaitSwitchWaitsForJournal();
            late.commit();
        }
        switching.get();
        assertEquals(tea(2), node.carts().get("fay"));
    }

    @Test
    void aWriteThatHasPassedTheFenceIsCopied() throws Exception {
        add("hal", 1);
        try (Connection late = DriverManager.getConnection(database.jdbcUrl())) {
            late.setAutoCommit(false);
            var writing = new FutureTask<>(() -> repeatEvent(late, "hal"));
            var switching = new FutureTask<>(() -> switchTo(Mode.NEW, on("LEAVING_OLD", writing)));
            new Thread(switching).start();
            writing.get();
            awaitSwitchWaitsForJournal();
            late.commit();
            switching.get();
        }
        assertEquals(tea(2), node.carts().get("hal"));
    }

    @Test
    void deletedEventsStayDeleted() throws Exception {
        add("max", 1);
        repeatEvent(sql, "max");
        assertSummary("max", 1);
        String delete =
                "DELETE FROM event_journal WHERE persistence_id = ? AND sequence_number = 1";
        Sql.update(sql, delete, "Cart|max");
        Sql.update(
                sql, "UPDATE event_journal SET deleted = true WHERE persistence_id = 'Cart|max'");

        switchTo(Mode.NEW);
        assertEquals(5, add("max", 5));
        switchTo(Mode.OLD);
        assertEquals(tea(5), node.carts().get("max"));
    }

    @Test
    void aRequestWaitsUntilAnInterruptedSwitchIsRepeated() throws Exception {
        int pieces = 0;
        for (Mode left : List.of(Mode.FENCED, Mode.LEAVING_NEW)) {
            left.store(sql);
            Wait.until("the node has paused", () -> Gate.allClosed(sql));
            var request = new FutureTask<>(() -> add("ida", 1));
            Thread caller = new Thread(request);
            caller.start();
            Wait.until("the request waits", () -> caller.getState() == Thread.State.TIMED_WAITING);

            switchTo(left == Mode.FENCED ? Mode.NEW : Mode.OLD);
            assertEquals(++pieces, request.get());
        }
        assertSummary("ida", pieces);
    }

    @Test
    void aDifferenceEndsTheSwitchAndTheOldServiceContinues() throws Exception {
        add("joe", 1);
        switchTo(Mode.NEW);
        switchTo(Mode.OLD);
        add("kim", 2);
        String replace =
                """
                UPDATE event_journal SET event_payload = (
                  SELECT event_payload FROM event_journal WHERE persistence_id = ? LIMIT 1)
                WHERE persistence_id = 'Cart|joe'
                """;
        add("lea", 1);
        Sql.update(sql, replace, "Cart|kim");
        try {
            var failure = assertThrows(RuntimeException.class, () -> switchTo(Mode.NEW));
            assertTrue(failure.getMessage().contains("the cart joe is"), failure::getMessage);
            assertEquals(3, add("kim", 1));
            assertEquals(Mode.OLD, Mode.read(sql).mode());
        } finally {
            Sql.update(sql, replace, "Cart|lea");
        }
    }

    private static Void switchTo(Mode target) throws Exception {
        return switchTo(target, line -> {});
    }

    private static Void switchTo(Mode target, Consumer<String> progress) throws Exception {
        Switch.to(target, node, progress);
        assertEquals(target, Mode.read(sql).mode());
        return null;
    }

    private static Void repeatEvent(Connection writer, String cart) throws SQLException {
        Sql.update(writer, REPEAT, OldCart.persistenceId(cart).id());
        return null;
    }

    private static Consumer<String> on(String mode, Runnable work) {
        return line -> {
            if (line.endsWith(mode)) work.run();
        };
    }

    private static void awaitSwitchWaitsForJournal() throws Exception {
        String polling = "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'SELECT virtualtrans%'";
        Wait.until("the switch waits", () -> !Sql.column(sql, polling).isEmpty());
    }

    private static Cart tea(int pieces) {
        return new Cart(Map.of("tea", pieces));
    }

    private static int add(String cart, int pieces) throws Exception {
        var change = new Cart.Change(cart, "tea", pieces);
        return node.carts().change(change, Optional.empty()).pieces().get("tea");
    }

    /** Waits until the projection has passed all events, because it may apply one twice. */
    private static void assertSummary(String cart, int pieces) throws Exception {
        String behind =
                """
                SELECT 1 FROM event_tag LEFT JOIN akka_projection_offset_store ON projection_key = tag
                WHERE event_id > coalesce(current_offset::bigint, 0)
                """;
        Wait.until("the projection has caught up", () -> Sql.column(sql, behind).isEmpty());
        assertEquals(
                pieces, Sql.number(sql, "SELECT pieces FROM cart_summary WHERE cart = ?", cart));
    }
}
