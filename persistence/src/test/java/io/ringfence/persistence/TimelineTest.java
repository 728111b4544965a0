package io.ringfence.persistence;

import static io.ringfence.persistence.Samples.FIRST;
import static io.ringfence.persistence.Samples.R1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.timeline.Acknowledgements;
import io.ringfence.persistence.internal.timeline.GuardedLock;
import io.ringfence.persistence.internal.timeline.JournalGuard;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.LostWrites;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A process that is killed is one whose {@link Acknowledgements} are not closed. */
class TimelineTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer().durable();

    private static final ReplicaState BLANK = ReplicaState.blank(R1);
    private static final ReplicaState STARTED = BLANK.apply(new Event.Started(FIRST));
    private static final ReplicaState VOTER =
            STARTED.apply(new Event.GroupFounded(Samples.FOUNDING));

    private final List<Long> sent = new ArrayList<>();

    @TempDir Path directory;
    private Database database;
    private SessionLock lock;
    private Acknowledgements marks;

    @BeforeEach
    void open() throws Exception {
        database = SERVER.fresh();
        Schema.prepare(database);
        lock =
                SessionLock.take(
                        database, Timeouts.GENEROUS.withFallback(ConfigFactory.load()), "g", R1);
        restart();
    }

    @AfterEach
    void close() {
        lock.close();
    }

    private void restart() {
        marks = new Acknowledgements(directory);
    }

    private JournalGuard guard(String id) {
        return new GuardedLock(lock, database, marks).guard(id);
    }

    private void respond(String id, ReplicaState state, long event) {
        guard(id).recording(state, event, () -> sent.add(event)).run();
    }

    /** A restored dump has other tables, with the rows of the old ones. */
    private void restoreDump() throws Exception {
        SharedServer.run(
                database,
                "CREATE TABLE restored AS TABLE event_journal",
                "DROP TABLE event_journal CASCADE",
                "ALTER TABLE restored RENAME TO event_journal");
    }

    @Test
    void aNewNodeDoesNotReadTheJournalInALaterSchemaOfItsSearchPath() throws Exception {
        respond("a", VOTER, 5);
        SharedServer.run(
                database,
                "CREATE ROLE west LOGIN PASSWORD 'west'",
                "CREATE SCHEMA west AUTHORIZATION west");
        Database west = new Database(database.jdbcUrl(), "west", "west");
        Config config = Timeouts.GENEROUS.withFallback(ConfigFactory.load());

        try (SessionLock own = SessionLock.take(west, config, "g", R1)) {
            assertThat(new GuardedLock(own, west, marks).guard("a").loss(BLANK, 0)).isEmpty();
        }
        Schema.prepare(west);
        assertThat(SharedServer.rows(west, "TABLE ringfence_chunk_claim")).isEmpty();
    }

    @Test
    void aRunningNodeAcceptsAnyDatabaseThatHasAllItAcknowledged() throws Exception {
        respond("a", VOTER, 5);
        respond("a", VOTER, 9);
        assertThat(guard("a").loss(VOTER, 8)).get().asString().contains("event 8", "event 9");
        restoreDump();

        assertThat(guard("a").loss(VOTER, 9)).isEmpty();
        assertThat(guard("a").loss(VOTER, 8)).isPresent();
        assertThat(guard("a").loss(BLANK, 0)).isPresent();
    }

    @Test
    void aCleanStopIsAProofAlsoAfterAStartWithoutResponses() throws Exception {
        respond("a", VOTER, 5);
        respond("a", VOTER, 9);
        marks.close();
        restart();
        marks.flush();
        restoreDump();
        restart();

        assertThat(guard("a").loss(VOTER, 9)).isEmpty();
        assertThat(guard("a").loss(VOTER, 8)).isPresent();
    }

    @Test
    void afterAKillOnlyTheSameTimelineIsAccepted() throws Exception {
        respond("a", VOTER, 5);
        marks.close();
        restart();
        respond("a", VOTER, 7);
        respond("a", VOTER, 9);
        marks.flush();
        marks = new Acknowledgements(directory);
        assertThat(guard("a").loss(VOTER, 9)).isEmpty();
        assertThat(guard("a").loss(VOTER, 8)).isPresent();
        marks.close();
        restoreDump();
        restart();

        assertThat(guard("a").loss(VOTER, 10)).get().asString().contains("unclean stop");
    }

    @Test
    void theFirstResponseAfterACleanStopEndsTheProof() throws Exception {
        respond("a", VOTER, 5);
        marks.close();
        restart();
        respond("a", VOTER, 5);
        restart();
        restoreDump();

        assertThat(guard("a").loss(VOTER, 5)).isPresent();
    }

    @Test
    void aKillAfterTheFirstQuarantineLeavesTheOtherReplicasInDoubt() throws Exception {
        respond("a", VOTER, 5);
        respond("b", VOTER, 5);
        restoreDump();
        restart();
        ReplicaState quarantined =
                ReplicaRules.fold(VOTER, LostWrites.on(VOTER, "gone back", "next").events());
        respond("a", quarantined, 6);
        restart();

        assertThat(guard("a").loss(quarantined, 6)).isEmpty();
        assertThat(guard("a").loss(VOTER, 100)).isPresent();
        assertThat(guard("b").loss(VOTER, 5)).isPresent();
    }

    @Test
    void dataWithoutAnyRecordIsAcceptedButANewDirectoryNoticesAnotherTimeline(@TempDir Path other)
            throws Exception {
        assertThat(guard("a").loss(VOTER, 5)).isEmpty();
        respond("a", VOTER, 5);
        marks = new Acknowledgements(other);
        assertThat(guard("a").loss(VOTER, 5)).isEmpty();
        restoreDump();

        assertThat(guard("a").loss(VOTER, 5)).get().asString().contains("no record");
    }

    @Test
    void aReplicaThatWasEmptiedOrIsInNoGroupHasNothingToLose() throws Exception {
        respond("a", VOTER, 5);
        guard("a").release();
        respond("b", STARTED, 1);
        restart();
        assertThat(guard("a").loss(BLANK, 0)).isEmpty();
        restoreDump();

        assertThat(guard("b").loss(STARTED, 1)).isEmpty();
        assertThat(guard("a").loss(STARTED, 1)).isEmpty();
        assertThat(guard("a").loss(VOTER, 5)).as("a deleted replica that is back").isPresent();
    }

    @Test
    void aFileThatCannotBeWrittenStopsNoResponseAndProvesNothing() throws Exception {
        respond("a", VOTER, 5);
        marks.close();
        restart();
        Files.createDirectories(directory.resolve("acknowledged.properties.new/in-the-way"));
        respond("a", VOTER, 6);
        restart();
        restoreDump();

        assertThat(sent).containsExactly(5L, 6L);
        assertThat(guard("a").loss(VOTER, 5)).isPresent();
    }

    @Test
    void noResponseIsSentThatTheRecordLacks() throws Exception {
        JournalGuard guard = guard("a");
        Runnable beforeAReplay = guard.recording(VOTER, 5, () -> sent.add(5L));
        assertThat(guard.loss(VOTER, 4)).isEmpty();
        beforeAReplay.run();
        respond("a", VOTER, 4);
        marks.close();
        respond("a", VOTER, 6);

        assertThat(sent).containsExactly(4L);
    }
}
