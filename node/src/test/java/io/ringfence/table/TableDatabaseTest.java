package io.ringfence.table;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.internal.replica.table.HistoryPage;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTableTest.Page;
import io.ringfence.table.StateTableTest.Text;
import io.ringfence.table.StateTableTest.Write;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The tables of two services, in a database that is shared, set up otherwise, moved or busy. */
@Tag("ci")
class TableDatabaseTest {
    private static final int PARTITIONS = 4;
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Page()).withPartitions(PARTITIONS).withVoters("r1");

    @TempDir private static Path root;
    private static ReadModel model;
    private static ReplicaHost<?, ?> east;
    private static ReplicaHost<?, ?> west;

    private final List<Registration> added = new ArrayList<>();

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(root.resolve("model"));
        east = start("east");
        west = start("west");
    }

    private static ReplicaHost<?, ?> start(String name) throws InterruptedException {
        return TestHosts.alone(SHOP, root.resolve(name), TestSettings.PARTITIONS).start();
    }

    @AfterEach
    void removeTables() {
        added.forEach(Registration::close);
        added.clear();
    }

    @AfterAll
    static void stop() {
        east.close();
        west.close();
        model.close();
    }

    private StateTable<Text> add(ReplicaHost<?, ?> host, String name, DataSource database) {
        var table = StateTable.of(name, Page.class, database).withHistory(Duration.ofDays(1));
        added.add(host.partitioned(SHOP).addTable(table));
        return table;
    }

    private static DataSource in(String path) {
        return model.source("currentSchema=" + path);
    }

    private static EntryId write(ReplicaHost<?, ?> host, String key, String text) {
        var outcome = host.entities(Page.class).submit(new Write(key, text, null), TIMEOUT);
        return ((Outcome.Done<Boolean>) outcome.toCompletableFuture().join()).at();
    }

    private static void written(ReplicaHost<?, ?> host, String table, String key, String text) {
        write(host, key, text);
        awaitAll(host, table, each -> each.events() == 0 && each.problem().isEmpty());
    }

    private static void awaitAll(ReplicaHost<?, ?> host, String table, Predicate<OutboxStatus> is) {
        await(() -> assertThat(statuses(host, table)).hasSize(PARTITIONS).allMatch(is));
    }

    private static List<OutboxStatus> statuses(ReplicaHost<?, ?> host, String table) {
        return host.partitioned(SHOP).outboxes(TIMEOUT).toCompletableFuture().join().stream()
                .flatMap(each -> each.orElseThrow().stream())
                .filter(each -> each.name().equals("table." + table))
                .toList();
    }

    /** Also has a null for each gap. */
    private static List<String> history(String table, String key) {
        String query = "SELECT after->>'text' FROM %s_history WHERE key = '%s' OR gap ORDER BY id";
        return model.strings(query.formatted(table, key));
    }

    private static List<String> tables(String schema) {
        return model.strings("SELECT tablename FROM pg_tables WHERE schemaname = '" + schema + "'");
    }

    @Test
    void servicesInTheirOwnSchemasIgnoreTheTablesOfALaterSchema() throws Exception {
        model.execute(
                """
                CREATE SCHEMA "East's"; CREATE SCHEMA west; CREATE SCHEMA common;
                CREATE TABLE common.pages (number int); CREATE TABLE common.pages_history (n int);
                CREATE TABLE common.ringfence_table_position (name text PRIMARY KEY,
                  table_name text NOT NULL, kind text NOT NULL, position jsonb NOT NULL)
                """);

        add(east, "pages", in("%22East's%22,common"));
        written(east, "pages", "own", "east 1");
        StateTable<Text> newcomer = add(west, "pages", in("west,common"));
        written(west, "pages", "own", "west 1");
        written(east, "pages", "own", "east 2");

        assertThat(newcomer.await("own", write(west, "own", "west 2"), TIMEOUT)).isTrue();
        assertThat(history("\"East's\".pages", "own")).containsExactly("east 1", "east 2");
        assertThat(history("west.pages", "own")).containsExactly("west 1", "west 2");
        assertThat(model.strings("TABLE common.ringfence_table_position")).isEmpty();
    }

    /** The earlier build has found the positions in the later schema, and perhaps the table too. */
    @ParameterizedTest
    @ValueSource(strings = {"first", "later"})
    void whatAnEarlierBuildHasLeftInALaterSchemaStaysTheServicesOwn(String place) {
        String names = "CREATE SCHEMA %1$s_first; CREATE SCHEMA %1$s_later; CREATE SCHEMA %1$s_new";
        model.execute(names.formatted(place));
        add(east, "pages", in(place + "_later"));
        written(east, "pages", place, "1");
        removeTables();
        model.execute(
                """
                ALTER TABLE %1$s_later.ringfence_table_position DROP IF EXISTS created_in;
                ALTER TABLE %1$s_later.pages SET SCHEMA %1$s_%1$s;
                ALTER TABLE %1$s_later.pages_history SET SCHEMA %1$s_%1$s
                """
                        .formatted(place));

        add(west, "pages", in("%1$s_new,%1$s_later".formatted(place)));
        written(west, "pages", place, "west");
        DataSource upgraded = in("%1$s_first,%1$s_later".formatted(place));
        add(east, "added", upgraded);
        written(east, "added", place, "2");
        add(east, "pages", upgraded);
        written(east, "pages", place, "3");

        assertThat(history(place + "_" + place + ".pages", place)).containsExactly("1", "2", "3");
        assertThat(history(place + "_new.pages", place)).containsExactly("west");
        // A node of the earlier build takes the first table on the path.
        assertThat(tables(place + "_first")).doesNotContain("ringfence_table_position");
    }

    @Test
    void aSecondGroupWithTheSameSearchPathStopsAtPositionsInALaterSchema() {
        model.execute("CREATE SCHEMA live; CREATE SCHEMA shared");
        add(east, "pages", in("live"));
        written(east, "pages", "live", "production");
        removeTables();
        model.execute(
                """
                ALTER TABLE live.ringfence_table_position DROP IF EXISTS created_in;
                ALTER TABLE live.ringfence_table_position SET SCHEMA shared
                """);

        add(west, "pages", in("live,shared"));

        awaitAll(west, "pages", each -> each.stopped().equals(Optional.of("foreign")));
        assertThat(model.strings("SELECT key FROM live.pages")).contains("live");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SQL_ASCII", "LATIN1"})
    void aDatabaseThatCannotStoreAllTextIsRefused(String encoding) {
        model.execute(
                "CREATE DATABASE \"%1$s\" ENCODING %1$s LOCALE 'C' TEMPLATE template0"
                        .formatted(encoding));
        PGSimpleDataSource other = model.source("");
        other.setDatabaseName(encoding);

        add(east, "refused", other);

        String problem = ".*encoding " + encoding + ".*CREATE DATABASE .* ENCODING 'UTF8'.*";
        awaitAll(east, "refused", each -> each.problem().orElse("").matches(problem));
    }

    @Test
    void aTableWorksInTheSimpleQueryMode() throws Exception {
        String text = "😀 'a' \"b\" \\ {c,d} ?";
        StateTable<Text> table = add(east, "simple", model.source("preferQueryMode=simple"));
        assertThat(table.await(text, write(east, text, text), TIMEOUT)).isTrue();
        var page =
                HistoryPage.read(Internals.of(table), "page/" + text, Long.MAX_VALUE, 9, TIMEOUT);
        assertThat(page.rows()).hasSize(1);

        removeTables();
        model.execute(
                """
                DELETE FROM simple; INSERT INTO simple VALUES ('orphan', '{}');
                DELETE FROM ringfence_table_position WHERE table_name = 'simple'
                """);
        add(east, "simple", model.source("preferQueryMode=simple"));
        written(east, "simple", "refilled", "text");
        assertThat(model.strings("SELECT key FROM simple WHERE key = state->>'text'"))
                .contains(text);
        assertThat(model.strings("SELECT key FROM simple")).doesNotContain("orphan");
    }

    /** Logical replication copies the rows, and leaves the sequence at its start. */
    private static void move(String table) {
        model.execute(
                """
                CREATE TEMP TABLE copied AS TABLE %1$s_history; UPDATE copied SET id = id + 1000;
                TRUNCATE %1$s_history RESTART IDENTITY;
                INSERT INTO %1$s_history OVERRIDING SYSTEM VALUE TABLE copied
                """
                        .formatted(table));
    }

    @Test
    void aHistoryKeepsItsOrderInADatabaseThatLacksItsSequence() {
        add(east, "moved", model.source());
        written(east, "moved", "moving", "1");
        move("moved");

        written(east, "moved", "moving", "2");
        model.execute(
                """
                INSERT INTO moved_history (key, entry, time, metadata, after, gap)
                VALUES ('moving', '', now(), '{}', '{"text": "by an earlier build"}', false)
                """);
        written(east, "moved", "moving", "3");

        assertThat(history("moved", "moving"))
                .containsExactly("1", "2", "by an earlier build", "3");
    }

    @Test
    void aRoleThatMayNotMoveTheSequenceWritesNothingOutOfOrder() {
        model.execute("CREATE SCHEMA granted");
        add(east, "pages", in("granted"));
        written(east, "pages", "granted", "1");
        removeTables();
        model.execute(
                """
                CREATE ROLE writer LOGIN PASSWORD 'writer'; GRANT USAGE ON SCHEMA granted TO writer;
                GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA granted TO writer
                """);
        PGSimpleDataSource restricted = model.source("currentSchema=granted");
        restricted.setUser("writer");
        restricted.setPassword("writer");
        add(east, "pages", restricted);
        written(east, "pages", "granted", "2");
        move("granted.pages");

        write(east, "granted", "3");
        String advice = "GRANT ALL ON SEQUENCE granted.pages_history_id_seq TO";
        await(
                () ->
                        assertThat(statuses(east, "pages"))
                                .anyMatch(each -> each.problem().orElse("").contains(advice)));
        model.execute(advice + " writer");

        written(east, "pages", "granted", "4");
        assertThat(history("granted.pages", "granted")).containsExactly("1", "2", "3", "4");
    }

    private static void writeAllPartitions() {
        for (int n = 0; n < 4 * PARTITIONS; n++) write(east, "key" + n, "text");
    }

    @Test
    void blockedTablesLeaveHalfOfThePoolToTheApplication() throws Exception {
        try (HikariDataSource pool = new HikariDataSource();
                Connection operator = model.source().getConnection();
                Statement statement = operator.createStatement()) {
            pool.setDataSource(model.source());
            pool.setMaximumPoolSize(4);
            pool.setConnectionTimeout(2_000);
            List<String> names = List.of("one", "two", "three");
            names.forEach(name -> add(east, name, pool));
            names.forEach(name -> written(east, name, "pooled", "text"));
            operator.setAutoCommit(false);

            statement.execute("CREATE INDEX ON one (changed_at)");
            writeAllPartitions();
            awaitWaiting(1);
            written(east, "two", "pooled", "beside a blocked table");
            statement.execute(
                    "CREATE INDEX ON two (changed_at); CREATE INDEX ON three (changed_at)");
            writeAllPartitions();
            awaitWaiting(2);
            try (Connection first = pool.getConnection();
                    Connection second = pool.getConnection()) {
                assertThat(List.of(first.isValid(0), second.isValid(0))).containsOnly(true);
            }

            operator.commit();
            names.forEach(name -> written(east, name, "pooled", "afterwards"));
            removeTables();
        }
    }

    private static void awaitWaiting(int sessions) {
        String query = "SELECT pid FROM pg_locks WHERE NOT granted";
        await(() -> assertThat(model.strings(query)).hasSize(sessions));
    }

    @Test
    void anIndexIsBuiltConcurrentlyBesideATableThatKeepsWriting() throws SQLException {
        add(east, "indexed", model.source());
        written(east, "indexed", "indexed", "before");
        CompletableFuture<Void> built;
        try (Connection report = model.source().getConnection();
                Statement statement = report.createStatement()) {
            // The build waits for this transaction, so the writes below are made while it runs.
            statement.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE indexed");
            String create = "CREATE INDEX CONCURRENTLY ON indexed USING gin ((state->'text'))";
            built = CompletableFuture.runAsync(() -> model.execute(create));
            awaitWaiting(1);
            written(east, "indexed", "indexed", "meanwhile");
        }
        await(
                () -> {
                    writeAllPartitions();
                    assertThat(built).isCompleted();
                });
    }
}
