package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.guides.CartsLoad.Cart;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code examples/from-akka} on three nodes, under writes. {@code -Dcarts} sets its size. */
@Tag("release")
class FromAkkaIT {
    private static final int CARTS = Integer.getInteger("carts", 100_000);
    private static final Duration PAUSE_TARGET = Duration.ofSeconds(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The events of the carts {@code t0} to {@code t3}, of which all others are copies. */
    private static final List<Integer> TEMPLATES = List.of(1, 2, 3, 12);

    private static final String SEED =
            """
            CREATE TEMP VIEW copies AS
              SELECT 'c' || n AS id, 't' || n %% 4 AS template FROM generate_series(0, %d - 1) n;
            INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp,
                adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
              SELECT 'Cart|' || id, sequence_number, writer, write_timestamp, adapter_manifest,
                event_ser_id, event_ser_manifest, event_payload
              FROM copies JOIN event_journal ON persistence_id = 'Cart|' || template
              -- Some carts can be recovered only with their snapshots.
              WHERE NOT (template = 't3' AND id LIKE '%%3' AND sequence_number <= 10);
            INSERT INTO snapshot
              SELECT 'Cart|' || id, sequence_number, created, snapshot_ser_id,
                snapshot_ser_manifest, snapshot_payload
              FROM copies JOIN snapshot ON persistence_id = 'Cart|' || template;
            INSERT INTO cart_summary
              SELECT id, pieces, last_item FROM copies JOIN cart_summary ON cart = template;
            """;

    /** Holds the way back at its last step, where Ringfence is frozen. */
    private static final String HOLD =
            """
            CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN PERFORM pg_sleep(3600); RETURN NEW; END $$;
            CREATE TRIGGER hold BEFORE UPDATE ON cart_mode FOR EACH ROW WHEN (NEW.mode = 'OLD')
              EXECUTE FUNCTION hold();
            """;

    private static final String IS_HELD =
            "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND query LIKE 'UPDATE%'";

    private static final String UNPROJECTED =
            """
            SELECT event_id FROM event_tag, LATERAL (
              SELECT max(current_offset::bigint) FROM akka_projection_offset_store
              WHERE projection_key = tag) o
            WHERE event_id > coalesce(o.max, 0) LIMIT 1
            """;

    @TempDir Path root;

    private CartsService service;
    private CartsLoad load;
    private Login database;

    @AfterEach
    void endAll() {
        load.close();
        service.close();
    }

    @Test
    void aRunningServiceSwitchesLosesANodeAndSwitchesBack() throws Exception {
        service = new CartsService(root);
        load = new CartsLoad(service);
        database = service.start();
        seed();
        load.start(CARTS);
        load.awaitWrites(50);

        switchTo("NEW", "the switch");

        kill(3);
        load.awaitWrites(50);
        Report.line("the slowest write after kill -9: %d ms", load.takeSlowest().toMillis());
        service.restart(3);
        load.down.remove(3);
        killDuringItsWayBack(3);

        switchTo("OLD", "the way back without a node");
        load.finish();
        Report.line("%d carts, %d writes", load.model.size(), load.writes());
        assertOldServiceAgrees();
        assertReadModelAgrees();

        // Only the old service has the last writes so far.
        assertThat(service.post(2, "/mode/NEW", "")).endsWith("done");
        assertAgrees(exported(), cart -> cart.events() + " " + cart.pieces());
    }

    /** The old service writes the templates. Their copies have no tags, as if projected before. */
    private void seed() {
        for (int t = 0; t < TEMPLATES.size(); t++) {
            for (int n = 0; n < TEMPLATES.get(t); n++) {
                load.change("t" + t, n % 2 == 0 ? "tea" : "milk", n + 1);
            }
        }
        awaitRows("the snapshot is stored", "SELECT 1 FROM snapshot", true);
        awaitRows("the projection has caught up", UNPROJECTED, false);
        database.run(SEED.formatted(CARTS), "ANALYZE");
        for (int n = 0; n < CARTS; n++) load.model.put("c" + n, load.model.get("t" + n % 4));
    }

    private void switchTo(String mode, String what) throws IOException {
        Report.line("the slowest write before %s: %d ms", what, load.takeSlowest().toMillis());
        long startNanos = System.nanoTime();
        assertThat(service.post(1, "/mode/" + mode, "")).as(service::logs).endsWith("done");
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        assertThat(database.column("SELECT mode FROM cart_mode")).containsExactly(mode);
        load.awaitWrites(20);
        Report.line("%s took %d ms", what, took.toMillis());
        Report.time("the slowest write in " + what, load.takeSlowest(), PAUSE_TARGET);
    }

    private void kill(int node) {
        load.down.add(node);
        service.kill(node);
    }

    private void killDuringItsWayBack(int node) throws IOException {
        database.run(HOLD);
        new Thread(new FutureTask<>(() -> service.post(node, "/mode/OLD", ""))).start();
        awaitRows("the way back is at its last step", IS_HELD, true);
        kill(node);
        database.run("DROP TRIGGER hold ON cart_mode");
        awaitRows("the lock is free", "SELECT 1 FROM pg_locks WHERE locktype = 'advisory'", false);
        assertThat(database.column("SELECT mode FROM cart_mode")).containsExactly("LEAVING_NEW");

        assertThat(service.post(1, "/mode/NEW", "")).endsWith("done");
        load.awaitWrites(5);
    }

    /** The journal for all carts, and the actors for those that were written and some others. */
    private void assertOldServiceAgrees() throws IOException {
        String last =
                """
                SELECT substr(persistence_id, 6) || ' ' || max(sequence_number)
                FROM event_journal GROUP BY persistence_id
                """;
        assertAgrees(byCart(last), cart -> cart.events() + "");
        for (Map.Entry<String, Cart> cart : load.model.entrySet()) {
            String id = cart.getKey();
            if (!load.written.contains(id) && id.hashCode() % 50 != 0) continue;
            assertThat(service.get(2, "/carts/" + id))
                    .as(id)
                    .isEqualTo(cart.getValue().pieces().toString());
        }
    }

    private void assertReadModelAgrees() {
        String untagged =
                """
                SELECT ordering FROM event_journal LEFT JOIN event_tag ON event_id = ordering
                WHERE writer LIKE 'ringfence/%' AND tag IS NULL
                """;
        assertThat(database.column(untagged)).isEmpty();
        awaitRows("the projection has caught up", UNPROJECTED, false);
        assertAgrees(
                byCart("SELECT concat_ws(' ', cart, pieces, last_item) FROM cart_summary"),
                cart -> cart.total() + " " + cart.lastItem());
    }

    private Map<String, String> exported() throws IOException {
        Map<String, String> carts = new HashMap<>();
        for (String after = ""; ; ) {
            List<String> page = service.carts(after).lines().toList();
            if (page.isEmpty()) return carts;
            for (String text : page) {
                JsonNode line = JSON.readTree(text);
                SortedMap<String, Integer> pieces = new TreeMap<>();
                line.at("/state/pieces")
                        .properties()
                        .forEach(item -> pieces.put(item.getKey(), item.getValue().asInt()));
                after = line.required("key").asText();
                carts.put(after, line.required("sequence") + " " + pieces);
            }
        }
    }

    private Map<String, String> byCart(String query) {
        Map<String, String> rows = new HashMap<>();
        for (String row : database.column(query)) {
            String[] words = row.split(" ", 2);
            rows.put(words[0], words[1]);
        }
        return rows;
    }

    private void assertAgrees(Map<String, String> found, Function<Cart, String> expected) {
        load.model.forEach(
                (id, cart) -> assertThat(found.get(id)).as(id).isEqualTo(expected.apply(cart)));
        assertThat(found.size()).isEqualTo(load.model.size());
    }

    private void awaitRows(String what, String query, boolean any) {
        Await.untilLasting(
                what,
                TestCluster.FORMING,
                () -> database.column(query).isEmpty() != any,
                service::logs);
    }
}
