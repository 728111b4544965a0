package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.R1;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Retention with a snapshot every 5 events. */
class RetentionTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String ROWS =
            "SELECT sequence_number, deleted FROM event_journal ORDER BY 1";

    private Database database;

    @BeforeEach
    void prepareADatabase() throws Exception {
        database = SERVER.fresh();
        Schema.prepare(database);
    }

    @Test
    @DisplayName("N10 rows that the previous snapshot covers are physically deleted")
    void rowsThatASnapshotCoversAreDeleted() throws Exception {
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            for (int i = 1; i <= 22; i++) replica.tell("x");
            Eventually.until("only what is needed is there", () -> onlyWhatIsNeeded());
            long first = firstRow();
            assertThat(first).isGreaterThanOrEqualTo(15);
            assertThat(Long.parseLong(rows("SELECT max(sequence_number) FROM snapshot").get(0)))
                    .as("a snapshot stands for all that is gone")
                    .isGreaterThanOrEqualTo(first);
        }
    }

    private boolean onlyWhatIsNeeded() throws Exception {
        List<String> rows = rows(ROWS);
        boolean oneMarked = rows.stream().filter(row -> row.endsWith("t")).count() == 1;
        boolean few = rows.size() <= 10 && rows("SELECT 1 FROM snapshot").size() <= 2;
        return few && oneMarked && rows.get(0).endsWith("t");
    }

    @Test
    @DisplayName("N10 rows are deleted even if their snapshot is stored during another deletion")
    void rowsAreDeletedWithoutFurtherWrites() throws Exception {
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            for (int i = 1; i <= 20; i++) replica.tell("x");
            Eventually.until("the last row is kept", () -> rows(ROWS).equals(List.of("20 t")));
            Eventually.until(
                    "the last snapshot is kept",
                    () -> rows("SELECT sequence_number FROM snapshot").equals(List.of("20")));
        }
    }

    @Test
    @DisplayName("N10 rows are deleted also after their actor was restarted")
    void rowsAreDeletedAfterTheirActorWasRestarted() throws Exception {
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            assertThat(replica.recovery()).isEqualTo("recovered ");
            for (int i = 1; i <= 5; i++) replica.tell("x");
            Eventually.until("the last row is kept", () -> rows(ROWS).equals(List.of("5 t")));
            SharedServer.run(
                    database,
                    "ALTER TABLE event_journal ADD CONSTRAINT no_more CHECK (sequence_number <="
                            + " 5)");
            replica.tell("lost", Duration.ofSeconds(1));
            assertThat(replica.recovery()).isEqualTo("recovered xxxxx");
            SharedServer.run(database, "ALTER TABLE event_journal DROP CONSTRAINT no_more");
            for (int i = 1; i <= 10; i++) replica.tell("x");
            Eventually.until("rows since then are gone", () -> firstRow() >= 10);
        }
    }

    private long firstRow() throws Exception {
        return Long.parseLong(rows(ROWS).get(0).split(" ")[0]);
    }

    @Test
    @DisplayName("N10 sequence numbers continue after a restart when all rows are deleted")
    void sequenceNumbersContinueWhenAllRowsAreDeleted() throws Exception {
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            for (int i = 1; i <= 5; i++) replica.tell("x");
            system.delete(R1, 5);
            Eventually.until("the last row is kept", () -> rows(ROWS).equals(List.of("5 t")));
        }
        try (NoteSystem system = new NoteSystem(database)) {
            assertThat(system.start(R1).tell("y")).isEqualTo("xxxxxy");
        }
        assertThat(rows(ROWS)).containsExactly("5 t", "6 f");
    }

    @Test
    @DisplayName("N10 sequence numbers continue after a restart even without the snapshot")
    void sequenceNumbersContinueWithoutTheSnapshot() throws Exception {
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            for (int i = 1; i <= 4; i++) replica.tell("x");
            system.delete(R1, 4);
            Eventually.until("the last row is kept", () -> rows(ROWS).equals(List.of("4 t")));
        }
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            assertThat(replica.recovery()).isEqualTo("recovered ");
            replica.tell("y");
        }
        assertThat(rows(ROWS)).containsExactly("4 t", "5 f");
    }

    @Test
    @DisplayName("N10 space is reused: over six rounds, the tables stay smaller than four")
    void theSpaceOfDeletedRowsIsReused() throws Exception {
        String text = "x".repeat(50_000);
        long round = 20L * text.length();
        try (NoteSystem system = new NoteSystem(database)) {
            NoteSystem.Replica replica = system.start(R1);
            for (int done = 1; done <= 6; done++) {
                for (int i = 0; i < 20; i++) replica.tell(text);
                Eventually.until("the rows are gone", () -> onlyWhatIsNeeded());
                // VACUUM may truncate the table, or keep all free space for reuse.
                SharedServer.run(database, "VACUUM event_journal", "VACUUM snapshot");
                assertThat(bytes()).as("bytes after round %d", done).isLessThan(4 * round);
            }
        }
    }

    private long bytes() throws Exception {
        return Long.parseLong(
                rows("SELECT pg_total_relation_size('event_journal')"
                                + " + pg_total_relation_size('snapshot')")
                        .get(0));
    }

    private List<String> rows(String query) throws Exception {
        return SharedServer.rows(database, query);
    }
}
