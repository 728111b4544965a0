package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.GROUP;
import static io.ringfence.persistence.NoteSystem.R1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.journal.Retention;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Akka's snapshots of a replica that writes values of 100 KiB. */
class ReplicaRetentionTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final int VALUE_BYTES = 100 * 1024;
    private static final int EVERY = 20;
    private static final int TAIL = 10;
    private static final Incarnation FIRST = Incarnation.first("i");
    private static final Config DEFAULTS = ConfigFactory.load();

    /**
     * An event to persist. The replica responds once it is written.
     *
     * @param startsSnapshot whether a snapshot starts at the last entry then
     */
    private record Write(Event event, boolean startsSnapshot, ActorRef<ReplicaState> replyTo) {}

    /** A replica that persists the events it is sent. */
    private static final class Scribe extends EventSourcedBehavior<Write, Event, ReplicaState> {
        private final ActorContext<Write> context;
        private final Retention retention;

        Scribe(ActorContext<Write> context) {
            super(PersistenceId.ofUniqueId(Journal.persistenceId(GROUP, R1)));
            this.context = context;
            this.retention = retention(context.getSystem().settings().config());
        }

        @Override
        public String journalPluginId() {
            return Journal.pluginId(GROUP, R1);
        }

        @Override
        public String snapshotPluginId() {
            return Journal.SNAPSHOT_PLUGIN_ID;
        }

        @Override
        public ReplicaState emptyState() {
            return ReplicaState.blank(R1);
        }

        @Override
        public boolean shouldSnapshot(ReplicaState before, Event event, long number) {
            return retention.isDue(before, event, number);
        }

        @Override
        public CommandHandler<Write, Event, ReplicaState> commandHandler() {
            return (state, write) ->
                    Effect()
                            .persist(List.of(write.event()))
                            .thenRun(
                                    (ReplicaState after) -> {
                                        retention.onWritten(context, write.event());
                                        if (write.startsSnapshot()) {
                                            retention.onSnapshotStarted(
                                                    after.log().lastId(), after);
                                        }
                                    })
                            .thenReply(write.replyTo(), after -> after);
        }

        @Override
        public EventHandler<ReplicaState, Event> eventHandler() {
            return (state, event) -> {
                retention.onFolded(state);
                return state.replay(event);
            };
        }

        @Override
        public SignalHandler<ReplicaState> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(
                            SnapshotCompleted.class,
                            (state, stored) ->
                                    retention.onStored(
                                            context, stored.getSnapshotMetadata().sequenceNr()))
                    .build();
        }
    }

    private static Retention retention(Config config) {
        return Retention.of(
                config,
                Journal.persistenceId(GROUP, R1),
                Journal.pluginId(GROUP, R1),
                Journal.SNAPSHOT_PLUGIN_ID);
    }

    private static Entry entry(long index) {
        byte[] value = new byte[VALUE_BYTES];
        return Entry.of(EntryId.of(1, index), index, new Content.Command(Payload.wrap(value)));
    }

    private static Event append(ReplicaState state) {
        EntryId last = state.log().lastId();
        Index next = last.index().next();
        return new Event.EntriesAppended(last, List.of(entry(next.value())), next);
    }

    private static Event founded() {
        return new Event.GroupFounded(
                new Founding(
                        new GroupId(GROUP, "n"), Term.of(1), new TreeMap<>(Map.of(R1, FIRST))));
    }

    private static Event taken(ReplicaState state) {
        Index last = state.log().lastId().index();
        Digest digest = new Digest("00");
        Snapshot snapshot = new Snapshot(state.log().position(last), digest, digest, digest, 1, 1);
        Index base = Index.of(last.value() - TAIL);
        return new Event.SnapshotTaken(snapshot, state.log().idAt(base).orElseThrow());
    }

    private static ReplicaState write(
            ActorSystem<Void> system, ActorRef<Write> scribe, Event event) {
        return write(system, scribe, event, false);
    }

    private static ReplicaState write(
            ActorSystem<Void> system, ActorRef<Write> scribe, Event event, boolean startsSnapshot) {
        return AskPattern.<Write, ReplicaState>ask(
                        scribe,
                        replyTo -> new Write(event, startsSnapshot, replyTo),
                        Duration.ofSeconds(60),
                        system.scheduler())
                .toCompletableFuture()
                .join();
    }

    @Test
    @DisplayName("N13 Akka's snapshot of a replica with large values holds its log's tail only")
    void akkasSnapshotHoldsTheTailOnly() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        // The replica writes more events than this, so a snapshot is also due by their number.
        Config often =
                ConfigFactory.parseString("ringfence.retention.akka-snapshot-events = 50")
                        .withFallback(Timeouts.GENEROUS)
                        .withFallback(DEFAULTS);
        Config config = Journal.configure(often, database, GROUP, R1);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "scribe", config);
        try {
            ActorRef<Write> scribe =
                    system.systemActorOf(Behaviors.setup(Scribe::new), "r1", Props.empty());
            write(system, scribe, new Event.Started(FIRST));
            write(system, scribe, new Event.VoteGranted(Term.of(1), Samples.L1));
            ReplicaState state = write(system, scribe, founded());
            for (int i = 1; i <= 3 * EVERY; i++) {
                state = write(system, scribe, append(state));
                if (i % EVERY != 0) continue;
                state = write(system, scribe, taken(state));
                assertThat(largest(database)).isBetween(1L, (TAIL + 1L) * VALUE_BYTES);
            }
            Eventually.until("rows below the snapshot are gone", () -> rows(database) == 1);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** The step at which storing a checkpoint is interrupted, by failing that statement. */
    enum Crash {
        BEFORE_THE_CHECKPOINT("INSERT ON snapshot"),
        BEFORE_ROWS_ARE_DELETED("UPDATE ON event_journal"),
        WHILE_ROWS_ARE_DELETED("DELETE ON event_journal"),
        BEFORE_OLDER_STATES_ARE_DELETED("DELETE ON snapshot");

        private final String statement;

        Crash(String statement) {
            this.statement = statement;
        }
    }

    private interface Life<T> {
        T run(ActorSystem<Void> system, ActorRef<Write> scribe) throws Exception;
    }

    private static <T> T life(Database database, Life<T> life) throws Exception {
        return life(database, ConfigFactory.empty(), life);
    }

    private static <T> T life(Database database, Config settings, Life<T> life) throws Exception {
        Config smallTail =
                ConfigFactory.parseString(
                        "ringfence.retention { akka-snapshot-size = 2 MiB, akka-snapshot-events = 5"
                                + " }");
        Config config =
                Journal.configure(
                        settings.withFallback(smallTail)
                                .withFallback(Timeouts.GENEROUS)
                                .withFallback(DEFAULTS),
                        database,
                        GROUP,
                        R1);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "scribe", config);
        try {
            return life.run(
                    system,
                    system.systemActorOf(Behaviors.setup(Scribe::new), "r1", Props.empty()));
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    /** More is written during the snapshot than Akka would store: 30 entries, 3 MB. */
    private static ReplicaState writeThroughASnapshot(
            ActorSystem<Void> system, ActorRef<Write> scribe) {
        write(system, scribe, new Event.Started(FIRST));
        write(system, scribe, new Event.VoteGranted(Term.of(1), Samples.L1));
        ReplicaState state = write(system, scribe, founded());
        for (int i = 1; i <= EVERY; i++) state = write(system, scribe, append(state), i == EVERY);
        Event taken = taken(state);
        for (int i = 0; i < 3 * TAIL; i++) state = write(system, scribe, append(state));
        return write(system, scribe, taken);
    }

    private static void assertRecovers(Database database, ReplicaState written) throws Exception {
        Event next = append(written);
        ReplicaState recovered = life(database, (system, scribe) -> write(system, scribe, next));
        assertThat(recovered).isEqualTo(written.apply(next));
    }

    @Test
    void rowsAreDeletedBehindACheckpointHoweverLongTheLogIs() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        ReplicaState written =
                life(
                        database,
                        (system, scribe) -> {
                            ReplicaState state = writeThroughASnapshot(system, scribe);
                            Eventually.until(
                                    "only the rows after the checkpoint are left",
                                    () -> rows(database) == 3 * TAIL + 2);
                            return state;
                        });
        assertThat(SharedServer.rows(database, "SELECT snapshot_ser_manifest FROM snapshot"))
                .containsExactly("S5:Checkpoint");
        assertThat(largest(database)).isLessThan((TAIL + 1L) * VALUE_BYTES);
        assertRecovers(database, written);
    }

    /** No timer fires, so a deletion that pauses never ends. */
    @Test
    void aPurgeDeletesItsRowsAndThoseOfAnEarlierSnapshotWithoutPauses() throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        life(
                database,
                ManualTime.config(),
                (system, scribe) -> {
                    ReplicaState state = writeThroughASnapshot(system, scribe);
                    long withoutCheckpoint = 3 * TAIL + 2 + EVERY;
                    Eventually.until(
                            "a deletion has started", () -> rows(database) < withoutCheckpoint);
                    state = write(system, scribe, purge(state, state.log().lastId().index()));
                    write(system, scribe, taken(state));
                    Eventually.until("the rows are gone", () -> rows(database) == 1);
                    return state;
                });
    }

    private static Event purge(ReplicaState state, Index upTo) {
        EntryId last = state.log().lastId();
        long next = last.index().next().value();
        Entry marker = Entry.of(EntryId.of(1, next), next, new Content.SnapshotMarker(upTo));
        return new Event.EntriesAppended(last, List.of(marker), marker.index());
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aReplicaRecoversFromACrashAtEachStepOfACheckpoint(Crash crash) throws Exception {
        Database database = SERVER.fresh();
        Schema.prepare(database);
        String passes = crash == Crash.WHILE_ROWS_ARE_DELETED ? "2" : "0";
        execute(
                database,
                """
                CREATE SEQUENCE attempts;
                CREATE FUNCTION crash() RETURNS trigger LANGUAGE plpgsql AS $$
                    BEGIN IF nextval('attempts') > %s THEN RAISE 'crash'; END IF;
                    RETURN NULL; END $$;
                CREATE TRIGGER crash BEFORE %s EXECUTE FUNCTION crash()
                """
                        .formatted(passes, crash.statement));
        String crashed = "SELECT 1 FROM attempts WHERE is_called AND last_value > " + passes;
        ReplicaState written =
                life(
                        database,
                        (system, scribe) -> {
                            ReplicaState state = writeThroughASnapshot(system, scribe);
                            Eventually.until(
                                    "the step has failed",
                                    () -> !SharedServer.rows(database, crashed).isEmpty());
                            return state;
                        });
        assertRecovers(database, written);
    }

    private static void execute(Database database, String sql) throws SQLException {
        try (Connection connection = database.connect(Duration.ofSeconds(60));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void aRequestedSnapshotIsStoredInTheFormatOfEarlierReleases() {
        Retention retention = retention(DEFAULTS);
        ReplicaState state = holding(20, retention);
        retention.isDue(state, append(state), 23);
        retention.onSnapshotStarted(state.log().lastId(), state);
        assertThat(retention.isDue(state, taken(state), 24)).isFalse();

        Entry marker = Entry.of(EntryId.of(1, 21), 21, new Content.SnapshotMarker());
        ReplicaState marked =
                state.apply(
                        new Event.EntriesAppended(
                                state.log().lastId(), List.of(marker), marker.index()));
        retention.onSnapshotStarted(marker.id(), marked);
        assertThat(retention.isDue(marked, taken(marked), 25)).isTrue();
    }

    @Test
    void theFirstSnapshotAfterAPurgeIsStoredEvenIfItsMarkerWasSkipped() {
        Retention retention = retention(DEFAULTS);
        ReplicaState state = holding(20, retention);
        state = state.apply(purge(state, Index.of(5)));
        for (boolean first : List.of(true, false)) {
            Event append = append(state);
            retention.isDue(state, append, 25);
            state = state.apply(append);
            retention.onSnapshotStarted(state.log().lastId(), state);

            assertThat(retention.isDue(state, taken(state), 26)).isEqualTo(first);
            state = state.apply(taken(state));
        }
    }

    private static long largest(Database database) throws Exception {
        String query = "SELECT max(length(snapshot_payload)) FROM snapshot";
        return Long.parseLong(SharedServer.rows(database, query).get(0));
    }

    private static long rows(Database database) throws Exception {
        String query = "SELECT count(*) FROM event_journal";
        return Long.parseLong(SharedServer.rows(database, query).get(0));
    }

    /** A single-voter replica with that many entries. */
    private static ReplicaState holding(int entries) {
        return holding(entries, retention(DEFAULTS));
    }

    /** Also passes every event to the retention. */
    private static ReplicaState holding(int entries, Retention retention) {
        ReplicaState state = ReplicaState.blank(R1);
        state = fold(retention, state, new Event.Started(FIRST));
        state = fold(retention, state, new Event.VoteGranted(Term.of(1), Samples.L1));
        state = fold(retention, state, founded());
        for (int i = 0; i < entries; i++) state = fold(retention, state, append(state));
        return state;
    }

    private static ReplicaState fold(Retention retention, ReplicaState state, Event event) {
        retention.onFolded(state);
        return state.apply(event);
    }

    @Test
    void aSnapshotIsDueWhenTheLogIsCompacted() {
        Retention retention = retention(DEFAULTS);
        ReplicaState state = holding(20, retention);
        assertThat(retention.isDue(state, taken(state), 24)).isTrue();
        assertThat(retention.isDue(state, new Event.RebuildStarted(Samples.FOUNDING), 24)).isTrue();
        assertThat(retention.isDue(state, append(state), 24)).isFalse();
        assertThat(retention.isDue(state, append(state), 500)).isFalse();
    }

    @Test
    @DisplayName("N13 a log's tail is not stored again until as many bytes were written")
    void aTailIsNotStoredRepeatedly() {
        ReplicaState state = holding(2 * TAIL);
        // A new retention counts from here, as if Akka had just stored a snapshot.
        Retention retention = retention(DEFAULTS);
        for (int written = 1; written <= 2 * TAIL; written++) {
            state = fold(retention, state, append(state));
            assertThat(retention.isDue(state, taken(state), 24))
                    .as("%d written since, %d left", written, TAIL)
                    .isEqualTo(written >= TAIL);
        }
    }

    @Test
    void aResetLogIsMeasuredFromItsNewStart() {
        Retention retention = retention(DEFAULTS);
        ReplicaState state = holding(5 * TAIL);
        state = fold(retention, state, append(state));
        state = fold(retention, state, new Event.RebuildStarted(Samples.FOUNDING));
        ReplicaState anew = holding(2 * TAIL, retention);
        assertThat(state.log().isEmpty()).isTrue();
        assertThat(retention.isDue(anew, taken(anew), 24)).isTrue();
    }

    @Test
    void noSnapshotIsDueWhileTheRemainingLogIsTooLarge() {
        Config small =
                ConfigFactory.parseString("ringfence.retention.akka-snapshot-size = 1000000")
                        .withFallback(DEFAULTS);
        Retention retention = retention(small);
        ReplicaState state = holding(20, retention);
        assertThat(retention.isDue(state, taken(state), 24)).isFalse();
    }

    @Test
    void noSnapshotIsDueUntilEnoughHeapIsFree() {
        AtomicLong free = new AtomicLong(3L * TAIL * VALUE_BYTES);
        Retention retention = retention(DEFAULTS).within(free::get);
        ReplicaState state = holding(20, retention);
        assertThat(retention.isDue(state, taken(state), 24)).isFalse();
        free.set(5L * TAIL * VALUE_BYTES);
        assertThat(retention.isDue(state, taken(state), 24)).isTrue();
    }

    @Test
    void aSnapshotIsDueAfterManyEventsWithoutEntries() {
        Retention retention = retention(DEFAULTS);
        ReplicaState state = holding(20);
        for (int i = 0; i < 519; i++) retention.onFolded(state);
        Event vote = new Event.VoteGranted(Term.of(2), Samples.L2);
        assertThat(retention.isDue(state, vote, 1_000)).isTrue();
        assertThat(retention.isDue(state, vote, 1_001)).isFalse();
        assertThat(retention.isDue(holding(21), vote, 1_000)).isFalse();
    }

    @Test
    void aSizeLimitOfZeroDisablesSnapshots() {
        Config none =
                ConfigFactory.parseString("ringfence.retention.akka-snapshot-size = 0")
                        .withFallback(DEFAULTS);
        ReplicaState state = holding(20);
        Event emptied = new Event.RebuildStarted(Samples.FOUNDING);
        assertThat(retention(none).isDue(state, emptied, 500)).isFalse();
    }
}
