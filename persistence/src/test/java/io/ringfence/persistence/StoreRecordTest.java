package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.journal.StoreRecord;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameter {@code recorded} is false for a directory that an earlier release left. */
class StoreRecordTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final List<String> IDS = List.of(Journal.persistenceId("g", R1));

    @TempDir Path path;

    private StoreRecord store;
    private Database database;

    @BeforeEach
    void createTheDirectory() throws SQLException {
        try (DataDirectory directory = DataDirectory.open(path, "g", R1)) {
            store = new StoreRecord(directory.path(), directory.postgres());
        }
        database = SERVER.fresh();
    }

    @Test
    void aDirectoryWhoseFirstStartFailedAcceptsAnyStore() {
        accepted(store::checkEmbedded);
        accepted(() -> store.check(database, IDS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSameDatabaseIsAcceptedAtAnotherAddress(boolean recorded) throws Exception {
        ranWith(database, recorded);
        Database moved = at(database.jdbcUrl().replace("127.0.0.1", "localhost"));
        accepted(() -> store.check(moved, IDS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aForgottenUrlIsNotMistakenForAFirstStart(boolean recorded) throws Exception {
        ranWith(database, recorded);
        rejected(store::checkEmbedded, "RINGFENCE_JDBC_URL");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aUrlAfterTheEmbeddedDatabaseIsNotMistakenForAFirstStart(boolean recorded)
            throws Exception {
        ranEmbedded(recorded);
        accepted(store::checkEmbedded);
        rejected(() -> store.check(database, IDS), "Start without --jdbc-url");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewSchemaInTheSearchPathIsNotMistakenForAFirstStart(boolean recorded) throws Exception {
        ranWith(database, recorded);
        SharedServer.run(database, "CREATE SCHEMA AUTHORIZATION " + database.user());
        rejected(() -> store.check(database, IDS), "Put the schema 'public' first");
        accepted(() -> store.check(at(database.jdbcUrl() + "?currentSchema=public"), IDS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherDatabaseIsNotMistakenForAFirstStart(boolean recorded) throws Exception {
        ranWith(database, recorded);
        Database another = SERVER.fresh();
        rejected(() -> store.check(another, IDS), "Correct the JDBC URL");
        Schema.prepare(another);
        rejected(() -> store.check(another, IDS), "Correct the JDBC URL");
    }

    @Test
    void anotherClustersReplicaOfTheSameNameIsRejected() throws Exception {
        ranWith(database, true);
        Database staging = SERVER.fresh();
        fill(staging);
        rejected(() -> store.check(staging, IDS), "has other tables");
    }

    @Test
    void aLostEmbeddedDatabaseIsNotMistakenForAFirstStart() throws Exception {
        ranEmbedded(true);
        Files.delete(path.resolve("postgres"));
        rejected(store::checkEmbedded, "has lost its embedded database");
    }

    @Test
    void aJournalThatWasMovedIsAcceptedAsTheMessageSays() throws Exception {
        ranEmbedded(true);
        fill(database);
        rejected(() -> store.check(database, IDS), "delete " + file());
        Files.delete(file());
        accepted(() -> store.check(database, IDS));
        store.record(database);
        rejected(store::checkEmbedded, database.address());
    }

    @Test
    void theRecordHasNoPassword() throws Exception {
        ranWith(at(database.jdbcUrl() + "?password=" + database.password()), true);
        assertThat(file()).content().contains("external").doesNotContain(database.password());
    }

    @Test
    void anEmptyRecordIsReportedAsDamaged() throws Exception {
        Files.writeString(file(), "");
        assertThatThrownBy(store::checkEmbedded).hasMessageContaining("is damaged: delete it");
    }

    private void ranWith(Database used, boolean recorded) throws IOException, SQLException {
        fill(used);
        if (recorded) store.record(used);
        else Files.delete(file());
    }

    private void ranEmbedded(boolean recorded) throws IOException {
        Files.createDirectory(path.resolve("postgres"));
        if (recorded) store.recordEmbedded();
        else Files.delete(file());
    }

    private static void fill(Database used) throws SQLException {
        Schema.prepare(used);
        SharedServer.run(
                used,
                "INSERT INTO event_journal (persistence_id, sequence_number, writer, event_ser_id,"
                        + " event_ser_manifest, event_payload) VALUES ('%s', 1, 'w', 1, '', '')"
                                .formatted(IDS.get(0)));
    }

    private Path file() throws IOException {
        return path.toRealPath().resolve("store.properties");
    }

    private Database at(String url) {
        return new Database(url, database.user(), database.password());
    }

    private static void accepted(ThrowingCallable check) {
        assertThatCode(check).doesNotThrowAnyException();
    }

    private static void rejected(ThrowingCallable check, String advice) {
        assertThatThrownBy(check)
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(advice, "move the directory away")
                .hasMessageNotContaining("\n");
    }
}
