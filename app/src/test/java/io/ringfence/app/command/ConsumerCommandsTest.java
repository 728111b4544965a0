package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entity.Entity;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The commands for consumers and kept events, in two partitions. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsumerCommandsTest {

    private static final int EVENTS = 12;
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Diary()).withPartitions(2).withVoters("r1");
    private static final Map<String, Instant> TIMES = new ConcurrentHashMap<>();

    @TempDir private static Path root;
    private static ReadModel model;
    private static ReplicaHost<?, ?> host;
    private static OperatorHttp http;

    record Write(String diary) {}

    record Written(String text) {}

    /** Publishes to {@code mails}, which has no handler. */
    static final class Diary implements Entity<Integer, Write, Written, Boolean> {
        @Override
        public String name() {
            return "diary";
        }

        @Override
        public String key(Write command) {
            return command.diary();
        }

        @Override
        public Duration retention() {
            return Duration.ofDays(30);
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Written, Boolean> decide(Integer events, Context context, Write c) {
            return Decision.publish("mails").persist(new Written("in " + c.diary()), true);
        }

        @Override
        public Integer apply(Integer events, Written event) {
            return events + 1;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        model = new ReadModel(root.resolve("model"));
        model.execute("CREATE TABLE report (line TEXT)");
        var report =
                EntityOutbox.jdbc(
                        "report", Written.class, model.source(), ConsumerCommandsTest::insert);
        host =
                TestHosts.alone(SHOP, root.resolve("r1"), TestSettings.INSPECTED)
                        .withOutbox(SHOP, report.fromOldest())
                        .start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
        for (int n = 0; n < EVENTS; n++) {
            done(host.entities(Diary.class).submit(new Write("d" + n), TIMEOUT));
        }
        awaitReport(keys());
    }

    @AfterAll
    static void stop() {
        http.close();
        host.close();
        model.close();
    }

    private static void insert(Connection sql, String key, Published<Written> next)
            throws SQLException {
        TIMES.put(key, next.time());
        try (PreparedStatement insert = sql.prepareStatement("INSERT INTO report VALUES (?)")) {
            insert.setString(1, key);
            insert.executeUpdate();
        }
    }

    private static List<String> keys() {
        return IntStream.range(0, EVENTS).mapToObj(n -> "d" + n).toList();
    }

    private static void awaitReport(List<String> keys) {
        await(() -> assertThat(run("status")).doesNotContain("outbox report"));
        await(
                () ->
                        assertThat(model.strings("SELECT line FROM report"))
                                .containsExactlyInAnyOrderElementsOf(keys));
    }

    @Test
    @Order(1)
    void theStatusAndTheInspectorShowBacklogsAndKeptEvents() {
        assertThat(run("status"))
                .containsPattern("kept.diary: 12 events, 0.0 MiB, the oldest from \\d+ s ago")
                .contains("outbox mails: 12 events", "run ringfence outbox remove mails");
        assertThat(run("outbox list"))
                .contains("kept.diary: 12 events")
                .doesNotContainPattern("kept.diary +shop");
        assertThat(run("inspect outbox kept.diary").lines())
                .hasSize(EVENTS)
                .allMatch(line -> line.contains("\"text\":\"in d") && line.contains("diary/d"));
        assertThat(run("inspect outbox mails --search diary/d7").lines())
                .singleElement()
                .asString()
                .contains("in d7");
        assertThat(run("inspect entries --limit 100"))
                .contains("\"published\":[\"mails\"]")
                .containsPattern("\"subscribed\":\\[[^]]*kept.diary");
    }

    @Test
    @Order(2)
    void aRewoundReadModelIsRebuiltAfterItsAcceptance() {
        assertThat(run("outbox rewind report --to 2000-01-01T00:00:00Z"))
                .contains(
                        "shop-0: rewound",
                        "shop-1: rewound",
                        "No earlier one",
                        "ringfence outbox accept report");
        model.execute("DELETE FROM report");
        assertThat(run("outbox accept --all")).doesNotContain("report");
        run("outbox accept report");
        awaitReport(keys());

        Instant middle = TIMES.get("d6");
        assertThat(run("outbox rewind report --to " + middle)).doesNotContain("No earlier one");
        model.execute("DELETE FROM report");
        run("outbox accept report");
        awaitReport(keys().stream().filter(key -> !TIMES.get(key).isBefore(middle)).toList());
    }

    @Test
    @Order(3)
    void mistakesChangeNothing() {
        assertThat(rejected("outbox remove report")).contains("r1 still has a handler for report");
        assertThat(rejected("outbox remove mail")).contains("no partition keeps events for mail");
        assertThat(rejected("outbox remove messages.parked")).contains("does not apply");
        assertThat(rejected("outbox rewind mails --to oldest")).contains("fromOldest or fromNow");
        assertThat(rejected("outbox rewind report --to yesterday")).contains("oldest, or a time");
        assertThat(rejected("outbox skip kept.diary --up-to 1/2 --partition 0"))
                .contains("shorten");
        assertThat(rejected("outbox skip table.none")).contains("no partition keeps events");
        assertThat(rejected("outbox shorten diar")).contains("no partition keeps events");
        assertThat(run("outbox shorten diary").lines())
                .hasSize(2)
                .allMatch(line -> line.endsWith(" 0 events"));
        assertThat(run("status")).contains("kept.diary: 12 events", "outbox mails: 12 events");
    }

    @Test
    @Order(4)
    void anOutboxWithoutAHandlerIsRemoved() {
        assertThat(
                        run("outbox remove mails")
                                .lines()
                                .mapToInt(
                                        line ->
                                                Integer.parseInt(
                                                        line.replaceAll(
                                                                ".*gave up (\\d+) event.*", "$1")))
                                .sum())
                .isEqualTo(EVENTS);
        await(
                () ->
                        assertThat(run("status"))
                                .contains("kept.diary: 12 events")
                                .doesNotContain("mails"));
    }

    /** As after a restore, another group has written the position. */
    @Test
    @Order(5)
    void aRewindWaitsUntilAForeignPositionIsAccepted() {
        model.execute("UPDATE ringfence_outbox_position SET epoch = 7 WHERE name LIKE '%/owner'");
        run("new-epoch");
        await(
                () ->
                        assertThat(run("outbox list").lines())
                                .filteredOn(line -> line.contains("written by another group"))
                                .hasSize(2));

        assertThat(rejected("outbox rewind report --to oldest"))
                .contains("outbox accept report, and rewind again");
        run("outbox accept report");
        run("outbox rewind report --to oldest");
        model.execute("DELETE FROM report");
        run("outbox accept report");
        awaitReport(keys());
    }

    /** Otherwise the operator would repeat the acceptance, without having emptied the report. */
    @Test
    @Order(6)
    void aForeignPositionThatARewindFindsIsAcceptedBeforeTheRewind() {
        model.execute("UPDATE ringfence_outbox_position SET epoch = 8 WHERE name LIKE '%/owner'");
        Terminal terminal = new Terminal();

        assertThat(terminal.run(http.port(), "outbox", "rewind", "report", "--to", "oldest"))
                .isEqualTo(Exit.UNKNOWN);
        assertThat(terminal.out()).contains("It then stops again, for the rewind");
        run("outbox accept report");

        assertThat(run("outbox list").lines())
                .filteredOn(line -> line.contains("Remove from the read model"))
                .hasSize(2);
        model.execute("DELETE FROM report");
        run("outbox accept report");
        awaitReport(keys());
    }

    private static String run(String line) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(http.port(), line.split(" "))).as(terminal::err).isEqualTo(Exit.OK);
        return terminal.out();
    }

    private static String rejected(String line) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(http.port(), line.split(" ")))
                .as(terminal::out)
                .isEqualTo(Exit.REJECTED);
        return terminal.err();
    }
}
