package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.internal.status.PartitionsStatus;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a group of entities after a rollback, and what its outboxes deliver. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("SameNameButDifferent") // each release nests its own types
class RolledBackNodeTest {
    private static final String ODD = "<img src=x>\u001b[2J";

    /** More than the calls and the acknowledgements that a delivery has in flight. */
    private static final int UNREADABLE = 300;

    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    @TempDir private static Path root;
    private static ReadModel model;
    private static MeterRegistry meters;
    private static ReplicaHost<?, ?> host;
    private static OperatorHttp http;

    /** Publishes the text, or with the outbox "send" sends it to the card with that key. */
    record Write(String card, String outbox, String text) {}

    interface Text {
        String text();
    }

    abstract static class Card<S, E> implements Entity<S, Write, E, Boolean> {
        abstract E event(String text);

        @Override
        public String name() {
            return "card";
        }

        @Override
        public String key(Write command) {
            return command.card();
        }

        @Override
        public Decision<E, Boolean> decide(S state, Context context, Write c) {
            if (!c.outbox().equals("send")) {
                return Decision.publish(c.outbox()).persist(event(c.text()), true);
            }
            return send(new Write(/* card= */ c.text(), "received", /* text= */ c.card()))
                    .reply(true);
        }
    }

    static final class First extends Card<First.Line, First.Line> {
        record Line(String text) implements Text {}

        @Override
        Line event(String text) {
            return new Line(text);
        }

        @Override
        public Line empty() {
            return new Line("");
        }

        @Override
        public Line apply(Line state, Line event) {
            return event;
        }
    }

    /** Fills its new field for the text "new". */
    static final class Second extends Card<Second.Line, Second.Line> {
        record Line(String text, String note) implements Text {}

        @Override
        Line event(String text) {
            return new Line(text, text.equals("new") ? "noted" : null);
        }

        @Override
        public Line empty() {
            return event("");
        }

        @Override
        public Line apply(Line state, Line event) {
            return event;
        }
    }

    /** Cannot migrate the text "before". */
    static final class Third extends Card<Third.State, Second.Line> {
        record State(String last) {}

        @Override
        public Migration<State> migration() {
            return Migration.from(Second.Line.class)
                    .to(State.class, Third::migrated, state -> event(state.last()));
        }

        private static State migrated(Second.Line former) {
            if (former.text().equals("before")) throw new IllegalStateException("too old");
            return new State(former.text());
        }

        @Override
        Second.Line event(String text) {
            return new Second.Line(text, null);
        }

        @Override
        public State empty() {
            return new State("");
        }

        @Override
        public State apply(State state, Second.Line event) {
            return new State(event.text());
        }
    }

    @BeforeAll
    static void rollBack() throws Exception {
        model = new ReadModel(root.resolve("model"));
        try (Connection sql = model.source().getConnection();
                Statement statement = sql.createStatement()) {
            statement.execute("CREATE TABLE report (n SERIAL, line TEXT)");
        }
        start(Group.of("cards", new First()), First.class, List.of());
        done(host.entities(First.class).state("a", TIMEOUT));

        start(
                Group.of("cards", new Second(), new Stock(), new Shop.Order()),
                Second.class,
                List.of());
        done(host.entities(Stock.class).submit(new Stock.Add("tea", 7), TIMEOUT));
        var orders = host.entities(Shop.Order.class);
        done(orders.submit(new Shop.Order.Expire("idle", 3_600_000), TIMEOUT));
        done(orders.submit(new Shop.Order.Place("placed", "milk", 1), TIMEOUT));
        await(() -> assertThat(run("outbox", "list")).containsPattern("orders +cards-0 +2 "));
        var cards = host.entities(Second.class);
        IntStream.range(0, UNREADABLE)
                .mapToObj(n -> cards.submit(new Write("n" + n, "by-entity", "new"), TIMEOUT))
                .toList()
                .forEach(TestMember::done);
        for (String outbox : List.of("ordered", "report", "by-text", "skipped", "by-entity")) {
            done(cards.submit(new Write("a", outbox, "before"), TIMEOUT));
            done(cards.submit(new Write("b", outbox, "new"), TIMEOUT));
            done(cards.submit(new Write("b", outbox, "behind"), TIMEOUT));
            done(cards.submit(new Write("c", outbox, "other"), TIMEOUT));
        }
        done(cards.submit(new Write(ODD, "ordered", "new"), TIMEOUT));

        start(Group.of("cards", new First()), First.class, handlers());
        for (String sender : List.of("x", "y")) {
            done(host.entities(First.class).submit(new Write(sender, "send", ODD), TIMEOUT));
        }
        await(() -> assertThat(run("outbox", "list")).contains("2 messages are held"));
        // The third is the command of a handler.
        done(host.entities(First.class).submit(new Write("z", "answered", ODD), TIMEOUT));
        await(
                () ->
                        assertThat(run("outbox", "list"))
                                .containsPattern("3 messages are held.*upgrade r1"));
    }

