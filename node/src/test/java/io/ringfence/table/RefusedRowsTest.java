package io.ringfence.table;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.replica.table.HistoryPage;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTableTest.Command;
import io.ringfence.table.StateTableTest.Page;
import io.ringfence.table.StateTableTest.Remove;
import io.ringfence.table.StateTableTest.Text;
import io.ringfence.table.StateTableTest.Touch;
import io.ringfence.table.StateTableTest.Write;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows that are large, or that the database refuses. One node has two partitions. */
@Tag("ci")
class RefusedRowsTest {
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Page()).withPartitions(2).withVoters("r1");

    /** Too long for an index, also when it is compressed. */
    private static final String LONG = letters(9_000);

    @TempDir private static Path root;
    private static ReadModel model;
    private static ReplicaHost<?, ?> host;
    private static HostedPartitions<?, ?> shop;
    private static EntityClient<Text, Command, Boolean> pages;

    private final Set<String> written = new HashSet<>();
    private StateTable<Text> table;
    private Registration added;

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(root.resolve("model"));
        host = TestHosts.alone(SHOP, root.resolve("r1"), TestSettings.PARTITIONS).start();
        shop = host.partitioned(SHOP);
        pages = host.entities(Page.class);
    }

    /** The row that is not an entity's makes the table start at the end of the log. */
    @BeforeEach
    void addTable() {
        model.execute(
                """
                DROP SCHEMA public CASCADE;
                CREATE SCHEMA public;
                CREATE TABLE t (key text COLLATE "C" PRIMARY KEY, state jsonb NOT NULL,
                  changed_at timestamptz, unreadable text, revision integer);
                INSERT INTO t VALUES ('none', '{}')
                """);
        table = StateTable.of("t", Page.class, model.source()).withHistory(Duration.ofDays(1));
        added = shop.addTable(table);
        awaitComplete();
        model.execute("TRUNCATE t_history");
    }

    @AfterEach
    void removeTableAndEntities() {
        added.close();
        submitAll(written.stream().map(Remove::new));
    }

    @AfterAll
    static void stop() {
        host.close();
        model.close();
    }

    private static String letters(int count) {
        return new Random(count)
                .ints(count, 'a', 'z')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    /** The first keys of that partition. */
    private static List<String> keys(int partition, int count) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "k" + n)
                .filter(key -> Partition.of("page/" + key, 2) == partition)
                .limit(count)
                .toList();
    }

    private EntryId write(String key, String text) {
        return submit(new Write(key, text, null));
    }

    private EntryId submit(Command command) {
        written.add(command.page());
        var outcome = pages.submit(command, TIMEOUT).toCompletableFuture().join();
        return ((Outcome.Done<Boolean>) outcome).at();
    }

    private void submitAll(Stream<? extends Command> commands) {
        List<? extends Command> all = commands.toList();
        all.forEach(each -> written.add(each.page()));
        List<CompletionStage<Outcome<Boolean>>> sent =
                all.stream().map(each -> pages.submit(each, TIMEOUT)).toList();
        sent.forEach(TestMember::done);
    }

    /** A new follower knows only what the database has, like that of another node. */
    private void whileRemoved(Runnable work) {
        added.close();
        work.run();
        added = shop.addTable(table);
    }

    private void refillAfter(Runnable work) {
        whileRemoved(
                () -> {
                    work.run();
                    model.execute("DELETE FROM ringfence_table_position");
                });
    }

    private static List<OutboxStatus> statuses() {
        return shop.outboxes(TIMEOUT).toCompletableFuture().join().stream()
                .flatMap(each -> each.orElseThrow().stream())
                .toList();
    }

    private static void awaitComplete() {
        await(
                () ->
                        assertThat(statuses())
                                .hasSize(2)
                                .allMatch(each -> each.events() == 0 && each.problem().isEmpty()));
    }

    private static void awaitRefused(String... parts) {
        await(
                () -> {
                    List<OutboxStatus> now = statuses();
                    assertThat(now).allMatch(each -> each.events() == 0 && each.failures() == 0);
                    assertThat(now.stream().flatMap(each -> each.problem().stream()))
                            .anySatisfy(problem -> assertThat(problem).contains(parts));
                });
    }

    private static List<String> rows() {
        return model.strings("SELECT key || '=' || left(state->>'text', 9) FROM t ORDER BY key");
    }

    private static List<String> history(String key) {
        String query =
                "SELECT concat(before->'writes', '>', after->'writes') FROM t_history"
                        + " WHERE key = '%s' ORDER BY id";
        return model.strings(query.formatted(key));
    }

    /** The handler of the manual. */
    private static void copy(Connection sql, String key, Optional<Text> state) throws SQLException {
        try (PreparedStatement delete = sql.prepareStatement("DELETE FROM copies WHERE name = ?");
                PreparedStatement insert =
                        sql.prepareStatement("INSERT INTO copies VALUES (?, ?)")) {
            delete.setString(1, key);
            delete.executeUpdate();
            if (state.isEmpty()) return;
            if (state.get().text().equals("throws")) throw new IllegalStateException("a bug");
            insert.setString(1, key);
            insert.setString(2, state.get().text());
            insert.executeUpdate();
        }
    }

    private void addHandler(String constraint) {
        model.execute("CREATE TABLE copies (name text " + constraint + ", text text)");
        table = table.withHandler(RefusedRowsTest::copy);
        whileRemoved(() -> {});
        awaitComplete();
    }

    private static List<String> copies() {
        return model.strings("SELECT text FROM copies ORDER BY name");
    }

    @Test
    void aDecisionThatChangesNothingHasNoCopyOfTheState() {
        write("show", "seats");
        submit(new Touch("show"));
        write("show", "fewer");
        submitAll(IntStream.range(0, 20).mapToObj(n -> new Touch("show")));
        awaitComplete();
        assertThat(history("show")).hasSize(23).startsWith(">1", ">", "1>2", ">").endsWith(">");

        List<String> timeline = List.of("seats", "seats", "fewer", "fewer");
        assertThat(timeline("show")).hasSize(23).startsWith(timeline.toArray(String[]::new));
        // Without an earlier row, the state comes from a later one, or from the table.
        model.execute("DELETE FROM t_history WHERE before IS NULL AND after IS NOT NULL");
        assertThat(timeline("show")).startsWith("seats", "fewer");
        model.execute("DELETE FROM t_history WHERE after IS NOT NULL");
        assertThat(timeline("show")).containsOnly("fewer");
    }

    /** The text after each decision, the oldest first. */
    private List<String> timeline(String key) {
        var page =
                HistoryPage.read(Internals.of(table), "page/" + key, Long.MAX_VALUE, 50, TIMEOUT);
        return page.rows().stream()
                .sorted((a, b) -> Long.compare(a.id(), b.id()))
                .map(row -> row.json().get("after").toString())
                .map(json -> json.replaceAll(".*\"text\": \"(\\w+)\".*", "$1"))
                .toList();
    }

    @Test
    void aTransactionIsLimitedByTheStatesThatItReplaces() {
        List<String> keys = keys(0, 40);
        keys.forEach(key -> write(key, "small"));
        awaitComplete();
        String enlarge = "UPDATE t SET state = jsonb_build_object('text', repeat('x', 300000))";
        String largest =
                """
                SELECT max(bytes) FROM (SELECT sum(octet_length(before::text)) AS bytes
                  FROM t_history GROUP BY xmin::text) AS each
                """;
        Runnable deletions = () -> submitAll(keys.stream().map(Remove::new));
        Runnable writes = () -> keys.forEach(key -> write(key, "small"));

        model.execute(enlarge);
        whileRemoved(deletions);
        awaitComplete();
        writes.run();
        awaitComplete();
        refillAfter(() -> model.execute(enlarge));
        awaitComplete();
        assertThat(rows()).hasSize(40).allMatch(row -> row.endsWith("=small"));
        model.execute(enlarge);
        refillAfter(deletions);
        awaitComplete();

        assertThat(rows()).isEmpty();
        assertThat(model.strings("SELECT key FROM t_history WHERE length(before::text) > 300000"))
                .hasSize(3 * 40);
        assertThat(Long.parseLong(model.strings(largest).get(0))).isLessThan(3_000_000);
    }

    @Test
    void aRefusedRowHoldsUpNoOtherAndArrivesWhenItsEntityIsCorrected() throws Exception {
        model.execute("CREATE INDEX ON t ((state->>'text'))");
        List<String> keys = keys(0, 3);
        String bad = keys.get(1);
        write(bad, "short");
        awaitComplete();
        whileRemoved(
                () -> {
                    write(keys.get(0), "earlier");
                    write(bad, LONG);
                    write(keys.get(2), "later");
                });
        awaitRefused('"' + bad + '"', "index");
        assertThat(rows())
                .contains(keys.get(0) + "=earlier", bad + "=short", keys.get(2) + "=later");
        assertThat(table.await(keys.get(2), write(keys.get(2), "last"), TIMEOUT)).isTrue();

        whileRemoved(() -> {});
        EntryId refused = write(bad, LONG);
        awaitRefused('"' + bad + '"');
        assertThat(table.await(bad, refused, Duration.ZERO)).isFalse();

        assertThat(table.await(bad, write(bad, "repaired"), TIMEOUT)).isTrue();
        assertThat(rows()).contains(bad + "=repaired");
        awaitComplete();
        assertThat(history(bad)).containsExactly(">1", "1>2", "2>3", "3>4");
    }

    @Test
    void rowsThatARefillCannotWriteArriveWhenTheDatabaseIsCorrected() {
        model.execute(
                """
                CREATE VIEW texts AS SELECT key, state->>'text' AS text FROM t;
                ALTER TABLE t ADD number int GENERATED ALWAYS AS ((state->>'text')::int) STORED,
                  ADD CONSTRAINT small CHECK (number < 500);
                CREATE FUNCTION unlucky() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN IF NEW.number = 13 THEN RAISE ''unlucky''; END IF; RETURN NEW; END';
                CREATE CONSTRAINT TRIGGER unlucky AFTER INSERT ON t INITIALLY DEFERRED
                  FOR EACH ROW EXECUTE FUNCTION unlucky()
                """);
        refillAfter(
                () -> {
                    submitAll(
                            IntStream.range(0, 502)
                                    .mapToObj(n -> new Write("n" + n, "" + n, null)));
                    write("word", "word");
                });
        for (String key : List.of("n13", "n500", "n501", "word")) awaitRefused('"' + key + '"');
        assertThat(rows()).hasSize(499);
        assertThat(statuses().stream().mapToLong(OutboxStatus::refusedRows).sum()).isEqualTo(4);

        model.execute("DROP TRIGGER unlucky ON t; ALTER TABLE t DROP number");
        awaitComplete();
        assertThat(rows()).hasSize(503);
        assertThat(history("word")).containsExactly(">1");
    }

    @Test
    void theValuesOfAUniqueIndexChangeTheirOwners() {
        model.execute("CREATE UNIQUE INDEX ON t ((state->>'text'))");
        String a = keys(0, 1).get(0);
        String b = keys(1, 1).get(0);
        write(a, "x");
        write(b, "y");
        write("third", "z");
        awaitComplete();
        refillAfter(
                () -> {
                    write(a, "y");
                    write(b, "x");
                    write("third", "w");
                    write("heir", "z");
                });
        awaitComplete();
        assertThat(rows()).containsOnly(a + "=y", b + "=x", "third=w", "heir=z");

        // A real duplicate stays refused, and does not keep the others from their exchange.
        write("third", "z");
        awaitRefused("\"third\"", "duplicate key");
        whileRemoved(
                () -> {
                    write(a, "x");
                    write(b, "y");
                });
        await(() -> assertThat(rows()).containsOnly(a + "=x", b + "=y", "third=w", "heir=z"));
        submit(new Remove("heir"));
        awaitComplete();
        assertThat(rows()).containsOnly(a + "=x", b + "=y", "third=z");
    }

    @Test
    void aHandlersTableMayReferToTheStates() {
        addHandler("REFERENCES t");
        for (String rule : List.of("NO ACTION", "RESTRICT", "CASCADE")) {
            model.execute(
                    "ALTER TABLE copies DROP CONSTRAINT copies_name_fkey, ADD CONSTRAINT"
                            + " copies_name_fkey FOREIGN KEY (name) REFERENCES t ON DELETE "
                            + rule);
            for (String key : List.of("followed", "swept", "kept")) write(key, key);
            awaitComplete();
            submit(new Remove("followed"));
            awaitComplete();
            refillAfter(() -> submit(new Remove("swept")));
            awaitComplete();
            assertThat(copies()).containsExactly("kept");
            assertThat(rows()).containsExactly("kept=kept");
        }
    }

    @Test
    void theHandlerOfTheManualGetsNoNul() {
        addHandler("REFERENCES t");
        write("nul\0", "a\0b");
        awaitComplete();
        assertThat(copies()).containsExactly("a\uFFFDb");
        submit(new Remove("nul\0"));
        awaitComplete();
        assertThat(copies()).isEmpty();
    }

    @Test
    void aHandlerThatThrowsForOneEntityGetsTheOthers() {
        addHandler("");
        List<String> keys = keys(0, 2);
        write(keys.get(0), "throws");
        write(keys.get(1), "fine");
        awaitRefused('"' + keys.get(0) + '"', "a bug");
        assertThat(copies()).containsExactly("fine");
        submit(new Remove(keys.get(0)));
        awaitComplete();
    }

    @Test
    void aRefusedRowOfTheHistoryKeepsItsPlace() {
        model.execute("CREATE INDEX texts ON t_history ((after->>'text'))");
        write("page", "first");
        write("page", LONG);
        write("page", "third");
        awaitRefused("\"page\"", "history");
        assertThat(rows()).containsExactly("page=third");
        assertThat(history("page")).containsExactly(">1", "2>3");

        refillAfter(() -> model.execute("DROP INDEX texts"));
        write("page", "fourth");
        awaitComplete();
        assertThat(history("page")).startsWith(">1", "1>2", "2>3").hasSize(4);
    }

    @Test
    void aFaultOfTheWholeTableIsAFailure() {
        addHandler("");
        model.execute("ALTER TABLE copies RENAME TO elsewhere");
        write(keys(0, 1).get(0), "waits");
        await(() -> assertThat(statuses().get(0).failures()).isGreaterThan(1));
        assertThat(statuses().get(0).problem().orElseThrow()).startsWith("attempt");
        assertThat(model.strings("SELECT to_regclass('ringfence_table_refused')"))
                .containsOnlyNulls();
        model.execute("ALTER TABLE elsewhere RENAME TO copies");
        awaitComplete();

        // This fault looks like that of a row, until no row is accepted.
        model.execute("ALTER TABLE t ADD CONSTRAINT closed CHECK (false) NOT VALID");
        keys(0, 30).forEach(key -> write(key, "closed"));
        await(
                () -> {
                    assertThat(statuses().get(0).failures()).isPositive();
                    assertThat(statuses().get(0).problem().orElseThrow())
                            .contains("accepted none", "closed");
                });
        model.execute("ALTER TABLE t DROP CONSTRAINT closed");
        awaitComplete();
        assertThat(copies()).hasSize(30).containsOnly("closed");
    }

    @Test
    void aRefusedStateDoesNotReturnAfterALeaderThatIgnoredIt() {
        model.execute("ALTER TABLE t ADD CONSTRAINT c CHECK (state->>'text' <> 'bad')");
        write("page", "bad");
        awaitRefused("\"page\"");
        model.execute("CREATE TABLE saved AS TABLE ringfence_table_refused");
        write("page", "good");
        awaitComplete();
        // An earlier build would have left this row, and a position that does not mention it.
        whileRemoved(
                () ->
                        model.execute(
                                "ALTER TABLE t DROP CONSTRAINT c;"
                                        + " INSERT INTO ringfence_table_refused TABLE saved"));
        awaitComplete();
        assertThat(model.strings("SELECT key FROM ringfence_table_refused")).isEmpty();
        assertThat(rows()).containsExactly("page=good");
    }

    @Test
    void anErasureLeavesNothingOfARefusedRow() {
        model.execute(
                """
                ALTER TABLE t ADD CHECK (state->>'text' <> 'secret'),
                  ADD text text GENERATED ALWAYS AS (state->>'text') STORED;
                ALTER TABLE t_history ADD CHECK (after->>'text' <> 'secret')
                """);
        write("ann", "public");
        awaitComplete();
        write("ann", "secret");
        awaitRefused("\"ann\"");
        model.execute("ANALYZE t, ringfence_table_refused");

        var erased = shop.erase(Map.of("page", List.of("ann")), TIMEOUT);
        assertThat(String.valueOf(erased.toCompletableFuture().join()))
                .contains("pg_stats keeps samples of t,")
                .doesNotContain("refused");
        assertThat(model.strings("SELECT key FROM ringfence_table_refused")).isEmpty();
        assertThat(model.strings("SELECT attname FROM pg_stats WHERE tablename LIKE '%refused'"))
                .doesNotContain("key", "fields", "error");
        assertThat(history("ann")).isEmpty();
        awaitComplete();
    }
}
