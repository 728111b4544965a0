package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static io.ringfence.app.internal.support.NodeCalls.escaped;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReadModel;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.Browser;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.PromQuery;
import io.ringfence.internal.ReplicaFiles;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PlacementMachine;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The inspector of a group of entities, through its routes, its commands and the status page. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EntityInspectorTest {
    private static final Group<?, ?, ?> SHOP =
            Shop.group().withPartitions(3).withVoters("r1", "r2");
    private static final String ODD = "a/b ~1 \"ü\" 50%+#&😀<img src=x>";
    private static final List<String> ARTICLES =
            Stream.concat(
                            IntStream.range(0, 30).mapToObj("t/%02d"::formatted),
                            Stream.of("t/" + ODD, "t/" + "茶".repeat(510), "t/😀", "t/～"))
                    .toList();

    private static final List<OperatorHttp> SERVERS = new ArrayList<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final PrometheusMeterRegistry METERS =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /** The tests from this one on take snapshots, which remove entries from the log. */
    private static final int SNAPSHOTS = Integer.MAX_VALUE - 2;

    @TempDir private static Path root;
    private static TestHosts hosts;
    private static ReadModel model;
    private static StateTable<Order.State> orders;

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start() throws Exception {
        var settings = ConfigFactory.parseString("ringfence.snapshots.tail-size = 0");
        hosts = new TestHosts(root, settings.withFallback(TestSettings.INSPECTED), List.of("r1"));
        model = new ReadModel(root.resolve("model"));
        orders =
                StateTable.of("orders", Order.class, model.source())
                        .withHistory(Duration.ofDays(90));
        for (String node : SHOP.voters()) {
            var setup = hosts.setup(node, SHOP).withTable(SHOP, orders).withMetrics(METERS);
            SERVERS.add(OperatorHttp.start(hosts.start(setup), "127.0.0.1", 0));
        }
        TestHosts.awaitPreferredLeaders(hosts.host("r1"), SHOP);
        Stream.concat(ARTICLES.stream(), Stream.of("s", "u"))
                .map(
                        key ->
                                hosts.host("r1")
                                        .entities(Stock.class)
                                        .submit(new Stock.Add(key, 7), TIMEOUT))
                .toList()
                .forEach(TestMember::done);
        submit(new Order.Place(ODD, ODD, -1));
        submit(new Order.Expire(ODD, 3_600_000));
        submit(new Order.Expire(ODD + "#expiry", 3_600_000));
        submit(new Order.Expire("closed", 3_600_000));
        submit(new Order.Close("closed"));
        await(
                () ->
                        assertThat(entity("stock", ODD).findValuesAsText("outbox"))
                                .contains("messages.parked"));
        await(() -> assertThat(entity("order", ODD).path("messages")).isEmpty());
    }

    @AfterAll
    static void stop() {
        SERVERS.forEach(OperatorHttp::close);
        hosts.close();
        model.close();
    }

    private static void submit(Order.Command command) {
        done(
                hosts.host("r1")
                        .entities(Order.class)
                        .submit(command, Map.of("user", "ann"), TIMEOUT));
    }

    private static JsonNode get(int status, String path) {
        URI uri = URI.create(SERVERS.get(0).urlAt("127.0.0.1") + path);
        HttpResponse<String> response =
                HTTP.sendAsync(
                                HttpRequest.newBuilder(uri).build(),
                                HttpResponse.BodyHandlers.ofString())
                        .join();
        assertThat(response.statusCode()).as(response::body).isEqualTo(status);
        return parse(response.body());
    }

    private static JsonNode entity(String kind, String key) {
        return get(200, "/v1/inspect/entity?kind=" + kind + "&key=" + escaped(key));
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<JsonNode> inspect(int node, String... words) {
        String[] line =
                Stream.concat(Stream.of("inspect"), Stream.of(words)).toArray(String[]::new);
        assertThat(terminal.run(SERVERS.get(node).port(), line)).as(terminal::err).isZero();
        return terminal.out().lines().map(EntityInspectorTest::parse).toList();
    }

    /** That field of the items of all pages. */
    private static List<String> paged(String path, String field) {
        List<String> all = new ArrayList<>();
        JsonNode page = get(200, path);
        while (true) {
            page.path("items").forEach(item -> all.add(item.path(field).asText()));
            if (!page.hasNonNull("next")) return all;
            page = get(200, path + "&from=" + page.path("next").asText());
        }
    }

    @Test
    void everyNodeShowsAnEntityWithItsOwnTimersAndEntries() {
        for (int node = 0; node < hosts.running().size(); node++) {
            List<JsonNode> lines = inspect(node, "entity", "order", ODD);

            assertThat(lines).hasSize(3);
            assertThat(lines.get(0).at("/state/article").asText()).isEqualTo(ODD);
            assertThat(lines.get(0).path("timers").findValuesAsText("key"))
                    .containsExactly("expiry");
            assertThat(lines.get(1).path("scheduled").has("expiry")).isTrue();
            assertThat(lines.get(1).path("events")).isEmpty();
            assertThat(
                            Stream.of(
                                    "/events/0/Placed/article",
                                    "/reply",
                                    "/sent/0/entity",
                                    "/sent/0/command/Take/items",
                                    "/metadata/user"))
                    .map(path -> lines.get(2).at(path).asText())
                    .containsExactly(ODD, "PLACED", "stock/" + ODD, "-1", "ann");
        }
        assertThat(
                        paged(
                                "/v1/inspect/entity?kind=order&limit=1&key=" + escaped(ODD),
                                "commandType"))
                .containsExactly("Expire", "Place");
    }

    @Test
    void anAbsentEntityStillHasEntriesAndParkedMessages() {
        JsonNode closed = entity("order", "closed");
        assertThat(
                        Stream.of(
                                "/exists",
                                "/state/status",
                                "/items/0/deleted",
                                "/items/0/cancelled/0"))
                .map(path -> closed.at(path).asText())
                .containsExactly("false", "NONE", "true", "expiry");

        JsonNode stock = entity("stock", ODD);
        assertThat(stock.at("/messages/0/error").asText()).contains("a negative number");
        assertThat(stock.at("/items/0/rejection").asText()).contains("a negative number");
        assertThat(entity("stock", "s").path("messages")).isEmpty();
    }

    @Test
    void anEntityHasTheFirstUseOfAnIdempotencyKeyAndItsConflictsButNoRepeat() {
        var client = hosts.host("r2").entities(Order.class);
        submit(new Order.Move("keyed", Order.Status.FILLED));
        for (int attempt = 0; attempt < 2; attempt++) {
            done(client.submit(new Order.Place("keyed", "s", 1), "k", TIMEOUT));
        }
        client.submit(new Order.Close("keyed"), "k", TIMEOUT).toCompletableFuture().join();

        JsonNode items = entity("order", "keyed").path("items");
        assertThat(items.findValuesAsText("commandType")).containsExactly("Close", "Place", "Move");
        assertThat(items.at("/0/rejection").asText()).contains("idempotency key");
        assertThat(items.at("/1/reply").asText()).isEqualTo("FILLED");
        assertThat(items.at("/1/events")).isEmpty();
    }

    @Test
    void aWaitingMessageIsShownWithItsSenderAndItsReceiver() {
        String far =
                Stream.of("a", "b", "c", "d")
                        .filter(
                                key ->
                                        Partition.of("stock/" + key, 3)
                                                != Partition.of("order/paused", 3))
                        .findFirst()
                        .orElseThrow();
        long pause = changeTable(new PlacementChange.Pause()).pause();
        try {
            await(() -> assertThat(partitions(0).view().notQuiet(pause)).isEmpty());
            submit(new Order.Place("paused", far, 1));

            for (JsonNode each : List.of(entity("order", "paused"), entity("stock", far))) {
                assertThat(each.path("messages").findValuesAsText("entity"))
                        .containsExactly("stock/" + far);
            }
        } finally {
            changeTable(new PlacementChange.Resume(pause));
        }
        // The stock refuses without an event.
        await(
                () ->
                        assertThat(entity("stock", far).findValuesAsText("commandType"))
                                .containsExactly("Take"));
    }

    @Test
    @org.junit.jupiter.api.Order(SNAPSHOTS)
    void idleEntitiesAreReadFromTheDiskAndAFailedReadIsUnavailable() {
        int partition = Partition.of("stock/u", 3);
        List<EntityFiles> files =
                Stream.of(0, 1)
                        .map(node -> partitions(node).replica(partition).orElseThrow())
                        .map(ReplicaFiles::of)
                        .toList();
        files.forEach(each -> each.limitHeap(0));
        done(hosts.host("r1").entities(Stock.class).submit(new Stock.Add("u", 1), TIMEOUT));
        done(partitions(0).mark(partition, TIMEOUT));
        await(() -> assertThat(files).allMatch(each -> each.current() != null));
        files.forEach(
                each ->
                        each.beforeRead(
                                () -> {
                                    throw new StateUnavailable("a bad sector");
                                }));

        for (String path :
                List.of(
                        "/v1/inspect/entity?kind=stock&key=u",
                        "/v1/inspect/state?path=/stock/u",
                        "/groups/shop-" + partition + "/v1/inspect/state?path=/stock/u")) {
            assertThat(get(503, path).path("detail").asText()).contains("a bad sector");
        }

        files.forEach(each -> each.beforeRead(() -> {}));
        // Neither of two voters can be rebuilt, so each repairs its segments from their copies.
        files.forEach(ReplicaFiles::damageSegments);
        await(() -> assertThat(entity("stock", "u").path("state").asInt()).isEqualTo(8));
        String listing = "/v1/inspect/entities?kind=stock&prefix=t/&limit=3";
        await(() -> assertThat(paged(listing, "key")).isEqualTo(ARTICLES));
    }

    private static NodePartitions<?, ?> partitions(int node) {
        return Internals.of(hosts.running().get(node).partitioned(SHOP)).current().orElseThrow();
    }

    @SuppressWarnings("unchecked") // these are the types of the placement table
    private static Placement changeTable(PlacementChange change) {
        var table =
                (GroupHandle<PlacementMachine.Request, PlacementMachine.Reply>)
                        partitions(0).tableHandle();
        return done(table.submit(new PlacementMachine.Request(Optional.of(change)), TIMEOUT))
                .table()
                .orElseThrow();
    }

    @Test
    void keysAreMergedInOrderAcrossPages() {
        for (int limit : List.of(1, 7, 500)) {
            assertThat(paged("/v1/inspect/entities?kind=stock&prefix=t/&limit=" + limit, "key"))
                    .isEqualTo(ARTICLES);
        }
        assertThat(paged("/v1/inspect/entities?kind=stock&limit=1&search=t/2", "key"))
                .isEqualTo(ARTICLES.subList(20, 30));
        List<String> ofEach = new ArrayList<>();
        for (int p = 0; p < 3; p++) {
            ofEach.addAll(
                    paged("/groups/shop-" + p + "/v1/inspect/state?limit=4&path=/stock", "key"));
        }
        assertThat(ofEach).hasSize(ARTICLES.size() + 2).containsAll(ARTICLES);

        assertThat(inspect(1, "entities", "stock", "t/", "--limit", "30")).hasSize(30);
        String from = terminal.err().strip().replace("for more, add --from ", "");
        assertThat(inspect(1, "entities", "stock", "t/", "--from", from))
                .map(item -> item.path("key").asText())
                .isEqualTo(ARTICLES.subList(30, 34));
        assertThat(entity("stock", ARTICLES.get(31)).path("state").asInt()).isEqualTo(7);
    }

    @Test
    void theOtherViewsShowTheUsersValuesAndTheEntity() {
        String path = inspect(0, "state").get(0).path("path").asText();
        assertThat(inspect(0, "state", path + "/article").get(0).path("value").asText())
                .isEqualTo(ODD);
        assertThat(inspect(0, "timers"))
                .map(each -> each.path("entity").asText())
                .containsExactlyInAnyOrder("order/" + ODD, "order/" + ODD + "#expiry");
        assertThat(inspect(0, "outbox", "orders").get(0).at("/event/Placed/article").asText())
                .isEqualTo(ODD);
        assertThat(inspect(0, "dead-letters", "messages.parked").get(0).path("entity").asText())
                .isEqualTo("stock/" + ODD);
        assertThat(inspect(0, "entries", "--limit", "500").toString())
                .contains("\"entity\":\"stock/t/07\"")
                .doesNotContain("undecodable");
    }

    @Test
    void aRepairRequiresItsDigestKeepsTimersAndNamesItsOperator() {
        String text = "x".repeat(5_000);
        submit(new Order.Move("repaired", Order.Status.PLACED));
        submit(new Order.Expire("repaired", 3_600_000));
        String digest = entity("order", "repaired").path("digest").asText();
        String state = "{\"article\":\"" + text + "\"}";
        int port = SERVERS.get(1).port();

        assertThat(
                        terminal.run(
                                port,
                                "entity",
                                "replace",
                                "order",
                                "repaired",
                                state,
                                "--digest",
                                digest))
                .as(terminal::err)
                .isZero();
        assertThat(terminal.run(port, "entity", "delete", "order", "repaired", "--digest", digest))
                .isOne();
        assertThat(terminal.err()).contains("has changed");

        assertThat(entity("order", "repaired").path("timers")).hasSize(1);
        String path = inspect(0, "state", "/order/repaired").get(1).path("path").asText();
        assertThat(inspect(0, "state", path).get(0).path("value").asText()).isEqualTo(text);

        assertThat(terminal.run(port, "entity", "delete", "order", "repaired")).isZero();
        JsonNode deleted = entity("order", "repaired");
        assertThat(
                        Stream.of(
                                "/exists",
                                "/items/0/commandType",
                                "/items/0/cancelled/0",
                                "/items/0/metadata/by",
                                "/items/2/commandType"))
                .map(each -> deleted.at(each).asText())
                .containsExactly("false", "Delete", "expiry", "anonymous", "Replace");
    }

    @Test
    void aPartitionIsFoundOnlyByKindAndKey() {
        for (String key : List.of("17", "t/07", "stock", "stock/")) {
            assertThat(get(400, "/v1/partitions?key=" + key).path("detail").asText())
                    .contains("KIND/KEY", "one of order, stock");
        }
        assertThat(get(200, "/v1/partitions?key=stock/t/07").at("/partitions/0/partition"))
                .isEqualTo(entity("stock", "t/07").required("partition"));
    }

    @Test
    void invalidRequestsSayWhatIsWrong() {
        Map.of(
                        "entity?kind=cart&key=1", "one of order, stock",
                        "entities", "one of order, stock",
                        "history?kind=order&key=1&from=x", "from",
                        "entity?kind=order", "1 to 512 characters",
                        "entities?kind=order&from=7", "an earlier page",
                        "entities?kind=order&from=kA", "an earlier page",
                        "state?path=/cart/1", "nothing at /cart/1",
                        "state?path=/stock/s/x", "nothing at /stock/s/x")
                .forEach(
                        (path, why) ->
                                assertThat(get(400, "/v1/inspect/" + path).path("detail").asText())
                                        .contains(why));
    }

    private static String history(String key) {
        return "/v1/inspect/history?kind=order&key=" + escaped(key);
    }

    private static void awaitTable() {
        await(() -> assertThat(get(200, "/v1/status").get("tables").toString()).contains("up to"));
    }

    @Test
    void aTimelineHasTheDecisionsOfItsEntityAndTheGapsOfItsPartition() {
        submit(new Order.Move("traced", Order.Status.PLACED));
        awaitTable();
        // A gap in each partition, from when the group had five.
        model.execute(
                """
                INSERT INTO orders_history (entry, time, metadata, gap) SELECT '1/1', now(),
                  jsonb_build_object('partition', p, 'partitions', 5, 'since', '2020-02-02'), true
                FROM generate_series(0, 4) AS p
                """);
        submit(new Order.Expire("traced", 0));
        List<String> kinds = List.of("timer", "decision", "gap", "decision");
        await(() -> assertThat(paged(history("traced") + "&limit=1", "kind")).isEqualTo(kinds));

        List<JsonNode> rows = inspect(1, "history", "order", "traced");
        assertThat(terminal.err()).contains("orders_history", "90 days");
        assertThat(Stream.of("/timer", "/before/status", "/events/0/Moved/to", "/after/status"))
                .map(path -> rows.get(0).at(path).asText())
                .containsExactly("expiry", "PLACED", "EXPIRED", "EXPIRED");
        assertThat(rows.get(2).path("since").asText()).startsWith("2020");
        assertThat(Stream.of("/commandType", "/metadata/user", "/before"))
                .map(path -> rows.get(3).at(path).asText())
                .containsExactly("Move", "ann", "null");
        assertThat(paged(history("traced") + "&limit=1&search=ann", "commandType"))
                .containsExactly("Expire", "Move");

        assertThat(get(404, "/v1/inspect/history?kind=stock&key=s").path("detail").asText())
                .contains("withHistory");
        inspect(0, "entity", "stock", "s");
        assertThat(terminal.err())
                .contains("the log has the entries since 20")
                .doesNotContain("history");
    }

    @Test
    void aTimelineHasTheReplyOfADeclinedCommand() {
        submit(new Order.Move("declined", Order.Status.FILLED));
        submit(new Order.Place("declined", "s", 1));

        await(() -> assertThat(paged(history("declined"), "reply")).containsExactly("FILLED", ""));
    }

    @Test
    void aPageOfLargeStatesIsBounded() {
        model.execute(
                """
                INSERT INTO orders_history (key, entry, time, metadata, before, after, gap)
                SELECT 'large', '1/1', now(), '{}', to_jsonb(repeat('😀', 70000)),
                  to_jsonb(repeat('x', 60000)), true FROM generate_series(1, 9)
                """);

        JsonNode page = get(200, history("large") + "&search=missed");
        assertThat(page.path("items")).hasSize(5);
        assertThat(page.at("/items/0/before").asText()).hasSizeLessThan(5_000).endsWith("😀…");
        assertThat(paged(history("large"), "kind")).filteredOn("missed"::equals).hasSize(9);
    }

    @Test
    void aDatabaseThatHangsHoldsUpOnlyTimelines() throws SQLException {
        awaitTable();
        try (Connection sql = model.source().getConnection();
                Statement lock = sql.createStatement()) {
            sql.setAutoCommit(false);
            lock.execute("LOCK TABLE orders_history");

            assertThat(get(503, history(ODD) + "&timeout=200ms").path("detail").asText())
                    .contains("orders_history cannot be read now");
            assertThat(entity("order", ODD).path("history").asText()).isEqualTo("orders_history");
        }
    }

    @Test
    void aRefusedRowIsShownWithItsKey() {
        awaitTable();
        int port = SERVERS.get(0).port();
        model.execute("ALTER TABLE orders ADD CONSTRAINT odd CHECK (key <> 'unwanted')");
        try {
            submit(new Order.Move("unwanted", Order.Status.PLACED));
            await(
                    () -> {
                        assertThat(terminal.run(port, "status")).isZero();
                        assertThat(terminal.out())
                                .contains(
                                        "table orders: 1 row refused",
                                        "The table orders has refused rows in shop-",
                                        "1 row is refused: \"unwanted\"");
                    });
            assertThat(terminal.run(port, "outbox", "list")).isZero();
            assertThat(terminal.out()).contains("\"unwanted\"", "check constraint \"odd\"");
            assertThat(get(200, "/v1/status").at("/tables/0/refusedRows").asLong()).isOne();
            assertThat(METERS.scrape()).containsPattern("ringfence_table_refused_rows.* 1");
        } finally {
            model.execute("ALTER TABLE orders DROP CONSTRAINT odd");
        }
        awaitTable();
    }

    /** Runs last, because it drops the dead letters, which would prevent any freeze. */
    @Test
    @org.junit.jupiter.api.Order(SNAPSHOTS + 2)
    void anOutageOfTheTableIsShownAndPausesNoClient() throws IOException {
        awaitTable();
        int port = SERVERS.get(0).port();
        assertThat(terminal.run(port, "outbox", "drop", "messages.parked", "--all")).isZero();
        model.execute("ALTER TABLE orders RENAME state TO hidden");
        try {
            submit(new Order.Move("late", Order.Status.PLACED));
            await(
                    () -> {
                        assertThat(terminal.run(port, "status")).isZero();
                        assertThat(terminal.out())
                                .contains(
                                        "table orders: failing in 1 of 3 partitions",
                                        "behind, by",
                                        "does not exist");
                    });
            assertThat(terminal.run(port, "outbox", "list")).isZero();
            assertThat(terminal.out())
                    .contains("table orders of shop-0: ")
                    .doesNotContain("table.orders");
            get(200, "/health/ready");
            get(404, "/v1/inspect/outboxes/table.orders");

            String to = root.resolve("frozen").toString();
            assertThat(terminal.run(port, "backup", "--freeze", "--drain-timeout=1s", to)).isOne();
            assertThat(terminal.err())
                    .contains("tables have not caught up", "table orders of shop-")
                    .doesNotContain("is frozen");
        } finally {
            model.execute("ALTER TABLE orders RENAME hidden TO state");
        }
        awaitTable();

        String scrape = METERS.scrape();
        assertThat(scrape)
                .contains("ringfence_table_refill_compared")
                .doesNotContain("table.orders");
        assertThat(PromQuery.ofAlerts())
                .filteredOn(query -> query.expression().contains("_table_"))
                .hasSize(4)
                .allSatisfy(query -> query.assertIsAnsweredBy(scrape));
    }

    @Test
    @Tag("ci")
    @org.junit.jupiter.api.Order(SNAPSHOTS + 1)
    void thePageShowsATimelineThatIsOlderThanTwoSnapshots() throws Exception {
        awaitTable();
        for (int i = 0; i < 2; i++) {
            done(partitions(0).mark(Partition.of("order/" + ODD, 3), TIMEOUT));
        }
        await(() -> assertThat(entity("order", ODD).path("items")).isEmpty());
        try (Browser browser = Browser.start()) {
            browser.open(SERVERS.get(1).urlAt("127.0.0.1") + "/");
            browser.await("document.querySelector('#entity-kind option')");
            browser.eval("document.querySelector('#entity-key').value = " + JSON.valueToTree(ODD));
            browser.eval("document.querySelector('#find-entity button').click()");
            browser.await("document.querySelector('#entity-views a')");
            assertThat(browser.eval("document.querySelector('#inspected').innerText"))
                    .contains("0 recent entries", "the entries since");

            browser.eval("document.querySelector('#entity-views a + a').click()");
            browser.await("document.querySelector('#items [data-label=After]')");
            assertThat(browser.eval("document.querySelector('#inspector').innerText"))
                    .contains("order/" + ODD, "Place", "PLACED", "ann", "90 days");
            assertThat(browser.eval("document.querySelectorAll('#inspector img').length"))
                    .isEqualTo("0");
            assertThat(browser.eval("document.querySelector('#tables').innerText"))
                    .contains("orders");
            assertThat(browser.eval("document.querySelector('#views').innerText"))
                    .doesNotContain("table.");
        }
    }

    @Test
    @Tag("ci")
    void thePageLeadsFromAPrefixToAnEntityAndAlongItsMessage() throws Exception {
        try (Browser browser = Browser.start()) {
            browser.open(SERVERS.get(1).urlAt("127.0.0.1") + "/");
            browser.await("document.querySelector('#entity-kind option')");
            browser.eval("document.querySelector('#entity-key').value = 'a/b ~'");
            browser.eval("document.querySelector('#list-keys').click()");
            browser.await("document.querySelectorAll('#items a').length === 2");

            browser.eval("document.querySelector('#items a').click()");
            browser.await("document.querySelector('#items .message a')");
            assertThat(browser.eval("document.querySelector('#entity').innerText"))
                    .contains("order/" + ODD, "PLACED", "expiry");

            browser.eval("document.querySelector('#items .message a').click()");
            browser.await("document.querySelector('#entity .bad')");
            assertThat(browser.eval("document.querySelector('#entity').innerText"))
                    .contains("stock/" + ODD + " does not exist", "a negative number", "Retry");
            assertThat(browser.eval("document.querySelectorAll('#inspector img').length"))
                    .isEqualTo("0");
        }
    }
}
