package io.ringfence.table;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.replica.table.HistoryPage;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.Customers.Release;
import io.ringfence.table.Customers.Visit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with two partitions and manual activation runs one release after another. */
@Tag("ci")
class TableReleasesTest {
    private static final String REFILLS =
            """
            CREATE TABLE refills (name text);
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
              'BEGIN INSERT INTO refills VALUES (new.name); RETURN new; END';
            CREATE TRIGGER note AFTER UPDATE ON ringfence_table_position FOR EACH ROW
              WHEN (new.position->>'refill' IS NOT NULL) EXECUTE FUNCTION note()
            """;

    private final Map<String, Object> handled = new ConcurrentHashMap<>();

    @TempDir private Path root;
    private ReadModel model;
    private ReplicaHost<?, ?> host;
    private HostedPartitions<?, ?> shop;
    private EntityClient<?, Visit, Boolean> customers;
    private StateTable<?> table;
    private Registration registration;

    @BeforeEach
    void createDatabase() throws InterruptedException {
        model = new ReadModel(root.resolve("model"));
    }

    @AfterEach
    void stop() {
        if (host != null) host.close();
        model.close();
    }

    @Test
    void theTableChangesAtTheActivationAndConvergesAfterEachRelease() throws Exception {
        start(new Customers.First());
        for (String name : List.of("Ann Lee", "Bo van Dam", "Cher", "Dee X", "Ed Fox")) visit(name);
        model.execute(REFILLS);

        theColumnsAreAddedToTheTablesOfAnEarlierBuild();
        addedFieldsWaitForTheActivation();
        aMigrationWaitsForTheActivation();
        theActivationChangesAllRows();
        aCorrectionChangesOnlyTheRowsThatWereWrong();
        aRestartStartsNoRefill();
        aRollbackAfterTheActivationMarksWhatItCannotRead();
    }

    private void theColumnsAreAddedToTheTablesOfAnEarlierBuild() throws Exception {
        assertThat(model.strings("SELECT position->>'layout' FROM ringfence_table_position"))
                .as("the layout that abdd78a3 computes, whose leaders refill after any other")
                .containsOnly("customer 1 0db38d69 with a handler");
        registration.close();
        model.execute(
                """
                ALTER TABLE customers DROP IF EXISTS revision;
                ALTER TABLE customers_history
                  DROP IF EXISTS before_revision, DROP IF EXISTS after_revision,
                  DROP IF EXISTS reply, DROP IF EXISTS sent;
                UPDATE ringfence_table_position SET position = position - 'code'
                """);
        assertThat(timeline("ann")).hasSize(1);
        List<String> versions = versions();
        handled.clear();

        registration = shop.addTable(table);
        awaitCaughtUp();

        assertThat(versions()).isEqualTo(versions);
        assertThat(handled).isEmpty();
        visit("Ann Lee");
        assertThat(history("ann")).containsExactly(">", "1>1");
    }

    private void addedFieldsWaitForTheActivation() throws Exception {
        List<String> states = states("customers");

        start(new Customers.Extending());
        assertThat(handled).isEmpty();
        visit("Ann Lee");

        assertThat(states("customers")).isEqualTo(states);
        assertThat(handled.get("ann")).isInstanceOf(Customers.Extended.class);
    }

    private void aMigrationWaitsForTheActivation() throws Exception {
        List<String> states = states("customers");

        start(new Customers.Faulty());
        visit("Ann Lee");
        Registration late =
                shop.addTable(StateTable.of("late", Customers.Faulty.class, model.source()));
        awaitCaughtUp();
        late.close();

        assertThat(states("customers")).isEqualTo(states);
        assertThat(states("late")).isEqualTo(states);
        assertThat(handled).containsOnlyKeys("ann");
        assertThat(handled.get("ann")).isInstanceOf(Customers.Split.class);

        registration.close();
        model.execute("DELETE FROM ringfence_table_position WHERE table_name = 'customers'");
        registration = shop.addTable(table);
        awaitCaughtUp();
        assertThat(states("customers")).isEqualTo(states);
        assertThat(handled).containsOnlyKeys("ann", "bo", "dee", "ed");
        assertThat(unreadable()).as("the rows that the handler has missed").containsExactly("cher");
        model.execute("DELETE FROM customers_history WHERE gap");
    }

    private void theActivationChangesAllRows() throws Exception {
        handled.clear();

        done(shop.activate(TIMEOUT));

        await(
                () ->
                        assertThat(names())
                                .containsExactly(
                                        "2 Ann Lee 4",
                                        "2 Bo van 1",
                                        "1 1",
                                        "2 Dee X 1.0",
                                        "2 Ed Fox 1"));
        awaitCaughtUp();
        assertThat(handled).containsOnlyKeys("ann", "bo", "dee", "ed");
        visit("Ann Lee");
        assertThat(history("ann")).containsExactly(">", "1>1", "1>1", "1>1", "2>2");
        assertThat(timeline("ann").get(0)).contains("\"beforeRevision\":2", "\"afterRevision\":2");
    }

