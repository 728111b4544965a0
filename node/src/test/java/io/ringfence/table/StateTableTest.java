package io.ringfence.table;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.api.internal.Partition;
import io.ringfence.entities.Ledger;
import io.ringfence.entities.Shop;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.table.SqlText;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables of one node with two partitions, whose logs keep few entries after a snapshot. */
@Tag("ci")
class StateTableTest {
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Page(), new Shop.Stock()).withPartitions(2).withVoters("r1");

    /** Its ledgers have no history, so its leader logs their splices. */
    private static final Group<?, ?, ?> BOOKS =
            Group.of("books", new Ledger.First(), new Customers.First())
                    .withPartitions(1)
                    .withVoters("r1");

    private static final Duration YEAR = Duration.ofDays(365);

    /** The constructor of a state refuses this text, as that of a stricter release might. */
    private static volatile String refused = "none";

    @TempDir private static Path root;
    private static ReadModel model;
    private static ReplicaHost<?, ?> host;
    private static HostedPartitions<?, ?> shop;
    private static EntityClient<Text, Command, Boolean> pages;
    private static StateTable<Text> all;

    private final List<Registration> added = new ArrayList<>();

    record Text(String text, int writes, BigDecimal price) {
        Text {
            if (refused.equals(text)) throw new IllegalArgumentException("a forbidden text");
        }
    }

    sealed interface Command {
        String page();
    }

    /** An empty text is rejected. */
    record Write(String page, String text, BigDecimal price) implements Command {}

    record Remind(String page) implements Command {}

    record Touch(String page) implements Command {}

    record Remove(String page) implements Command {}

    record Written(String text, BigDecimal price) {}

    static final class Page implements Entity<Text, Command, Written, Boolean> {
        @Override
        public String name() {
            return "page";
        }

        @Override
        public String key(Command command) {
            return command.page();
        }

        @Override
        public Text empty() {
            return new Text("", 0, null);
        }

        @Override
        public Decision<Written, Boolean> decide(Text state, Context context, Command command) {
            if (command instanceof Remove) return delete().reply(true);
            if (command instanceof Touch) return Decision.reply(true);
            if (!(command instanceof Write c)) {
                return Decision.schedule("reminder", context.time()).reply(true);
            }
            if (c.text().isEmpty()) throw new IllegalArgumentException("no text");
            return Decision.persist(new Written(c.text(), c.price()), true);
        }

        @Override
        public Decision<Written, Boolean> onTimer(Text state, Context at, String key, String name) {
            return Decision.persist(new Written("reminded", null), true);
        }

        @Override
        public Text apply(Text state, Written event) {
            return new Text(event.text(), state.writes() + 1, event.price());
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(root.resolve("model"));
        all = StateTable.of("pages", Page.class, model.source()).withHistory(YEAR);
        host =
                TestHosts.alone(
                                SHOP,
                                root.resolve("r1"),
                                ConfigFactory.parseString("ringfence.snapshots.tail-size = 4 KiB")
                                        .withFallback(TestSettings.PARTITIONS))
                        .withGroup(BOOKS)
                        .withTable(SHOP, all)
                        .start();
        shop = host.partitioned(SHOP);
        pages = host.entities(Page.class);
    }

    @AfterEach
    void removeTables() {
        added.forEach(Registration::close);
    }

    @AfterAll
    static void stop() {
        host.close();
        model.close();
    }

    private Registration add(StateTable<?> table) {
        added.add(shop.addTable(table));
        return added.get(added.size() - 1);
    }

    private static StateTable<Text> table(String name) {
        return StateTable.of(name, Page.class, model.source());
    }

    private static EntryId write(String page, String text) {
        return submit(new Write(page, text, null), Map.of());
    }

    private static EntryId submit(Command command, Map<String, String> metadata) {
        var outcome = pages.submit(command, metadata, TIMEOUT).toCompletableFuture().join();
        return ((Outcome.Done<Boolean>) outcome).at();
    }

    private static List<OutboxStatus> statuses(String table) {
        return shop.outboxes(TIMEOUT).toCompletableFuture().join().stream()
                .flatMap(each -> each.orElseThrow().stream())
                .filter(each -> each.name().equals("table." + table))
                .toList();
    }

    private static void awaitCaughtUp(String table) {
        await(() -> assertThat(statuses(table)).hasSize(2).allMatch(each -> each.events() == 0));
    }

    private static List<String> rows(String table) {
        return model.strings("SELECT (key, state, unreadable) FROM " + table + " ORDER BY key");
    }

    private static List<String> history(String table, String key, String columns) {
        String query = "SELECT concat_ws(' ', %s) FROM %s_history WHERE key = '%s' ORDER BY id";
        return model.strings(query.formatted(columns, table, key));
    }

    /** Leaves the logs without an entry of a page. */
    private static void compact() {
        var stock = host.entities(Shop.Stock.class);
        List<CompletionStage<Outcome<Long>>> writes =
                IntStream.range(0, 200)
                        .mapToObj(n -> stock.submit(new Shop.Stock.Add("a" + n, 1), TIMEOUT))
                        .toList();
        writes.forEach(TestMember::done);
        awaitCaughtUp("pages");
        awaitSnapshot(shop);
    }

    private static void awaitSnapshot(HostedPartitions<?, ?> group) {
        List<Outcome<EntryId>> markers = group.snapshot(TIMEOUT).toCompletableFuture().join();
        for (int p = 0; p < markers.size(); p++) {
            var replica =
                    Internals.of(group)
                            .current()
                            .orElseThrow()
                            .running(p)
                            .orElseThrow()
                            .shared()
                            .published();
            EntryId marker = markers.get(p).orElseThrow();
            await(
                    () ->
                            assertThat(replica.replica().orElseThrow().state().snapshot())
                                    .hasValueSatisfying(
                                            newest -> assertThat(newest.at()).isEqualTo(marker)));
        }
    }

    @Test
    void theHistoryExplainsEachDecision() throws Exception {
        submit(new Write("story", "one", BigDecimal.TEN), Map.of("user", "ann"));
        assertThat(pages.submit(new Write("story", "", null), TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Rejected.class);
        submit(new Remind("story"), Map.of());
        done(pages.await("story", TIMEOUT, state -> state.writes() == 2));
        EntryId last = submit(new Remove("story"), Map.of());

        assertThat(all.await("story", last, TIMEOUT)).isTrue();
        assertThat(model.strings("SELECT key FROM pages WHERE key = 'story'")).isEmpty();
        String columns =
                "command, timer, metadata, events, rejection LIKE '%no text%', before->'writes',"
                        + " '>', after->'writes', gap";
        assertThat(history("pages", "story", columns))
                .containsExactly(
                        "Write {\"user\": \"ann\"} [{\"text\": \"one\", \"price\": 10}] > 1 f",
                        "Write {} [] t > f",
                        "Remind {} [] > f",
                        "reminder {} [{\"text\": \"reminded\", \"price\": null}] 1 > 2 f",
                        "Remove {} [] 2 > f");
        assertThat(history("pages", "story", "entry")).endsWith(last.toString());
        EntryId later = EntryId.of(last.epoch().value(), last.index().value() + 1_000_000);
        assertThat(all.await("story", later, Duration.ZERO)).isFalse();
        assertThat(table("absent").await("story", last, Duration.ZERO)).isFalse();
    }

    @Test
    void theHistoryHasTheFirstUseOfAnIdempotencyKeyAndItsConflictsButNoRepeat() throws Exception {
        for (int attempt = 0; attempt < 2; attempt++) {
            done(pages.submit(new Touch("keyed"), "touch", TIMEOUT));
            done(pages.submitAndAwait(new Write("keyed", "a", null), "write", TIMEOUT, s -> true));
        }
        assertThat(pages.submit(new Remove("keyed"), "write", TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Rejected.class);
        done(pages.submit(new Touch("keyed"), "later", TIMEOUT));

        assertThat(all.await("keyed", submit(new Touch("keyed"), Map.of()), TIMEOUT)).isTrue();
        assertThat(model.strings("SELECT state->>'writes' FROM pages WHERE key = 'keyed'"))
                .containsExactly("1");
        String columns =
                "command, jsonb_array_length(events), rejection LIKE '%idempotency key%', '>',"
                        + " after->'writes'";
        assertThat(history("pages", "keyed", columns))
                .containsExactly(
                        "Touch 0 >", "Write 1 > 1", "Remove 0 t >", "Touch 0 >", "Touch 0 >");
    }

    @Test
    void aLaterTableFillsItselfAndItsHandlerGetsEachEntity() {
        List<CompletionStage<Outcome<Boolean>>> writes =
                IntStream.range(0, 2_500)
                        .mapToObj(n -> pages.submit(new Write("p" + n, "old", null), TIMEOUT))
                        .toList();
        writes.forEach(TestMember::done);
        compact();
        Registration plain = add(table("later"));
        write("p7", "new");
        awaitCaughtUp("later");
        awaitCaughtUp("pages");
        assertThat(rows("later")).hasSizeGreaterThanOrEqualTo(2_500).isEqualTo(rows("pages"));
        assertThat(model.strings("SELECT key FROM later WHERE changed_at IS NOT NULL"))
                .containsExactly("p7");

        plain.close();
        model.execute("CREATE TABLE texts (page bytea PRIMARY KEY, size int)");
        add(table("later").withHandler(StateTableTest::measure));
        submit(new Remove("p8"), Map.of());
        awaitCaughtUp("later");
        assertThat(model.strings("SELECT count(*) FROM texts"))
                .containsExactly(String.valueOf(rows("later").size()));

        model.execute(
                """
                CREATE TABLE weak (LIKE pages INCLUDING ALL);
                CREATE FUNCTION too_many() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
                  IF (SELECT count(*) FROM added) > 600 THEN RAISE query_canceled; END IF;
                  RETURN NULL; END';
                CREATE TRIGGER too_many AFTER INSERT ON weak REFERENCING NEW TABLE AS added
                  EXECUTE FUNCTION too_many()
                """);
        add(table("weak"));
        awaitCaughtUp("weak");
        assertThat(rows("weak")).as("when whole pages time out").isEqualTo(rows("later"));
    }

    private static void measure(Connection sql, String key, Optional<Text> state)
            throws SQLException {
        String put = "INSERT INTO texts VALUES (?, 1) ON CONFLICT (page) DO UPDATE SET size = 1";
        try (PreparedStatement statement =
                sql.prepareStatement(
                        state.isPresent() ? put : "DELETE FROM texts WHERE page = ?")) {
            statement.setBytes(1, key.getBytes(StandardCharsets.UTF_8));
            statement.executeUpdate();
        }
    }

    @Test
    void aSkipIsMarkedAndItsDeletionsAreFoundButAnotherTableOfTheKindLosesNothing() {
        add(table("gaps").withHistory(YEAR));
        add(table("whole").withHistory(YEAR));
        awaitCaughtUp("whole");
        for (String key : List.of("changed", "deleted", "same", "touched")) write(key, "before");
        awaitCaughtUp("gaps");
        awaitAcknowledged("gaps");
        model.execute(
                """
                CREATE FUNCTION outage() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN RAISE disk_full USING MESSAGE = ''outage''; END';
                CREATE TRIGGER outage BEFORE INSERT ON gaps EXECUTE FUNCTION outage();
                CREATE TRIGGER outage BEFORE INSERT ON whole EXECUTE FUNCTION outage()
                """);
        List<String> keys = IntStream.range(0, 8).mapToObj(n -> "created" + n).toList();
        keys.forEach(key -> write(key, "during"));
        write("changed", "during");
        submit(new Remove("deleted"), Map.of());
        await(
                () ->
                        assertThat(statuses("gaps"))
                                .allMatch(each -> each.events() > 0 && each.ageMillis() > 0)
                                .allMatch(each -> each.problem().orElse("").contains("outage")));
        compact();
        skip("gaps");
        await(() -> assertThat(statuses("gaps")).allMatch(each -> each.refilled().isPresent()));
        write("created1", "later");
        submit(new Touch("touched"), Map.of());
        compact();
        model.execute("DROP FUNCTION outage CASCADE");

        awaitCaughtUp("gaps");
        assertThat(statuses("gaps")).allMatch(each -> each.problem().isEmpty());
        assertThat(rows("gaps")).isEqualTo(rows("pages"));
        String columns = "command, before->>'text', '>', after->>'text', gap";
        assertThat(history("gaps", "changed", columns)).endsWith("before > during t");
        assertThat(history("gaps", "deleted", columns)).endsWith("before > t");
        assertThat(history("gaps", "created0", columns)).containsExactly("> during t");
        assertThat(history("gaps", "same", "command")).containsExactly("Write");
        assertThat(history("gaps", "created1", columns)).containsExactly("Write > later t");
        assertThat(history("gaps", "touched", columns + ", after_revision"))
                .endsWith("Touch > t 1");
        String marks = "SELECT metadata->>'partition' FROM %s_history WHERE metadata ? 'since'";
        assertThat(model.strings(marks.formatted("gaps"))).containsExactlyInAnyOrder("0", "1");

        awaitCaughtUp("whole");
        assertThat(model.strings(marks.formatted("whole"))).isEmpty();
        assertThat(history("whole", "deleted", columns)).endsWith("Remove before > f");
        assertThat(history("whole", "created1", columns))
                .containsExactly("Write > during f", "Write during > later f");
    }

    private static void awaitAcknowledged(String table) {
        await(() -> assertThat(statuses(table)).allMatch(each -> each.oldest().isEmpty()));
    }

    private static void skip(String table) {
        for (int p = 0; p < 2; p++) {
            var replica = TestHosts.replica(host, SHOP, p);
            var status = replica.outboxes(TIMEOUT).toCompletableFuture().join();
            done(replica.skip("table." + table, ((Outcome.Done<?>) status).at(), TIMEOUT));
        }
    }

    @Test
    void aHistoryWhosePositionsAreDeletedNeitherLosesNorRepeatsADecision() {
        Registration first = add(table("forced").withHistory(YEAR));
        awaitCaughtUp("forced");
        first.close();
        write("force", "recorded");
        awaitCaughtUp("pages");
        // As if the table had written the decision, and had not acknowledged it.
        model.execute(
                """
                INSERT INTO forced SELECT * FROM pages WHERE key = 'force';
                INSERT INTO forced_history (key, entry, time, command, metadata, after, gap)
                  SELECT key, entry, time, command, metadata, after, gap FROM pages_history
                  WHERE key = 'force';
                DELETE FROM ringfence_table_position WHERE table_name = 'forced'
                """);
        write("force", "waiting");
        compact();

        add(table("forced").withHistory(YEAR));
        awaitCaughtUp("forced");
        assertThat(history("forced", "force", "command, before->>'text', '>', after->>'text'"))
                .containsExactly("Write > recorded", "Write recorded > waiting");
    }

    @Test
    void aTableAndAWatchFollowSplicesAcrossASnapshotUntilAHistoryNeedsWholeStates()
            throws Exception {
        @SuppressWarnings("unchecked") // those of every group of entities
        var books = (HostedPartitions<Object, EntityReply>) host.partitioned(BOOKS);
        var ledgers = host.entities(Ledger.First.class);
        done(ledgers.state("l", TIMEOUT));
        GroupContext replica =
                Internals.of(books).current().orElseThrow().running(0).orElseThrow().shared();
        ((EntityStorage) replica.storage()).files().limitHeap(0);
        var table = StateTable.of("ledgers", Ledger.First.class, model.source());
        added.add(books.addTable(table));
        var ofAnotherKind = StateTable.of("readers", Customers.First.class, model.source());
        added.add(books.addTable(ofAnotherKind.withHistory(YEAR)));
        List<Ledger.Lines> states = new ArrayList<>(List.of(new Ledger.First().empty()));
        String sum = "SELECT state->>'sum' FROM ledgers";

        EntryId first = edit(states);
        edit(states);
        EntryId spliced = edit(states);
        assertThat(table.await("l", spliced, TIMEOUT)).isTrue();
        assertThat(writeAt(replica, spliced)).isEqualTo(EntityEvent.Write.SPLICE);
        assertThat(model.strings(sum)).containsExactly(String.valueOf(states.get(3).sum()));

        // After an outage the table needs a state that the snapshot has replaced.
        model.execute("ALTER TABLE ledgers RENAME state TO away");
        for (int i = 0; i < 5; i++) edit(states);
        EntryId last = edit(states);
        awaitSnapshot(books);
        model.execute("ALTER TABLE ledgers RENAME away TO state");
        assertThat(table.await("l", last, TIMEOUT)).isTrue();
        assertThat(model.strings(sum)).containsExactly(String.valueOf(states.get(9).sum()));

        var partition = books.forKey("ledger/l", TIMEOUT).toCompletableFuture().join();
        Object follow = EntityQuery.Follow.of(List.of("ledger/l"));
        Kind<Ledger.Lines, ?, ?, ?> kind = Kind.of(new Ledger.First());
        assertThat(done(partition.changes(follow, first.index(), TIMEOUT)).changes())
                .extracting(each -> kind.received((EntityReply.State) each.what()))
                .isEqualTo(states.subList(1, 10));

        added.add(
                books.addTable(
                        StateTable.of("audited", Ledger.First.class, model.source())
                                .withHistory(YEAR)));
        edit(states);
        assertThat(writeAt(replica, edit(states))).isEqualTo(EntityEvent.Write.PUT);
    }

    /** Changes the ledger, and adds its expected state to those. */
    private static EntryId edit(List<Ledger.Lines> states) {
        long seed = states.size();
        states.add(states.get(states.size() - 1).changed(seed));
        var change = new Ledger.Edit("l", Ledger.Action.CHANGE, seed);
        var outcome = host.entities(Ledger.First.class).submit(change, TIMEOUT);
        return ((Outcome.Done<Void>) outcome.toCompletableFuture().join()).at();
    }

    private static EntityEvent.Write writeAt(GroupContext replica, EntryId at) {
        Supplier<Log> log = () -> replica.published().replica().orElseThrow().state().log();
        await(() -> assertThat(log.get().holds(at)).isTrue());
        var decided = (Content.Decided) log.get().slice(at.index(), 1, 1 << 20).get(0).content();
        return EntityEvent.CODEC.decode(decided.events().get(0).toByteArray()).write();
    }

    @Test
    void aCommandWithoutAChangeIsAwaitedUntilTheRefillHasItsEntity() throws Exception {
        write("idle", "old");
        compact();
        StateTable<Text> slow = table("slow");
        model.execute(
                """
                CREATE TABLE slow (LIKE pages INCLUDING ALL);
                ALTER TABLE slow ADD CONSTRAINT no_refill CHECK (changed_at IS NOT NULL)
                """);
        add(slow);
        assertThat(slow.await("busy", write("busy", "new"), TIMEOUT)).isTrue();
        EntryId unchanged = submit(new Touch("idle"), Map.of());
        // The acknowledgement of a history may follow that entry.
        String reached =
                ("SELECT name FROM ringfence_table_position WHERE name = 'slow/%s' AND"
                                + " (position->'progress'->>'index')::bigint >= %s")
                        .formatted(Partition.of("page/idle", 2), unchanged.index());
        await(() -> assertThat(model.strings(reached)).isNotEmpty());
        assertThat(slow.await("idle", unchanged, Duration.ZERO)).isFalse();

        model.execute("ALTER TABLE slow DROP CONSTRAINT no_refill");
        assertThat(slow.await("idle", unchanged, TIMEOUT)).isTrue();
        assertThat(model.strings("SELECT key FROM slow")).contains("idle");
    }

    @Test
    void aDroppedTableReturnsWithoutRepeatingItsHistory() {
        add(table("dropped").withHistory(YEAR));
        awaitCaughtUp("dropped");
        write("once", "only");
        awaitCaughtUp("dropped");
        model.execute("DROP TABLE dropped");
        IntStream.range(0, 8).forEach(n -> write("after" + n, "the drop"));

        awaitCaughtUp("dropped");
        awaitCaughtUp("pages");
        assertThat(rows("dropped")).isEqualTo(rows("pages"));
        assertThat(history("dropped", "once", "command")).containsOnlyOnce("Write");
    }

    @Test
    void noKeyOrValueStopsATable() {
        List<String> keys = List.of("nul\0", "nul\uFFFF0", "😀", "\uFF5E", "'\"\\{,} NULL", "NULL");
        for (String key : keys) {
            submit(
                    new Write(key, "a\0b \uD800 \\u0000", new BigDecimal("1e999999")),
                    Map.of("\0", "\0"));
        }
        write("strict", "forbidden");
        compact();
        refused = "forbidden";
        try {
            List<String> handled = new CopyOnWriteArrayList<>();
            add(table("user").withHandler((sql, key, state) -> handled.add(key)));
            awaitCaughtUp("user");
            assertThat(handled)
                    .containsAll(keys.stream().map(SqlText::key).toList())
                    .doesNotContain("strict");
            assertThat(
                            model.strings(
                                    "SELECT (key, state->>'text') FROM \"user\" WHERE unreadable"
                                            + " LIKE '%a forbidden text%'"))
                    .containsExactly("(strict,forbidden)");
        } finally {
            refused = "none";
        }
        String odd = "SELECT concat(state->>'text', state->>'price') FROM pages WHERE key = 'NULL'";
        assertThat(model.strings(odd)).containsExactly("a\uFFFDb \uFFFD \\u00001E+999999");

        // The sweep reads the keys in the database's order, which is not that of Java.
        model.execute("INSERT INTO \"user\" VALUES ('😁', '{}'), ('\uFF5F', '{}')");
        model.execute("DELETE FROM ringfence_table_position WHERE table_name = 'user'");
        keys.forEach(key -> write(key, "plain"));
        await(
                () ->
                        assertThat(rows("\"user\""))
                                .isEqualTo(rows("pages"))
                                .noneMatch(row -> row.contains("E+")));
    }

    @Test
    void aTableOfAnotherGroupWaitsForAnOperator() {
        Registration first = add(table("copied"));
        awaitCaughtUp("copied");
        first.close();
        model.execute(
                """
                INSERT INTO copied VALUES ('theirs', '{}');
                UPDATE ringfence_table_position SET position = position || '{"owner": "other"}'
                WHERE table_name = 'copied'
                """);
        add(table("copied"));
        await(
                () ->
                        assertThat(statuses("copied"))
                                .extracting(OutboxStatus::stopped)
                                .containsExactly(Optional.of("foreign"), Optional.of("foreign")));
        assertThat(statuses("copied").get(0).problem().orElseThrow())
                .contains("another group", "ringfence outbox accept table.copied");
        assertThat(model.strings("SELECT key FROM copied")).contains("theirs");

        shop.acceptPosition(Optional.of("table.copied"), TIMEOUT)
                .toCompletableFuture()
                .join()
                .forEach(Outcome::orElseThrow);
        awaitCaughtUp("copied");
        awaitCaughtUp("pages");
        assertThat(rows("copied")).isEqualTo(rows("pages"));
    }

    @Test
    void aPositionThatACopyOfTheDisksHasWrittenIsFoundInTheFeed() {
        Registration first = add(table("forked").withHistory(YEAR));
        awaitCaughtUp("forked");
        first.close();
        write("fork", "ours");
        awaitCaughtUp("pages");
        model.execute(
                """
                UPDATE ringfence_table_position own SET position = jsonb_set(own.position,
                  '{progress}', other.position->'progress' || '{"changedMillis": 1}')
                FROM ringfence_table_position other
                WHERE own.table_name = 'forked'
                  AND other.name = replace(own.name, 'forked', 'pages')
                """);
        compact();

        add(table("forked").withHistory(YEAR));
        await(() -> assertThat(statuses("forked")).anyMatch(each -> each.stopped().isPresent()));
    }

    @Test
    void theHistoryExpires() {
        Registration first = add(table("brief").withHistory(Duration.ofDays(1)));
        awaitCaughtUp("brief");
        write("expiring", "old");
        write("expiring", "new");
        awaitCaughtUp("brief");
        first.close();
        model.execute(
                "UPDATE brief_history SET time = time - interval '25 hours' WHERE after->>'text' ="
                        + " 'old'");
        add(table("brief").withHistory(Duration.ofDays(1)));
        await(
                () ->
                        assertThat(history("brief", "expiring", "before->>'text', after->>'text'"))
                                .containsExactly("old new"));
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> table("Orders; DROP")).hasMessageContaining("a-z 0-9 _");
        assertThatThrownBy(() -> table("pages_history")).hasMessageContaining("not end with");
        assertThatThrownBy(() -> all.withHistory(Duration.ZERO)).hasMessageContaining("1 second");
        assertThatThrownBy(() -> add(all)).hasMessageContaining("a table pages already");
        assertThatThrownBy(() -> add(StateTable.of("orders", Shop.Order.class, model.source())))
                .hasMessageContaining("is not a kind of the group shop");

        add(table("events"));
        await(
                () ->
                        assertThat(statuses("events"))
                                .hasSize(2)
                                .allMatch(
                                        each ->
                                                each.problem()
                                                        .orElse("")
                                                        .contains("another name")));
    }
}