    @AfterAll
    static void stopAll() {
        stop();
        model.close();
    }

    @Test
    void theStatusNamesWhatWaitsAndTheRemedy() {
        for (String command : List.of("status", "partitions")) {
            assertThat(run(command))
                    .contains(
                            "a release from before the active one runs on r1",
                            "the kind of entity stock",
                            "Line.note",
                            "refused lately: \"card/",
                            "Roll forward",
                            "Messages are held in cards-0 (3)",
                            "held for \"card/<img src=x>\\u001B[2J\"")
                    .doesNotContain("\u001b", "is waiting for", "ringfence activate");
        }
        assertThat(run("activate")).contains("is not activated again");
        assertThat(host.readiness().toCompletableFuture().join().ready()).isTrue();
        assertThat(meters.get("ringfence.release.rolled.back").gauge().value()).isOne();
        assertThat(meters.get("ringfence.release.pending").gauge().value()).isZero();
        assertThat(
                        meters.get("ringfence.outbox.age")
                                .tag("outbox", "messages.held")
                                .gauge()
                                .value())
                .isPositive();
    }

    @Test
    void theDetailsOfSpringsHealthNameTheHeldMessages() {
        var partitions = host.groups().get(0).partitions().orElseThrow();
        var details = PartitionsStatus.of(partitions).toCompletableFuture().join().details();
        assertThat(details.toString()).contains("state=degraded", "Messages are held");
    }

    @Test
    void theInspectorShowsWhyItCannotReadAValue() {
        assertThat(run("inspect", "timers")).contains("order/idle");
        assertThat(run("inspect", "entity", "order", "placed"))
                .contains("\"entity\":\"stock/milk\",\"command\":{\"undecodable");
        assertThat(run("inspect", "entities", "card")).contains("undecodable", "note", "other");
        assertThat(run("inspect", "state", "/card/n1")).contains("undecodable", "note");
        assertThat(run("inspect", "outbox", "ordered")).contains("undecodable", "behind");
        assertThat(run("inspect", "entity", "stock", "tea")).contains("does not know the kind");
        assertThat(run("inspect", "entity", "card", ODD))
                .contains("messages.held", "\"kind\":\"message\"");
    }

