package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.R1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The limits of the journal's primary key as a fence against a stale process. */
class SecondWriterTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String FIRST_ROW = "SELECT min(sequence_number) FROM event_journal";
    private static final String FIRST_SNAPSHOT = "SELECT min(sequence_number) FROM snapshot";
    private static final String SNAPSHOTS = "SELECT count(*) FROM snapshot";

    private Database database;

    @BeforeEach
    void prepareADatabase() throws Exception {
        database = SERVER.fresh();
        Schema.prepare(database);
    }

    @Test
    @DisplayName("F18 a stale process's writes below a newer snapshot are ignored and removed")
    void staleWritesBelowANewerSnapshotAreIgnored() throws Exception {
        StringBuilder written = new StringBuilder("a");
        try (NoteSystem first = new NoteSystem(database)) {
            NoteSystem.Replica stale = first.start(R1);
            stale.tell("a");
            try (NoteSystem second = new NoteSystem(database)) {
                writeUntilTheFirstRowIsAbove(8, second.start(R1), "b", written);
                Eventually.until("older snapshots are gone", () -> number(SNAPSHOTS) == 1);
            }
            // The rows whose keys would conflict are deleted, and a snapshot is stored at 5.
            String said = "";
            for (int i = 2; i <= 7; i++) said = stale.tell("z");
            assertThat(said).as("what it wrote is there").isEqualTo("azzzzzz");
            Eventually.until("a stale snapshot is there", () -> number(SNAPSHOTS) == 2);
            assertThat(number(FIRST_SNAPSHOT)).isEqualTo(5);
        }
        try (NoteSystem third = new NoteSystem(database)) {
            NoteSystem.Replica replica = third.start(R1);
            assertThat(replica.recovery()).isEqualTo("recovered " + written);
            writeUntilTheFirstRowIsAbove(written.length(), replica, "c", written);
            Eventually.until("the stale snapshot is gone", () -> number(SNAPSHOTS) == 1);
            assertThat(replica.tell("d")).isEqualTo(written + "d");
        }
    }

    private void writeUntilTheFirstRowIsAbove(
            long row, NoteSystem.Replica replica, String text, StringBuilder written)
            throws Exception {
        Eventually.until(
                "rows up to " + row + " are gone",
                () -> {
                    replica.tell(text);
                    written.append(text);
                    return number(FIRST_ROW) > row;
                });
    }

    private long number(String query) throws Exception {
        return Long.parseLong(SharedServer.rows(database, query).get(0));
    }
}
