package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One host with PostgreSQL changes its number of partitions, with the operator's commands. */
@Tag("ci")
@org.junit.jupiter.api.Order(2)
class RepartitionTest {
    private static final int ORDERS = 24;

    private static ReadModel model;

    @TempDir Path root;

    private final Terminal terminal = new Terminal();
    private TestHosts hosts;
    private final List<String> expected = new ArrayList<>();
    private final Set<String> eventKeys = ConcurrentHashMap.newKeySet();
    private final Queue<Published<Stock.Counted>> audited = new ConcurrentLinkedQueue<>();
    private final Queue<Published<Stock.Counted>> replayed = new ConcurrentLinkedQueue<>();

    /** Whether the next start has a new consumer of the kept events. */
    private boolean replays;

    private volatile boolean failing;
    private ReplicaHost<?, ?> host;
    private OperatorHttp http;
    private int generation;
    private int rounds;
    private EntryId highest = EntryId.ZERO;

    @BeforeAll
    static void startTheReadModel(@TempDir Path directory) throws InterruptedException {
        model = new ReadModel(directory.resolve("model"));
    }

    @AfterAll
    static void stopTheReadModel() {
        model.close();
    }

    @BeforeEach
    void plan() {
        hosts = new TestHosts(root, TestSettings.INSPECTED, List.of("r1"));
    }

    @AfterEach
    void stopAndEmptyTheReadModel() {
        stop();
        model.execute(
                "DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE events (n"
                        + " BIGSERIAL, event TEXT)");
    }

    @Test
    void entitiesTimersKeysTokensKeptEventsAndTheReadModelContinue() throws Exception {
        start(1);
        order();
        for (int partitions : new int[] {3, 2, 4}) {
            EntryId token = token();
            EntryId before = highest;
            expireTheLastOrders();
            replays = partitions == 4;
            if (partitions == 3) {
                aServiceThatOutlivesTheNodeNeverReadsFromTheWrongPartition(partitions);
            } else {
                change(partitions);
            }

            assertThat(order())
                    .allMatch(
                            at ->
                                    at.index().isAfter(before.index())
                                            && before.epoch().isBefore(at.epoch()));
            assertThat(token()).isGreaterThan(token);
            assertThatRepeatsGetTheirReplies(1);
            awaitReadModel();
            awaitTable(rounds);
        }
        assertThat(model.strings("SELECT key FROM stock_history WHERE gap")).isEmpty();
        assertThat(model.strings("SELECT after FROM stock_history WHERE key = 'a0' ORDER BY id"))
                .containsExactly("2", "1", "3", "2", "4", "3", "5", "4");
        assertThat(eventKeys).hasSameSizeAs(expected);
        aNewConsumerAndARewindReadAllKeptEvents();
    }

    /**
     * Each stock has two events in each round, and the service has added as many as there are
     * stocks.
     */
    private void aNewConsumerAndARewindReadAllKeptEvents() {
        await(() -> assertThat(audited).hasSize(2 * rounds * ORDERS + ORDERS));
        var first = byEntity(audited);
        await(() -> assertThat(byEntity(replayed)).isEqualTo(first));

        audited.clear();
        online(Exit.OK, "outbox", "rewind", "audit", "--to", "oldest");
        online(Exit.OK, "outbox", "accept", "audit");
        await(() -> assertThat(byEntity(audited)).isEqualTo(first));
    }

    private static Map<String, List<Published<Stock.Counted>>> byEntity(
            Queue<Published<Stock.Counted>> events) {
        return events.stream().collect(Collectors.groupingBy(Published::entityKey));
    }

    @Test
    void aReadModelStopsIfItLacksEventsOfARetiredPartitionAndInALaterCopy() throws Exception {
        start(2);
        order();
        online(Exit.OK, "backup", "--freeze", path("frozen"));
        model.execute("UPDATE ringfence_outbox_position SET idx = 1 WHERE name = 'shop-1/orders'");
        // The table also lacks a last decision, which no position shows.
        model.execute("UPDATE stock SET state = '2' WHERE key = 'a0'");
        restore("frozen", 1);

        awaitTable(1);
        assertThat(model.strings("SELECT (key, before, after) FROM stock_history WHERE gap"))
                .containsExactly("(a0,2,1)");
        awaitListed("the former partition shop-1 up to");
        assertThat(online(Exit.REJECTED, "backup", "--freeze", path("copy")))
                .contains("an outbox has stopped");
        online(Exit.OK, "outbox", "accept", "orders");

        online(Exit.OK, "backup", path("copy"));
        assertThat(restoring(Exit.REJECTED, "copy", 2)).contains("backup --freeze");
        assertThat(restoring(Exit.USAGE, "frozen", 65)).contains("from 1 to 64");
        EntryId token = token();
        order();
        awaitTable(2);
        restore("copy", 1);

        assertThatRepeatsGetTheirReplies(1);
        awaitListed("before this group was restored");
        awaitListed("ringfence outbox accept table.stock");
        awaitTable(2);
        online(Exit.OK, "outbox", "accept", "table.stock");
        awaitTable(1);
        assertThat(token()).isGreaterThan(token);
    }

