package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.LoggedFeed;
import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicas write equal segments for their feeds, and read exactly the records that are needed. They
 * lag, take their snapshots at different entries, restart, fall back, install snapshots and are
 * recovered.
 */
class FeedPropertyTest {
    private static final int STEPS = 700;
    private static final List<String> KINDS = List.of("a", "b");
    private static final List<Subscription> SUBSCRIPTIONS =
            List.of(
                    Subscription.keeping("a", 1),
                    Subscription.toEvents("both", KINDS, true),
                    Subscription.toEvents("late", List.of("b"), false),
                    Subscription.toHistory("table.a", "a"));

    private enum Mutant {
        NONE,
        /** A snapshot keeps the records of erased entities. */
        KEEPS_ERASED,
        /** A snapshot lacks the entry after the previous one. */
        SKIPS_AN_ENTRY,
        /** A snapshot keeps the records that all consumers have passed. */
        KEEPS_PASSED
    }

    private final FeedLog shared = new FeedLog();
    private final List<Replica> replicas = new ArrayList<>();
    private Mutant mutant = Mutant.NONE;
    private Random random = new Random(0);
    private int segmentsMax;

    @BeforeEach
    void start(@TempDir Path data) {
        for (String name : List.of("r1", "r2", "r3")) replicas.add(new Replica(data, name));
    }