    @Test
    void heldMessagesPreventAFreeze() {
        Terminal terminal = new Terminal();

        int exit =
                terminal.run(http.port(), "backup", "--freeze", root.resolve("backup").toString());

        assertThat(exit).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err())
                .contains("held messages cannot move", "3 messages are held")
                .doesNotContain("is frozen");
    }

    @Test
    void anUnreadableEventHoldsUpOnlyWhatMustFollowIt() throws SQLException {
        awaitWaiting("by-entity", UNREADABLE + 2, "Only the later events with its key");
        assertThat(calls("by-entity")).containsExactlyInAnyOrder("a:before", "c:other");
        awaitWaiting("ordered", 4, "card/b .*Roll forward.*All later events");
        assertThat(calls("ordered")).containsExactly("a:before");
        awaitWaiting("by-text", 3, "card/b .*All later events");
        assertThat(calls("by-text")).containsExactly("a:before");
        awaitWaiting("orders", 2, "order/placed .*the kind of entity");
        awaitWaiting("report", 3, "card/b .*All later events");
        assertThat(report()).isEqualTo("before");
    }

    @Test
    void skippingAnUnreadableEventReleasesTheLaterOnes() throws IOException {
        awaitWaiting("skipped", 3, "ringfence outbox skip");

        run("outbox", "skip", "skipped", "--up-to", idOf("skipped", 0), "--partition=0");

        await(
                () ->
                        assertThat(calls("skipped"))
                                .containsExactly("a:before", "b:behind", "c:other"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void rollingForwardDeliversAllThatWasNotGivenUp() throws Exception {
        String[] drop = {
            "outbox", "drop", "messages.held", idOf("messages.held", 1), "--partition=0"
        };
        assertThat(run(drop)).contains("dropped the message");
        await(() -> assertThat(new Terminal().run(http.port(), drop)).isNotEqualTo(Exit.OK));

        start(
                Group.of("cards", new Third(), new Stock(), new Shop.Order()),
                Third.class,
                handlers());

        await(() -> assertThat(calls("received")).containsExactly(ODD + ":x", ODD + ":z"));
        await(() -> assertThat(run("outbox", "list")).doesNotContainPattern("cards-0 +[1-9]"));
        assertThat(calls("by-entity"))
                .hasSize(UNREADABLE + 4)
                .containsSubsequence("b:new", "b:behind");
        assertThat(calls("ordered"))
                .containsExactly("a:before", "b:new", "b:behind", "c:other", ODD + ":new");
        assertThat(calls("by-text")).hasSize(4);
        assertThat(report()).isEqualTo("before new behind other");
        assertThat(run("status")).doesNotContain("Rolled back", "held", "dead letter");
        assertThat(run("inspect", "entities", "card")).contains("too old", "\"last\":\"other\"");

        // A table that is up to date after the activation has migrated also the idle entities.
        await(() -> assertThat(migratedRows()).isNotEqualTo("0"));
        await(() -> assertThat(run("outbox", "list")).contains("cards of cards-0: up to date"));
        assertThat(text("SELECT count(*) FROM cards WHERE state = '{\"last\": \"new\"}'"))
                .isEqualTo(String.valueOf(UNREADABLE));
        assertThat(text("SELECT key FROM cards WHERE unreadable LIKE '%too old%'")).isEqualTo("a");
        assertThat(text("SELECT count(*) FROM cards_history WHERE gap")).isEqualTo("0");
    }

    private static List<EntityOutbox<Text>> handlers() {
        var once = DeliveryPolicy.DEFAULT.withAttempts(1);
        return List.of(
                EntityOutbox.each("ordered", Text.class, noting("ordered")),
                EntityOutbox.each("received", Text.class, noting("received")),
                EntityOutbox.each(
                        "answered",
                        Text.class,
                        (key, next) ->
                                Optional.of(new Write(next.event().text(), "received", key))),
                EntityOutbox.each("orders", Text.class, once, noting("orders")),
                EntityOutbox.each("skipped", Text.class, once, noting("skipped")),
                EntityOutbox.each(
                        "by-text",
                        Text.class,
                        once.withConcurrency(2, Text::text),
                        noting("by-text")),
                EntityOutbox.each(
                        "by-entity",
                        Text.class,
                        once.withConcurrencyByEntity(2),
                        noting("by-entity")),
                EntityOutbox.jdbc(
                        "report",
                        Text.class,
                        model.source(),
                        (sql, key, next) -> insert(sql, next.event())));
    }

    private static EntityOutbox.Handler<Text> noting(String outbox) {
        return (key, next) -> {
            CALLS.add(outbox + " " + key + ":" + next.event().text());
            return Optional.empty();
        };
    }

    private static Stream<String> calls(String outbox) {
        return CALLS.stream()
                .filter(call -> call.startsWith(outbox + " "))
                .map(call -> call.substring(outbox.length() + 1));
    }

    private static void insert(Connection sql, Text event) throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO report (line) VALUES (?)")) {
            insert.setString(1, event.text());
            insert.executeUpdate();
        }
    }

    private static String report() throws SQLException {
        return text("SELECT string_agg(line, ' ' ORDER BY n) FROM report");
    }

    private static String migratedRows() {
        try {
            return text("SELECT count(*) FROM cards WHERE revision = 2");
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(String query) throws SQLException {
        try (Connection sql = model.source().getConnection();
                Statement statement = sql.createStatement();
                ResultSet lines = statement.executeQuery(query)) {
            return lines.next() ? lines.getString(1) : "";
        }
    }

    private static void awaitWaiting(String outbox, int events, String problem) {
        await(
                () ->
                        assertThat(run("outbox", "list"))
                                .containsPattern(outbox + " +cards-0 +" + events + " ")
                                .containsPattern("outbox " + outbox + " of cards-0: .*" + problem));
    }

    private static String idOf(String outbox, int position) throws IOException {
        String item = run("inspect", "outbox", outbox).lines().toList().get(position);
        return new ObjectMapper().readTree(item).path("id").asText();
    }

    private static <S> void start(
            Group<?, ?, ?> release,
            Class<? extends Card<S, ?>> kind,
            List<EntityOutbox<Text>> handlers)
            throws IOException, InterruptedException {
        stop();
        Group<?, ?, ?> group = release.withPartitions(1).withVoters("r1");
        meters = new SimpleMeterRegistry();
        ReplicaSetup<?, ?> setup =
                TestHosts.alone(
                                group,
                                root.resolve("r1"),
                                ConfigFactory.parseString("ringfence.inspector = on")
                                        .withFallback(TestSettings.PARTITIONS))
                        .withMetrics(meters)
                        .withTable(
                                group,
                                StateTable.of("cards", kind, model.source())
                                        .withHistory(Duration.ofDays(1)));
        for (EntityOutbox<Text> each : handlers) setup = setup.withOutbox(group, each);
        host = setup.start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
    }

    private static void stop() {
        if (host == null) return;
        http.close();
        host.close();
        host = null;
    }

    private static String run(String... words) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(http.port(), words)).as(terminal::err).isEqualTo(Exit.OK);
        return terminal.out();
    }
}
