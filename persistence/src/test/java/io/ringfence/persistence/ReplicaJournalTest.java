package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.GROUP;
import static io.ringfence.persistence.NoteSystem.R1;
import static io.ringfence.persistence.NoteSystem.R2;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.DeleteMessagesSuccess;
import akka.persistence.JournalProtocol.DeleteMessagesTo;
import akka.persistence.JournalProtocol.WriteMessageFailure;
import akka.persistence.JournalProtocol.WriteMessageRejected;
import akka.persistence.JournalProtocol.WriteMessageSuccess;
import akka.persistence.JournalProtocol.WriteMessages;
import akka.persistence.Persistence;
import akka.persistence.PersistentEnvelope;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.Tagged;
import akka.testkit.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.persistence.internal.journal.JournalInsert;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.Event;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

/** Compares the journal with the plugin's on one database: their rows must be identical. */
class ReplicaJournalTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String PLUGIN = "plugins-own";
    private static final String OURS = Journal.pluginId(GROUP, R1);
    private static final ReplicaId R3 = ReplicaId.of("r3");
    private static final FiniteDuration LIMIT = FiniteDuration.create(30, TimeUnit.SECONDS);

    private static final String ROWS =
            "SELECT deleted, persistence_id, sequence_number, writer, write_timestamp > 0, '<' ||"
                    + " adapter_manifest || '>', event_ser_id, event_ser_manifest,"
                    + " encode(event_payload, 'hex'), meta_ser_id, meta_ser_manifest,"
                    + " encode(meta_payload, 'hex'), (SELECT string_agg(tag, ',' ORDER BY tag) FROM"
                    + " event_tag WHERE event_id = ordering) FROM event_journal ORDER BY ordering";

    private static final String TRANSACTIONS =
            "SELECT count(*) FROM event_journal GROUP BY xmin::text ORDER BY 1";
    private static final String WAITS =
            "SELECT pid FROM pg_stat_activity WHERE datname = current_database()"
                    + " AND wait_event_type = 'Lock'";

    /** Spares the plugin's sessions: its pool would hand a dead connection to the next test. */
    private static final String END_OUR_SESSION =
            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname ="
                    + " current_database() AND query LIKE 'INSERT INTO \"event_journal\"%'";

    private static final String INSERT =
            "INSERT INTO event_journal (persistence_id, sequence_number, writer, event_ser_id,"
                    + " event_ser_manifest, event_payload) VALUES ('%s', %d, 'w', 1, '', '')";
    private static final String ONLY_SYNCHRONOUS =
            "ALTER TABLE event_journal ADD CONSTRAINT synchronous"
                    + " CHECK (current_setting('synchronous_commit') = 'on')";

    private static final String OPTIONS =
            "akka-persistence-jdbc.shared-databases.ringfence.db.properties.options";

    /** The server's default timeouts, with a fifth of that for locks. */
    private static final Config SHORT_LOCK_TIMEOUT =
            ConfigFactory.load(
                    Timeouts.GENEROUS.withValue(
                            OPTIONS,
                            ConfigValueFactory.fromAnyRef(
                                    ConfigFactory.load()
                                            .getString(OPTIONS)
                                            .replace("lock_timeout=1000", "lock_timeout=200"))));

    private static Database database;
    private static ActorSystem system;

    @BeforeAll
    static void open() throws Exception {
        database = SERVER.fresh();
        Schema.prepare(database);
        Config plugin =
                ConfigFactory.parseString(
                        PLUGIN
                                + " = ${ringfence.journal}, "
                                + PLUGIN
                                + ".class = akka.persistence.jdbc.journal.JdbcAsyncWriteJournal");
        Config config =
                Journal.configure(
                        Journal.configure(
                                ConfigFactory.load(plugin.withFallback(Timeouts.GENEROUS)),
                                database),
                        database,
                        GROUP,
                        R1);
        system = ActorSystem.create("journals", config);
    }

    @AfterAll
    static void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @BeforeEach
    void empty() throws Exception {
        SharedServer.run(database, "DELETE FROM event_journal");
    }

    @Test
    void aRowIsTheOneThatThePluginWouldWrite() throws Exception {
        List<PersistentRepr> each = new ArrayList<>();
        for (Event event : Samples.events().values()) each.add(event(each.size() + 1, event));
        each.add(event(each.size() + 1, "an adapter's").withManifest("\u00fc 'x' \\"));
        List<List<PersistentRepr>> persists = new ArrayList<>();
        for (PersistentRepr one : each) persists.add(List.of(one));
        assertSameRows(persists);
        assertSameRows(List.of(each));
    }

    @Test
    void otherEventsAreLeftToThePlugin() throws Exception {
        assertSameRows(
                List.of(
                        List.of(event(1, new Tagged("tagged", Set.of("b", "a"))), event(2, "not")),
                        List.of(event(3, "replicated").withMetadata("by whom")),
                        events(4, 4 + JournalInsert.ROWS_MAX)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 3, 4, 7, 9, Long.MAX_VALUE})
    void aDeletionLeavesTheRowsThatThePluginWouldLeave(long upTo) throws Exception {
        List<List<String>> both = new ArrayList<>();
        for (String journal : List.of(PLUGIN, OURS)) {
            empty();
            written(events(1, 3));
            writtenByThePlugin(events(6, 9));
            writtenByThePlugin(
                    List.of(event(R3, 2, "of another replica"), event(R3, 3, "likewise")));
            delete(journal, Math.min(upTo, 2));
            delete(journal, upTo);
            both.add(rows());
        }
        assertThat(both.get(1)).isEqualTo(both.get(0));
    }

    private static void delete(String journal, long upTo) {
        TestProbe persistent = new TestProbe(system);
        Persistence.get(system)
                .journalFor(journal, ConfigFactory.empty())
                .tell(
                        new DeleteMessagesTo(
                                Journal.persistenceId(GROUP, R1), upTo, persistent.ref()),
                        ActorRef.noSender());
        persistent.expectMsgClass(LIMIT, DeleteMessagesSuccess.class);
    }

    @Test
    void anUnserializableEventIsRejected() throws Exception {
        Object noSerializer = new Object();
        assertThat(write(PLUGIN, List.of(event(1, noSerializer))))
                .hasOnlyElementsOfType(WriteMessageRejected.class);
        assertThat(write(OURS, List.of(event(1, noSerializer))))
                .hasOnlyElementsOfType(WriteMessageRejected.class);
        assertThat(rows()).isEmpty();
    }

    @Test
    void aPersistIsAtomic() throws Exception {
        writtenByThePlugin(events(3, 3));
        List<Object> answers = write(OURS, events(1, 4));
        assertThat(answers).hasSize(4).hasOnlyElementsOfType(WriteMessageFailure.class);
        assertThat(((WriteMessageFailure) answers.get(0)).cause())
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("23505"));
        assertThat(rows()).hasSize(1);
        written(events(1, 2));
        assertThat(rows()).hasSize(3);
    }

    @Test
    void aConnectionThatBrokeIsReplaced() throws Exception {
        written(events(1, 1));
        assertThat(SharedServer.rows(database, END_OUR_SESSION)).containsOnly("t");
        Eventually.until(
                "writes go on",
                () -> write(OURS, events(2, 2)).get(0) instanceof WriteMessageSuccess);
        written(events(3, 3));
        assertThat(rows()).hasSize(3);
    }

    @Test
    void aNewSessionWritesNothingAfterAnEventThatItsServerLacks() throws Exception {
        written(events(1, 2));
        SharedServer.run(database, "DELETE FROM event_journal WHERE sequence_number = 2");
        assertThat(SharedServer.rows(database, END_OUR_SESSION)).containsOnly("t");

        Eventually.until(
                "the gap is noticed",
                () ->
                        write(OURS, events(3, 3)).get(0) instanceof WriteMessageFailure failure
                                && failure.cause().getMessage().contains("has lost event 2"));
        assertThat(rows()).hasSize(1);
    }

    @Test
    void concurrentWritesOfReplicasShareOneTransaction() throws Exception {
        assertThat(writtenTogether(R1, R2, R3)).containsOnly(WriteMessageSuccess.class);
        assertThat(SharedServer.rows(database, TRANSACTIONS)).containsExactly("1", "3");
    }

    @Test
    void aRejectedRowFailsOnlyItsOwnReplica() throws Exception {
        written(events(1, 1));
        assertThat(writtenTogether(R2, R1, R3))
                .containsExactly(
                        WriteMessageSuccess.class,
                        WriteMessageFailure.class,
                        WriteMessageSuccess.class);
        assertThat(rows()).hasSize(4);
    }

    @Test
    void aLockedRowFailsOnlyItsOwnReplica() throws Exception {
        ActorSystem impatient =
                ActorSystem.create("locks", Journal.configure(SHORT_LOCK_TIMEOUT, database));
        try (Connection holder = database.connect(Duration.ofSeconds(60));
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            statement.execute(INSERT.formatted(Journal.persistenceId(GROUP, R1), 1));
            statement.execute(INSERT.formatted(Journal.persistenceId(GROUP, R1), 2));
            // While the journal waits for the first row, the other writes become one batch.
            List<TestProbe> writers = new ArrayList<>();
            for (PersistentRepr event :
                    List.of(event(R1, 1, "x"), event(R1, 2, "x"), event(R2, 1, "x"))) {
                TestProbe writer = new TestProbe(impatient);
                writers.add(writer);
                write(impatient, "ringfence.journal", List.of(event), writer);
            }
            assertThat(writers)
                    .<Class<?>>extracting(writer -> answers(writer, 1).get(0).getClass())
                    .containsExactly(
                            WriteMessageFailure.class,
                            WriteMessageFailure.class,
                            WriteMessageSuccess.class);
        } finally {
            impatient.terminate();
            impatient.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void noWriteCommitsAsynchronouslyAfterAReload() throws Exception {
        written(events(1, 1));
        try {
            SERVER.reload("synchronous_commit", "off");
            SharedServer.run(database, ONLY_SYNCHRONOUS);
            written(events(2, 2));
            assertThat(write(PLUGIN, events(3, 3)))
                    .hasOnlyElementsOfType(WriteMessageSuccess.class);
        } finally {
            SharedServer.run(database, "ALTER TABLE event_journal DROP CONSTRAINT synchronous");
            SERVER.reload("synchronous_commit", "on");
        }
    }

    /** The outcome of each replica's first event, when those events are queued together. */
    private static List<Class<?>> writtenTogether(ReplicaId... replicas) throws Exception {
        String shared = Journal.pluginIn(system.settings().config(), "another", R1).orElseThrow();
        List<TestProbe> writers = new ArrayList<>();
        TestProbe first = new TestProbe(system);
        try (Connection holder = database.connect(Duration.ofSeconds(10));
                Statement statement = holder.createStatement()) {
            holder.setAutoCommit(false);
            statement.execute("LOCK TABLE event_journal IN EXCLUSIVE MODE");
            write(shared, List.of(event(ReplicaId.of("r0"), 1, "first")), first);
            Eventually.until(
                    "the journal waits", () -> SharedServer.rows(database, WAITS).size() > 0);
            for (ReplicaId replica : replicas) {
                writers.add(new TestProbe(system));
                write(shared, List.of(event(replica, 1, "next")), writers.get(writers.size() - 1));
            }
            holder.commit();
        }
        assertThat(answers(first, 1)).hasOnlyElementsOfType(WriteMessageSuccess.class);
        List<Class<?>> answers = new ArrayList<>();
        for (TestProbe writer : writers) answers.add(answers(writer, 1).get(0).getClass());
        return answers;
    }

    private void assertSameRows(List<List<PersistentRepr>> persists) throws Exception {
        List<List<String>> both = new ArrayList<>();
        for (String journal : List.of(PLUGIN, OURS)) {
            empty();
            for (List<PersistentRepr> events : persists) {
                assertThat(write(journal, events)).hasOnlyElementsOfType(WriteMessageSuccess.class);
            }
            both.add(rows());
        }
        assertThat(both.get(0)).hasSize(persists.stream().mapToInt(List::size).sum());
        assertThat(both.get(1)).isEqualTo(both.get(0));
    }

    private static List<String> rows() throws SQLException {
        return SharedServer.rows(database, ROWS);
    }

    private static List<PersistentRepr> events(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(number -> event(number, new Event.TermAdvanced(Term.of(number))))
                .toList();
    }

    private static PersistentRepr event(long number, Object payload) {
        return event(R1, number, payload);
    }

    private static PersistentRepr event(ReplicaId replica, long number, Object payload) {
        return PersistentRepr.apply(
                payload,
                number,
                Journal.persistenceId(GROUP, replica),
                "",
                false,
                ActorRef.noSender(),
                "a-writer");
    }

    private static void written(List<PersistentRepr> events) {
        assertThat(write(OURS, events)).hasOnlyElementsOfType(WriteMessageSuccess.class);
    }

    /** Such events may follow a gap. */
    private static void writtenByThePlugin(List<PersistentRepr> events) {
        assertThat(write(PLUGIN, events)).hasOnlyElementsOfType(WriteMessageSuccess.class);
    }

    /** The journal's response for each event, as the persisting actor would receive it. */
    private static List<Object> write(String journal, List<PersistentRepr> events) {
        TestProbe writer = new TestProbe(system);
        write(journal, events, writer);
        return answers(writer, events.size());
    }

    private static void write(String journal, List<PersistentRepr> events, TestProbe writer) {
        write(system, journal, events, writer);
    }

    private static void write(
            ActorSystem on, String journal, List<PersistentRepr> events, TestProbe writer) {
        List<PersistentEnvelope> writes =
                List.of(AtomicWrite.apply(CollectionConverters.asScala(events).toList()));
        Persistence.get(on)
                .journalFor(journal, ConfigFactory.empty())
                .tell(
                        new WriteMessages(
                                CollectionConverters.asScala(writes).toList(), writer.ref(), 1),
                        ActorRef.noSender());
    }

    private static List<Object> answers(TestProbe writer, int events) {
        // The first response covers the whole write.
        writer.receiveOne(LIMIT);
        List<Object> answers = new ArrayList<>();
        for (int i = 0; i < events; i++) answers.add(writer.receiveOne(LIMIT));
        return answers;
    }
}