    @Test
    void onlyASavedBackupLeavesTheGroupFrozen() throws Exception {
        start(2);
        failing = true;
        order();
        awaitListed("the table is locked");
        assertThat(online(Exit.REJECTED, "backup", "--freeze", "--drain-timeout", "0s", path("b")))
                .contains(
                        "have not drained",
                        "outbox orders of shop-",
                        "the table is locked",
                        "takes commands again");
        awaitFrozen(false);
        freezeLikeAKilledBackup();
        awaitFrozen(true);
        assertThat(online(Exit.REJECTED, "backup", "--freeze", "--drain-timeout", "0s", path("b")))
                .contains("was frozen before this command", "ringfence unfreeze");
        online(Exit.OK, "unfreeze");
        awaitFrozen(false);
        failing = false;

        done(host.entities(Order.class).submit(new Order.Place("bad", "tea", -1), TIMEOUT));
        awaitListed("1 dead letter");
        assertThat(online(Exit.REJECTED, "backup", "--freeze", path("b")))
                .contains("dead letters cannot move", "messages.parked")
                .doesNotContain("frozen");
        online(Exit.OK, "outbox", "drop", "messages.parked", "--all");

        assertThat(online(Exit.OK, "backup", "--freeze", path("b"))).contains("stays frozen");
        stop();
        start(2);
        // The session waits for the end of the freeze until this timeout.
        Duration briefly = Duration.ofSeconds(2);
        await(
                () ->
                        assertThat(
                                        host.entities(Stock.class)
                                                .submit(new Stock.Add("a0", 2), briefly)
                                                .toCompletableFuture()
                                                .join())
                                .isInstanceOf(Outcome.Rejected.class)
                                .asString()
                                .contains("ringfence unfreeze"));
        assertThatRepeatsGetTheirReplies(1);
        assertThat(done(host.entities(Stock.class).state("a0", TIMEOUT))).isEqualTo(1);
        awaitFrozen(true);

        online(Exit.OK, "unfreeze");
        order();
        awaitReadModel();
    }

    private void aServiceThatOutlivesTheNodeNeverReadsFromTheWrongPartition(int partitions)
            throws Exception {
        int port = hosts.port("service");
        Config own =
                ConfigFactory.parseMap(
                        Map.of(
                                "akka.remote.artery.canonical.port",
                                port,
                                "akka.cluster.seed-nodes",
                                hosts.seeds()));
        ActorSystem<Void> service =
                ActorSystem.create(
                        Behaviors.empty(),
                        "ringfence",
                        own.withFallback(TestSettings.service("service")));
        try {
            var stock = RingfenceClient.get(service).entities("shop", new Stock());
            var orders = RingfenceClient.get(service).entities("shop", new Order());
            assertThat(done(orders.count("", TIMEOUT))).isEqualTo(ORDERS);
            done(stock.submit(new Stock.Add("a1", 0), TIMEOUT));
            hosts.seedWith("service", "r1");
            change(partitions);
            List<Long> counted = new ArrayList<>();
            await(() -> counted.add(done(orders.count("", TIMEOUT))));
            assertThat(counted).containsExactly((long) ORDERS);

            for (int n = 0; n < ORDERS; n++) {
                String article = "a" + n;
                List<Long> read = new ArrayList<>();
                await(() -> read.add(done(stock.state(article, TIMEOUT))));
                assertThat(read).containsExactly(1L);
                if (n > 0) {
                    assertThat(done(stock.submit(new Stock.Add(article, 0), TIMEOUT))).isOne();
                }
            }
        } finally {
            hosts.seedWith("r1");
            CoordinatedShutdown.get(service)
                    .runAll(CoordinatedShutdown.unknownReason())
                    .toCompletableFuture()
                    .join();
        }
    }

