package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.journal.StoreIdentity;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SchemaTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String COLUMNS =
            "SELECT table_name, column_name, data_type, character_maximum_length, is_nullable,"
                + " column_default FROM information_schema.columns WHERE table_schema = 'public'"
                + " AND table_name NOT LIKE 'ringfence%' ORDER BY 1, 2";
    private static final String INDEXES =
            "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' AND tablename NOT LIKE"
                    + " 'ringfence%' ORDER BY 1";

    @Test
    void theTablesMatchThePluginsSchema() throws Exception {
        Database ours = SERVER.fresh();
        Schema.prepare(ours);
        Database theirs = ofAnAkkaApplication();
        assertThat(SharedServer.rows(ours, COLUMNS))
                .isEqualTo(SharedServer.rows(theirs, COLUMNS))
                .hasSizeGreaterThan(30);
        assertThat(SharedServer.rows(ours, INDEXES))
                .isEqualTo(SharedServer.rows(theirs, INDEXES))
                .isNotEmpty();
    }

    private Database ofAnAkkaApplication() throws Exception {
        Database theirs = SERVER.fresh();
        try (InputStream script =
                getClass().getResourceAsStream("/schema/postgres/postgres-create-schema.sql")) {
            SharedServer.run(
                    theirs,
                    new String(script.readAllBytes(), StandardCharsets.UTF_8)
                            .replace("CONCURRENTLY", "")
                            .split(";\\s*"));
        }
        return theirs;
    }

    /** The catalog's rows get another transaction id with any change of a table. */
    private static List<String> definitions(Database database) throws Exception {
        return SharedServer.rows(
                database,
                "SELECT relname, c.xmin, attname, a.xmin FROM pg_class c JOIN pg_attribute a ON"
                    + " attrelid = c.oid WHERE relnamespace = 'public'::regnamespace ORDER BY 1,"
                    + " 3");
    }

    private static Database inSchemas(Database database, String path) {
        return new Database(
                database.jdbcUrl() + "?currentSchema=" + path,
                database.user(),
                database.password());
    }

    @Test
    void theEmptyTablesOfAnAkkaApplicationStayUnchangedAndTheAdviceWorks() throws Exception {
        Database theirs = ofAnAkkaApplication();
        List<String> before = definitions(theirs);
        String advice = "CREATE SCHEMA ringfence_journal AUTHORIZATION ringfence";

        assertThatThrownBy(() -> Schema.prepare(theirs))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(
                        "public.event_journal", advice, "currentSchema=ringfence_journal");
        SharedServer.run(theirs, advice);
        Schema.prepare(inSchemas(theirs, "ringfence_journal"));

        assertThat(definitions(theirs)).isEqualTo(before);
        assertThat(SharedServer.rows(theirs, "TABLE ringfence_journal.event_journal")).isEmpty();
    }

    @Test
    void noNewTableHidesThatOfAnApplicationWithTheSameSearchPath() throws Exception {
        Database theirs = ofAnAkkaApplication();
        SharedServer.run(theirs, "CREATE SCHEMA AUTHORIZATION CURRENT_USER");

        assertThatThrownBy(() -> Schema.prepare(theirs))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("public.event_journal");
    }

    @Test
    void tablesThatAnEarlierBuildHasAdoptedOpenAndAreNotTuned() throws Exception {
        Database shared = ofAnAkkaApplication();
        SharedServer.run(
                shared,
                "INSERT INTO event_journal (persistence_id, sequence_number, writer,"
                        + " event_ser_id, event_ser_manifest, event_payload)"
                        + " VALUES ('cart|1', 1, 'w', 1, '', '')");
        for (int version = 1; version <= 3; version++) {
            SharedServer.run(shared, Schema.script(version).toArray(String[]::new));
        }
        List<String> before = definitions(shared);

        Schema.prepare(shared);

        assertThat(definitions(shared)).isEqualTo(before);
    }

    @Test
    void theSettingsOfAnApplicationsPluginsChooseNoTableOfAReplica() {
        Config config =
                with(
                        """
                        jdbc-journal.tables.event_journal { schemaName = a, tableName = b }
                        jdbc-journal.tables.event_journal.columnNames.writer = c
                        jdbc-journal.tables.event_tag.schemaName = a
                        jdbc-journal.dao = Legacy
                        jdbc-journal.event-adapter-bindings { "java.lang.Object" = tagger }
                        jdbc-snapshot-store.tables.snapshot.schemaName = a
                        jdbc-snapshot-store.dao = Legacy
                        """);
        for (String plugin : List.of("ringfence.journal", Journal.SNAPSHOT_PLUGIN_ID)) {
            assertThat(config.getConfig(plugin)).isEqualTo(ConfigFactory.load().getConfig(plugin));
        }
    }

    @Test
    void eventsThatAnEarlierBuildWroteToAnApplicationsTableAreNotLeftBehind() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        SharedServer.run(database, "CREATE TABLE events AS SELECT 'ringfence|g|r1' persistence_id");
        List<String> ids = List.of("ringfence|g|r1");
        String own = "jdbc-journal.tables.event_journal.tableName = events\n";
        String advice = "ringfence.journal.tables = ${jdbc-journal.tables}";

        assertThatThrownBy(() -> StoreIdentity.requireNoEventsElsewhere(database, with(own), ids))
                .hasMessageContaining(advice);
        StoreIdentity.requireNoEventsElsewhere(database, with(own + advice), ids);
    }

    private static Config with(String application) {
        return ConfigFactory.parseString(application)
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve();
    }

    @Test
    void payloadsAreNotCompressedByTheDatabase() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        assertThat(
                        SharedServer.rows(
                                database,
                                "SELECT attname FROM pg_attribute a JOIN pg_class c ON c.oid ="
                                    + " attrelid WHERE relkind = 'r' AND relnamespace ="
                                    + " 'public'::regnamespace AND attstorage = 'e' ORDER BY 1"))
                .containsExactly("event_payload", "payload", "snapshot_payload", "state_payload");
    }

    @Test
    void anExistingJournalIsTunedUnlessItsAdministratorHasDoneThat() throws Exception {
        String options = "SELECT unnest(reloptions) FROM pg_class WHERE relname = 'event_journal'";
        Database database = SERVER.fresh();
        SharedServer.run(database, Schema.script(1).toArray(String[]::new));
        SharedServer.run(database, "ALTER TABLE event_journal SET (fillfactor = 90)");
        Schema.prepare(database);
        assertThat(SharedServer.rows(database, options)).containsExactly("fillfactor=90");

        SharedServer.run(database, "ALTER TABLE event_journal RESET (fillfactor)");
        Schema.prepare(database);
        assertThat(SharedServer.rows(database, options)).contains("toast_tuple_target=8160");
    }

    @Test
    void aRunningVacuumOnlyPostponesTheTuning() throws Exception {
        String options = "SELECT unnest(reloptions) FROM pg_class WHERE relname = 'event_journal'";
        Database database = SERVER.fresh();
        Schema.prepare(database);
        SharedServer.run(
                database,
                "ALTER TABLE event_journal RESET (toast_tuple_target,"
                        + " autovacuum_vacuum_scale_factor, autovacuum_analyze_scale_factor)");
        try (Connection vacuum = database.connect(Duration.ofMinutes(1));
                Statement statement = vacuum.createStatement()) {
            vacuum.setAutoCommit(false);
            statement.execute(
                    "SET idle_in_transaction_session_timeout = 0;"
                            + " LOCK TABLE event_journal IN SHARE UPDATE EXCLUSIVE MODE");

            Schema.prepare(database);

            assertThat(SharedServer.rows(database, options)).isEmpty();
        }
    }

    @Test
    void preparingAgainChangesNothing() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        List<String> made = SharedServer.rows(database, "TABLE ringfence_schema");
        Schema.prepare(database);
        assertThat(SharedServer.rows(database, "TABLE ringfence_schema"))
                .isEqualTo(made)
                .hasSize(3);
    }

    @Test
    void nodesThatStartConcurrentlyCreateTheTablesOnce() throws Exception {
        Database database = SERVER.fresh();
        CompletableFuture.allOf(
                        Stream.generate(
                                        () ->
                                                CompletableFuture.runAsync(
                                                        () -> Schema.prepare(database)))
                                .limit(3)
                                .toArray(CompletableFuture[]::new))
                .get();
        assertThat(SharedServer.rows(database, "SELECT version FROM ringfence_schema"))
                .containsExactly("1", "2", "3");
    }

    @Test
    void tablesOfVersion1AreUpgradedWithTheirData() throws Exception {
        Database database = SERVER.fresh();
        SharedServer.run(database, Schema.script(1).toArray(String[]::new));
        SharedServer.run(
                database, "INSERT INTO durable_state VALUES (1, 'x', 1, '', 1, '', '', 1)");
        Schema.prepare(database);
        assertThat(SharedServer.rows(database, "SELECT persistence_id FROM durable_state"))
                .containsExactly("x");
        assertThat(SharedServer.rows(database, "SELECT * FROM ringfence_chunk")).isEmpty();
    }

    @Test
    void tablesOfANewerVersionAreRejected() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        SharedServer.run(database, "INSERT INTO ringfence_schema VALUES (4)");
        assertThatThrownBy(() -> Schema.prepare(database))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(database.address(), "version 4", "works with version 3");
    }

    @Test
    void aMissingColumnIsNamed() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        SharedServer.run(database, "ALTER TABLE event_journal DROP COLUMN writer");
        assertThatThrownBy(() -> Schema.prepare(database))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("event_journal.writer", "schema");
    }

    @Test
    void tablesOfAnOlderPluginAreRejectedAndLeftUnchanged() throws Exception {
        Database database = SERVER.fresh();
        SharedServer.run(database, "CREATE TABLE snapshot (persistence_id text, snapshot bytea)");
        assertThatThrownBy(() -> Schema.prepare(database)).isInstanceOf(StartupException.class);
        assertThat(
                        SharedServer.rows(
                                database,
                                "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
                .containsExactly("snapshot");
    }

    @Test
    void anUnloggedTableIsRejected() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        SharedServer.run(database, "ALTER TABLE snapshot SET UNLOGGED");
        assertThatThrownBy(() -> Schema.prepare(database))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("ALTER TABLE snapshot SET LOGGED");
    }

    @Test
    void aMissingCreatePrivilegeIsReported() throws Exception {
        Database database = SERVER.fresh();
        SharedServer.run(database, "CREATE ROLE guest LOGIN PASSWORD 'g'");
        assertThatThrownBy(() -> Schema.prepare(new Database(database.jdbcUrl(), "guest", "g")))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("guest", "permission denied for schema public");
    }
}