    private void aCorrectionChangesOnlyTheRowsThatWereWrong() throws InterruptedException {
        List<String> versions = versions();
        model.execute(
                """
                CREATE FUNCTION held() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN RAISE disk_full; END';
                CREATE TRIGGER held BEFORE INSERT ON customers EXECUTE FUNCTION held()
                """);

        launch(new Customers.Corrected());
        await(() -> assertThat(statuses()).anyMatch(each -> each.refilled().isPresent()));
        model.execute("DROP TRIGGER held ON customers");
        awaitCaughtUp();

        assertThat(names())
                .containsExactly(
                        "2 Ann Lee 5", "2 Bo van Dam 1", "2 Cher  1", "2 Dee X 1", "2 Ed Fox 1");
        assertThat(unreadable()).isEmpty();
        assertThat(handled).containsOnlyKeys("bo", "cher", "dee");
        assertThat(versions()).contains(versions.get(0), versions.get(4));
        assertThat(model.strings("SELECT key FROM customers WHERE changed_at IS NULL")).isEmpty();
        assertThat(model.strings("SELECT entry FROM customers_history WHERE gap")).isEmpty();
    }

    private void aRestartStartsNoRefill() throws InterruptedException {
        start(new Customers.Corrected());

        assertThat(refills()).isEmpty();
    }

    private void aRollbackAfterTheActivationMarksWhatItCannotRead() throws InterruptedException {
        start(new Customers.First());

        assertThat(model.strings("SELECT key FROM customers WHERE revision = 1 AND state ? 'fax'"))
                .containsExactlyInAnyOrder("bo", "cher", "dee", "ed");
        assertThat(unreadable()).containsExactly("ann");
    }

    private void start(Release<?> release) throws InterruptedException {
        launch(release);
        awaitCaughtUp();
    }

    private <S> void launch(Release<S> release) throws InterruptedException {
        if (host != null) {
            host.close();
            model.execute("TRUNCATE refills");
        }
        handled.clear();
        @SuppressWarnings("unchecked") // the class of that instance
        var type = (Class<? extends Release<S>>) release.getClass();
        Group<?, ?, ?> group = Group.of("shop", release).withPartitions(2).withVoters("r1");
        host =
                TestHosts.alone(
                                group,
                                root.resolve("r1"),
                                ConfigFactory.parseString("ringfence.activation = manual")
                                        .withFallback(TestSettings.PARTITIONS))
                        .start();
        shop = host.partitioned(group);
        customers = host.entities(type);
        table =
                StateTable.of("customers", type, model.source())
                        .withHistory(Duration.ofDays(1))
                        .withHandler((sql, key, state) -> handled.put(key, state.orElseThrow()));
        registration = shop.addTable(table);
    }

    /** The key is the first name. */
    private void visit(String name) throws Exception {
        String key = name.split(" ", -1)[0].toLowerCase(Locale.ROOT);
        var outcome = customers.submit(new Visit(key, name), TIMEOUT);
        done(outcome);
        EntryId at = ((Outcome.Done<Boolean>) outcome.toCompletableFuture().join()).at();
        assertThat(table.await(key, at, TIMEOUT)).isTrue();
        awaitCaughtUp();
    }

    private List<OutboxStatus> statuses() {
        return shop.outboxes(TIMEOUT).toCompletableFuture().join().stream()
                .flatMap(each -> each.orElseThrow().stream())
                .filter(each -> each.name().startsWith("table."))
                .toList();
    }

    private void awaitCaughtUp() {
        await(
                () ->
                        assertThat(statuses())
                                .hasSize(2 * Internals.of(shop).tables().size())
                                .allMatch(each -> each.events() == 0));
    }

    /** Without what each write changes. */
    private List<String> states(String name) {
        return model.strings("SELECT state - 'visits' FROM " + name + " ORDER BY key");
    }

    private List<String> names() {
        return model.strings(
                "SELECT concat_ws(' ', revision, state->>'first', state->>'last', state->>'visits')"
                        + " FROM customers ORDER BY key");
    }

    private List<String> unreadable() {
        return model.strings("SELECT key FROM customers WHERE unreadable IS NOT NULL");
    }

    /** The transaction that has last written each row. */
    private List<String> versions() {
        return model.strings("SELECT key || xmin FROM customers ORDER BY key");
    }

    /** The positions that have had a refill since the node's start. */
    private List<String> refills() {
        return model.strings("SELECT name FROM refills");
    }

    private List<String> history(String key) {
        String query =
                "SELECT concat(before_revision, '>', after_revision) FROM customers_history"
                        + " WHERE key = '%s' ORDER BY id";
        return model.strings(query.formatted(key));
    }

    private List<String> timeline(String key) {
        return HistoryPage.read(Internals.of(table), "customer/" + key, Long.MAX_VALUE, 9, TIMEOUT)
                .rows()
                .stream()
                .map(row -> row.json().toString())
                .toList();
    }
}