    private void freezeLikeAKilledBackup() throws IOException, InterruptedException {
        URI route = URI.create(http.urlAt("127.0.0.1") + "/v1/partitions/freeze");
        HttpRequest post = HttpRequest.newBuilder(route).POST(BodyPublishers.noBody()).build();
        var response = HttpClient.newHttpClient().send(post, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    /** Does not wait for the messages and events of the orders. Returns their entries. */
    private List<EntryId> order() {
        List<EntryId> entries = new ArrayList<>();
        rounds++;
        for (int n = 0; n < ORDERS; n++) {
            var added = (Outcome.Done<Long>) add(n, rounds);
            assertThat(added.result()).isEqualTo(rounds + 1L);
            done(host.entities(Order.class).submit(new Order.Place(id(n), "a" + n, 1), TIMEOUT));
            expected.add(id(n) + " FILLED");
            entries.add(added.at());
        }
        highest = Collections.max(entries);
        return entries;
    }

    private Outcome<Long> add(int article, int round) {
        return host.entities(Stock.class)
                .submit(new Stock.Add("a" + article, 2), "round " + round, TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private void assertThatRepeatsGetTheirReplies(int round) {
        for (int n = 0; n < ORDERS; n++) {
            assertThat(add(n, round).orElseThrow()).isEqualTo(round + 1L);
        }
    }

    /** Has the characters that separate the parts of a timer's key. */
    private String id(int order) {
        return "ü/" + rounds + "#" + order;
    }

    /** The timers are due before, during and after the change. */
    private void expireTheLastOrders() {
        for (int n = 0; n < ORDERS; n++) {
            done(host.entities(Order.class).submit(new Order.Expire(id(n), 200L * n), TIMEOUT));
            expected.add(id(n) + " EXPIRED");
        }
    }

    private EntryId token() {
        CompletableFuture<EntryId> token = new CompletableFuture<>();
        Registration task =
                host.whileLeading("token", leadership -> token.complete(leadership.token()));
        await(() -> assertThat(token).isDone());
        task.close();
        return token.join();
    }

    private void change(int partitions) throws IOException, InterruptedException {
        String backup = "backup" + generation;
        online(Exit.OK, "backup", "--freeze", path(backup));
        Path file = root.resolve(backup).resolve("shop-0.backup");
        byte[] saved = Files.readAllBytes(file);
        restore(backup, partitions);
        assertThat(file).hasBinaryContent(saved);
    }

    private void restore(String backup, int partitions) throws IOException, InterruptedException {
        stop();
        restoring(Exit.OK, backup, partitions);
        generation++;
        start(partitions);
    }

    private String restoring(int exit, String backup, int partitions) {
        return run(
                exit,
                "restore",
                path(backup),
                "--partitions=" + partitions,
                "--replica=r1",
                "--voters=r1",
                "--data-dir=" + path("data" + (generation + 1)));
    }

    private void start(int partitions) throws IOException, InterruptedException {
        Group<?, ?, ?> group = Shop.keeping().withPartitions(partitions).withVoters("r1");
        var setup =
                hosts.setup("r1", group, root.resolve("data" + generation))
                        .withOutbox(
                                group,
                                EntityOutbox.jdbc(
                                        "orders", Order.Moved.class, model.source(), this::insert))
                        .withOutbox(group, collecting("audit", audited).fromNow())
                        .withTable(
                                group,
                                StateTable.of("stock", Stock.class, model.source())
                                        .withHistory(Duration.ofDays(1)));
        var late = collecting("late", replayed).fromOldest();
        host = (replays ? setup.withOutbox(group, late) : setup).start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
    }

    private static EntityOutbox<Stock.Counted> collecting(
            String name, Queue<Published<Stock.Counted>> into) {
        return EntityOutbox.jdbcBatches(
                name, Stock.Counted.class, model.source(), (sql, batch) -> into.addAll(batch));
    }

    private void insert(Connection sql, String order, Published<Order.Moved> next)
            throws SQLException {
        if (failing) throw new SQLException("the table is locked");
        eventKeys.add(next.key());
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO events (event) VALUES (?)")) {
            insert.setString(1, order + " " + next.event().to());
            insert.executeUpdate();
        }
    }

    private void stop() {
        http.close();
        host.close();
    }

    private void awaitReadModel() {
        await(() -> assertThat(model.events()).containsExactlyInAnyOrderElementsOf(expected));
    }

    private void awaitTable(int items) {
        await(
                () ->
                        assertThat(model.strings("SELECT state FROM stock"))
                                .hasSize(ORDERS)
                                .containsOnly(String.valueOf(items)));
    }

    /** The commands see a freeze with the next report of a node. */
    private void awaitFrozen(boolean frozen) {
        await(
                () ->
                        assertThat(online(Exit.OK, "partitions").contains("the group is frozen"))
                                .isEqualTo(frozen));
    }

    private void awaitListed(String text) {
        await(() -> assertThat(online(Exit.OK, "outbox", "list")).contains(text));
    }

    private String path(String name) {
        return root.resolve(name).toString();
    }

    private String online(int exit, String... words) {
        Stream<String> node = Stream.of("--url=http://127.0.0.1:" + http.port(), "--timeout=30s");
        return run(exit, Stream.concat(Stream.of(words), node).toArray(String[]::new));
    }

    private String run(int exit, String... words) {
        assertThat(terminal.run(Map.of(), words)).as(terminal::err).isEqualTo(exit);
        return terminal.out() + terminal.err();
    }
}