    @AfterEach
    void stop() {
        replicas.forEach(each -> each.disk.close());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void replicasWriteEqualBytesAndReadTheNeededRecords(long seed) {
        run(seed);

        assertThat(segmentsMax).as("the most segments of one stream").isGreaterThan(3);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aWrongSnapshotIsFound(Mutant faulty) {
        mutant = faulty;

        assertThatThrownBy(() -> run(1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the records of");
    }

    @Test
    void aDamagedSegmentComesFromAPeerWithAnotherSnapshot() throws IOException {
        Replica damaged = withABacklog();
        decide();
        replicas.get(1).snapshotAtTheEnd();
        replicas.get(2).snapshotAtTheEnd();

        damaged.disk.damage(damaged.feedSegments().get(1));

        damaged.read();
        assertThat(damaged.disk.files.transfer().damaged()).isZero();
    }

    /** The acknowledgement changes no entity, so both snapshots have the same count of changes. */
    @Test
    void aSnapshotContinuesFromAPeerThatHasCutTheDamagedSegment() throws IOException {
        Replica damaged = withABacklog();
        FeedStream stream = shared.feed().streams().get(0);
        shared.acknowledge(
                new Acknowledgement(
                        "kept.a", shared.records(stream, EventId.ZERO, Index.ZERO).get(0).id()));
        replicas.get(1).snapshotAtTheEnd();
        replicas.get(2).snapshotAtTheEnd();
        damaged.disk.damage(damaged.feedSegments().get(0));
        assertThatThrownBy(damaged::read).isInstanceOf(StateUnavailable.class);

        damaged.snapshotAtTheEnd();

        assertThat(damaged.disk.newest).isEqualTo(replicas.get(1).disk.newest);
        damaged.read();
    }

    @Test
    void aSnapshotDoesNotContinueFromAPeersLaterFeed() throws IOException {
        Replica damaged = withABacklog();
        List<FeedRecord> all =
                shared.records(shared.feed().streams().get(0), EventId.ZERO, Index.ZERO);
        shared.acknowledge(new Acknowledgement("kept.a", all.get(0).id()));
        damaged.applyUpTo(shared.last());
        shared.acknowledge(new Acknowledgement("kept.a", all.get(1).id()));
        replicas.get(1).snapshotAtTheEnd();
        replicas.get(2).snapshotAtTheEnd();

        damaged.disk.damage(damaged.feedSegments().get(0));

        assertThatThrownBy(damaged::snapshot).isInstanceOf(StateUnavailable.class);
    }

    private Replica withABacklog() {
        shared.subscribe(SUBSCRIPTIONS.get(0));
        for (int i = 0; i < 100; i++) decide();
        replicas.forEach(Replica::snapshotAtTheEnd);
        for (Replica each : replicas) {
            each.base = each.applied;
            each.disk.files.join(each.id, new Others(each), () -> 1);
        }
        return replicas.get(0);
    }

    private void run(long seed) {
        random = new Random(seed);
        SUBSCRIPTIONS.forEach(shared::subscribe);
        for (int step = 1; step <= STEPS; step++) {
            step(any(replicas));
            if (step % (STEPS / 4) == 0) compare();
            if (step == STEPS / 2) recover();
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void step(Replica any) {
        int chance = random.nextInt(100);
        if (chance < 50) decide();
        else if (chance < 57) move(Kind.UP_TO);
        else if (chance < 59) move(Kind.REWIND);
        else if (chance < 60) move(Kind.REMOVE);
        else if (chance < 64) shared.subscribe(any(SUBSCRIPTIONS));
        else if (chance < 66) shared.erase(entity());
        else if (chance < 80) any.applyUpTo(Index.of(shared.last().value() - random.nextInt(3)));
        else if (chance < 90) any.read();
        else if (chance < 96) any.snapshot();
        else if (chance < 97) any.restart();
        else if (chance < 99) any.fallBack();
        else any.install(any(replicas));
    }

    private String entity() {
        return any(KINDS) + "/" + random.nextInt(12);
    }

    private void decide() {
        byte[] event = new byte[1 + random.nextInt(200)];
        random.nextBytes(event);
        shared.decide(entity(), 1 + random.nextInt(3), event);
    }

    /** A consumer may stop within an entry, or pass all records. */
    private void move(Kind kind) {
        String name = any(SUBSCRIPTIONS).consumer();
        List<EventId> ids = new ArrayList<>(List.of(EventId.endOf(shared.log.lastId())));
        for (FeedStream each : shared.feed().streams()) {
            shared.records(each, EventId.ZERO, Index.ZERO).stream()
                    .limit(10)
                    .forEach(record -> ids.add(record.id()));
        }
        shared.acknowledge(Acknowledgement.of(kind, name, any(ids)));
    }

    private void compare() {
        decide();
        replicas.forEach(Replica::snapshotAtTheEnd);
        assertThat(replicas.stream().map(each -> each.disk.newest.digest()).distinct()).hasSize(1);
    }

    /** The state moves to a much later entry, as in a restore too. */
    private void recover() {
        decide();
        Replica source = replicas.get(0);
        source.applyUpTo(shared.last());
        EntryId first = EntryId.of(1_000_000, 1_000_000);
        source.write(first);
        shared.moveTo(first);
        source.resume(source.disk.install(source.disk.newest));
        replicas.forEach(each -> each.install(source));
    }

    private static List<FeedRecord> list(Iterator<FeedRecord> records) {
        List<FeedRecord> all = new ArrayList<>();
        records.forEachRemaining(all::add);
        return all;
    }

    /** The changes as the mutant has them. */
    private final class Mutated implements FeedChanges {
        private final FeedChanges real;

        Mutated(FeedChanges real) {
            this.real = real;
        }

        @Override
        public Index at() {
            return real.at();
        }

        @Override
        public List<FeedStream> streams() {
            if (mutant != Mutant.KEEPS_PASSED) return real.streams();
            return real.streams().stream()
                    .map(
                            s ->
                                    new FeedStream(
                                            s.name(),
                                            s.number(),
                                            EventId.ZERO,
                                            s.last(),
                                            s.records(),
                                            s.bytes()))
                    .toList();
        }

        @Override
        public Iterator<FeedRecord> added(FeedStream stream, Index covered) {
            return real.added(stream, mutant == Mutant.SKIPS_AN_ENTRY ? covered.next() : covered);
        }

        @Override
        public Optional<Predicate<FeedRecord>> erased(FeedStream stream, Index covered) {
            return real.erased(stream, covered).filter(any -> mutant != Mutant.KEEPS_ERASED);
        }
    }

    private final class Others implements SnapshotPeers {
        private final Replica self;

        Others(Replica self) {
            this.self = self;
        }

        @Override
        public List<Peer> all() {
            return replicas.stream().filter(each -> !each.equals(self)).<Peer>map(r -> r).toList();
        }

        @Override
        public boolean isInLog(EntryId entry) {
            return shared.log.holds(entry);
        }

        @Override
        public void requestSnapshot() {}
    }

    private final class Replica implements SnapshotPeers.Peer {
        private final ReplicaId id;
        private final StoredReplica disk;
        private EntityMap state;
        private Index applied = Index.ZERO;

        /** The replica's log starts after this entry. */
        private Index base = Index.ZERO;

        /** Null unless the log continues it. */
        private ChunkedSnapshot previous;

        Replica(Path data, String name) {
            id = ReplicaId.of(name);
            disk = new StoredReplica(data.resolve(name));
            state = disk.files.empty();
        }

        private Index snapshotIndex() {
            return disk.newest == null ? Index.ZERO : disk.newest.entryId().index();
        }

        private Log log() {
            return base.isAfter(shared.log.base().index())
                    ? shared.log.compactUpTo(base)
                    : shared.log;
        }

        private EntryId at() {
            return shared.log.idAt(applied).orElseThrow();
        }

        List<Segment> feedSegments() {
            return disk.files.current().feed().streams().get(0).segments();
        }

        void applyUpTo(Index index) {
            while (applied.isBefore(index)) {
                applied = applied.next();
                state = shared.applied(state, applied);
            }
        }

        void snapshotAtTheEnd() {
            applyUpTo(shared.last());
            snapshot();
        }

        void snapshot() {
            if (!applied.isAfter(snapshotIndex())) return;
            if (previous != null) disk.drop(previous);
            previous = disk.newest;
            base = snapshotIndex();
            write(at());
            if (random.nextBoolean()) {
                disk.dropOthers();
                previous = null;
                base = applied;
            }
        }

        /** The segments have exactly the records that are needed. */
        void write(EntryId as) {
            PendingEffects effects = shared.effects(applied);
            FeedChanges changes =
                    new Mutated(new LoggedFeed(new SnapshotFeed(effects.feed(), at(), this::log)));
            disk.record(disk.prepare(as, state, effects, changes));
            EntityTable table = disk.files.current();
            for (FeedStream each : effects.feed().streams()) {
                assertThat(list(table.recordsAfter(each, EventId.ZERO)))
                        .as("the records of %s", each)
                        .isEqualTo(shared.records(each, EventId.ZERO, applied));
                segmentsMax = Math.max(segmentsMax, table.feed().of(each).segments().size());
            }
            assertThat(table.feed().droppedBytes(effects.feed().streams())).isZero();
            assertThat(table.feed().droppedBytes(List.of())).isEqualTo(table.feed().bytes());
        }

        void restart() {
            if (disk.newest == null) return;
            state = disk.restart();
            applied = snapshotIndex();
        }

        void fallBack() {
            if (previous != null) resume(disk.install(previous));
        }

        void install(Replica source) {
            if (!source.snapshotIndex().isAfter(applied)) return;
            disk.receive(source.disk);
            resume(disk.install(source.disk.newest));
        }

        void resume(EntityMap restored) {
            state = restored;
            applied = snapshotIndex();
            base = applied;
            previous = null;
        }

        /** An erased record may stay until a snapshot has replaced the entry of the erasure. */
        void read() {
            FeedReader reader =
                    new FeedReader(at(), shared.effects(applied), log(), disk.files.current());
            for (FeedConsumer consumer : reader.feed().consumers().values()) {
                List<FeedRecord> read = list(reader.after(consumer, EventId.ZERO));
                assertThat(read)
                        .as("the records of %s", consumer)
                        .isSortedAccordingTo(Comparator.comparing(FeedRecord::id))
                        .doesNotHaveDuplicates();
                List<FeedRecord> needed = new ArrayList<>();
                List<FeedRecord> allowed = new ArrayList<>();
                for (FeedStream each : reader.feed().streamsOf(consumer)) {
                    needed.addAll(shared.records(each, consumer.position(), applied));
                    allowed.addAll(shared.records(each, consumer.position(), base));
                }
                assertThat(ids(read)).as("the records of %s", consumer).containsAll(ids(needed));
                assertThat(read)
                        .as("the records of %s", consumer)
                        .allMatch(new HashSet<>(allowed)::contains);
            }
        }

        private static List<EventId> ids(List<FeedRecord> records) {
            return records.stream().map(FeedRecord::id).toList();
        }

        @Override
        public ReplicaId replica() {
            return id;
        }

        @Override
        public Optional<SnapshotPeers.Head> newest() {
            return Optional.of(new SnapshotPeers.Head(disk.newest, id));
        }

        @Override
        public Payload read(ChunkedSnapshot head, int chunk) {
            if (!head.equals(disk.newest)) throw new ChunkFailure.Missing(head, chunk);
            return chunk < head.chunks()
                    ? SnapshotReader.await(disk.store.read(head, chunk))
                    : disk.files.transfer().read(head, chunk, true);
        }
    }
}
