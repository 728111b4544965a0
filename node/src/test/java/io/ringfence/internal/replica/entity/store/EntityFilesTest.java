package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots, sweeps and reads over real files. */
class EntityFilesTest {
    private static final String FIRST = id(0);
    private static final String LAST = id(399);

    @TempDir Path data;
    private StoredReplica replica;
    private EntityMap state;

    @BeforeEach
    void start() {
        replica = new StoredReplica(data);
        replica.snapshot(filled(replica.files.empty(), 0, 400, 1).merged());
        state = replica.restart();
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void assertNoStrayFile() {
        replica.settle();
        assertThat(replica.allFiles()).isEqualTo(replica.filesOf(replica.newest));
    }

    private static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    @Test
    void aSnapshotWritesOnlyNewSegments() throws IOException {
        Map<Path, Object> before = new HashMap<>();
        for (Path each : replica.allFiles()) before.put(each, inode(each));

        ChunkedSnapshot head = replica.snapshot(filled(state, 0, 1, 2));

        assertThat(before).hasSizeGreaterThan(2);
        assertThat(replica.allFiles()).hasSize(before.size() + 1);
        for (Path each : before.keySet()) assertThat(inode(each)).isEqualTo(before.get(each));
        assertThat(head.bytes()).isLessThan(500);
        assertThat(replica.stored()).containsExactly(head);
    }

    @Test
    void aKeptSnapshotKeepsItsSegmentsThroughARestartUntilItIsDropped() {
        ChunkedSnapshot pinned = replica.newest;
        replica.record(replica.prepare(filled(state, 0, 400, 2).merged()));
        replica.restart();
        assertThat(replica.filesOf(pinned))
                .doesNotContainAnyElementsOf(replica.filesOf(replica.newest));
        assertThat(replica.allFiles()).isEqualTo(replica.filesOf(pinned, replica.newest));
        assertThat(replica.files.transfer().oldestIndex()).isEqualTo(1);

        replica.drop(pinned);

        assertNoStrayFile();
        assertThat(replica.files.transfer().oldestIndex()).isEqualTo(2);
    }

    @Test
    void aStartRemovesPartsAndTheFilesOfEarlierReleases() throws IOException {
        Files.write(replica.directory.newPart(), new byte[1]);
        Files.write(replica.directory.path().resolve("7-0a1b.entities"), new byte[1]);

        replica.restart();

        assertNoStrayFile();
    }

    /** Each step rewrites segments that earlier steps of the same snapshot have written. */
    @ParameterizedTest
    @ValueSource(strings = {"delete", "overwrite", "purge, and overwrite"})
    void aSnapshotOfManyStepsNeedsNoMoreRoomThanTheStateAndItsChanges(String what) {
        int entities = 6_000;
        EntityMap next = filled(state, 0, entities, 1).merged();
        replica.snapshot(next);
        long stateBytes = directoryBytes();
        if (what.startsWith("purge")) next = next.merged();
        for (int i = 0; i < entities; i++) {
            int n = i * 2_531 % entities;
            next = what.equals("delete") ? deleted(next, n) : filled(next, n, n + 1, 2);
        }
        LongAccumulator peakBytes = new LongAccumulator(Math::max, 0);
        SnapshotWork measuring =
                new SnapshotWork() {
                    private int calls;

                    @Override
                    public void advanced(double part, long fileBytes) {
                        if (++calls % 8 == 0) peakBytes.accumulate(directoryBytes());
                    }
                };

        replica.record(replica.prepare(next, measuring));
        replica.dropOthers();

        long changedBytes = what.equals("delete") ? 0 : stateBytes;
        assertThat(peakBytes.get() - stateBytes).isLessThan(stateBytes + changedBytes);
        if (what.equals("delete")) assertThat(directoryBytes()).isLessThan(stateBytes / 20);
        assertNoStrayFile();
        assertThat(replica.restart().from(""))
                .toIterable()
                .hasSize(what.equals("delete") ? 0 : entities)
                .allMatch(entity -> entity.getValue()[0] == 2);
    }

    @Test
    void aStateKnowsHowMuchItHasShrunkSinceItsSnapshot() {
        EntityMap next = filled(state, 400, 410, 1);
        for (int n = 0; n < 110; n++) next = deleted(next, n);
        assertThat(next.shrunkBytes()).isEqualTo(100 * 106);

        EntityMap later = deleted(next, 110);
        replica.snapshot(next);

        assertThat(next.shrunkBytes()).isZero();
        assertThat(later.shrunkBytes()).isEqualTo(106);
    }

    private static EntityMap deleted(EntityMap state, int n) {
        int freedBytes = EntityMap.encodedBytes(id(n), state.valueBytes(id(n)));
        return state.with(id(n), null, new SideChanges(freedBytes, false, List.of(), List.of()));
    }

    private long directoryBytes() {
        return replica.allFiles().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    @Test
    void aSweepInTheMiddleOfASnapshotRemovesNothingOfIt() {
        EntityMap next = filled(state, 0, 600, 2);
        SnapshotWork sweeping =
                new SnapshotWork() {
                    @Override
                    public void advanced(double part, long fileBytes) {
                        replica.files.transfer().onDropped();
                        replica.settle();
                    }
                };

        Iterator<byte[]> records = replica.files.writer().records(next, FeedChanges.NONE, sweeping);
        replica.settle();
        replica.newest = replica.write(records);

        assertThat(replica.restart())
                .isEqualTo(filled(filled(EntityMap.empty(), 0, 400, 1).merged(), 0, 600, 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotMayEndBeforeThePreviousOneIsRecorded(boolean recordsBoth) {
        EntityMap one = filled(state, 0, 300, 2);
        EntityMap two = filled(one, 200, 500, 3);
        ChunkedSnapshot first = replica.prepare(one);
        ChunkedSnapshot second = replica.prepare(two);

        if (recordsBoth) replica.record(first);
        replica.record(second);
        replica.dropOthers();

        assertNoStrayFile();
        assertThat(replica.restart())
                .isEqualTo(
                        filled(
                                filled(filled(EntityMap.empty(), 0, 400, 1).merged(), 0, 300, 2),
                                200,
                                500,
                                3));
    }

    static Stream<RuntimeException> interruptions() {
        return Stream.of(
                new CancellationException(), new StateUnavailable("No space left on device"));
    }

    @ParameterizedTest
    @MethodSource("interruptions")
    void aSnapshotThatEndsMidwayLeavesNoFile(RuntimeException reason) {
        EntityMap next = filled(state, 0, 500, 2);
        for (int steps : List.of(1, 6, 15)) {
            AtomicInteger left = new AtomicInteger(steps);
            SnapshotWork ending =
                    new SnapshotWork() {
                        @Override
                        public void requireWanted() {
                            if (left.decrementAndGet() < 0) throw reason;
                        }
                    };

            assertThatThrownBy(() -> replica.prepare(next, ending)).isSameAs(reason);

            assertNoStrayFile();
            assertThat(state.get(LAST)).containsOnly(1);
        }
        replica.snapshot(next);
        assertThat(replica.restart().get(LAST)).containsOnly(2);
    }

    @Test
    void aDirectoryThatCannotBeWrittenFailsTheSnapshot() throws IOException {
        replica.directory.delete();
        Files.createFile(replica.directory.path());

        assertThatThrownBy(() -> replica.prepare(filled(state, 0, 1, 2)))
                .isInstanceOf(StateUnavailable.class)
                .hasMessageContaining("cannot be written");
    }

    @Test
    void aSnapshotInFormat4IsConvertedToTheSameSegments() {
        try (StoredReplica old = new StoredReplica(data.resolve("old"))) {
            EntityMap inHeap = filled(EntityMap.empty(), 0, 400, 1);
            old.snapshotInPages(inHeap);
            EntityMap restored = old.restart();
            assertThat(restored).isEqualTo(inHeap);
            assertThat(old.files.current().isSegmented()).isFalse();

            assertThat(old.snapshot(restored.merged()).digest()).isEqualTo(replica.newest.digest());

            assertThat(old.allFiles()).isEqualTo(old.filesOf(old.newest));
            old.restart();
            assertThat(old.files.current().isSegmented()).isTrue();
        }
    }

    @Test
    void aReadThatASwitchOvertakesUsesTheNextTable() {
        EntityMap next = filled(state, 399, 400, 2).merged();
        replica.files.beforeRead(
                () -> {
                    replica.files.beforeRead(() -> {});
                    replica.snapshot(next);
                });

        assertThat(next.get(FIRST)).containsOnly(1);
        assertThat(replica.index).isEqualTo(2);
        assertThat(replica.toRules).isEmpty();
    }

    @Test
    void anInterruptedReaderGetsItsEntity() {
        Thread.currentThread().interrupt();
        try {
            assertThat(state.get(FIRST)).hasSize(100);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"e/1000", "e/1000-absent"})
    void aLoadedEntityNeedsNoReadUntilTheNextTable(String id) {
        EntityFiles.Loaded loaded = replica.files.load(id);
        loaded.offer();
        for (int n = 100; n < 200; n++) replica.files.load(id(n));
        assertThat(state.isInMemory(id)).as("another thread's reads evict nothing").isTrue();
        for (int n = 100; n < 200; n++) replica.files.load(id(n)).offer();
        assertThat(state.isInMemory(id)).as("the cache is bounded").isFalse();
        AtomicInteger reads = new AtomicInteger();
        replica.files.beforeRead(reads::incrementAndGet);

        assertThat(loaded.offer()).isTrue();
        assertThat(state.get(id) != null).isEqualTo(id.equals(FIRST));
        assertThat(reads).hasValue(0);

        replica.snapshot(state);
        assertThat(loaded.offer()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSnapshotCachesItsNewSegmentsOnlyOnAReplicaThatReads(boolean reads) {
        replica.files.limitHeap(30_000);
        replica.snapshot(state);
        if (reads) replica.files.load(FIRST);

        replica.snapshot(filled(state, 0, 400, 2).merged());

        assertThat(replica.files.current().isInMemory(LAST)).isEqualTo(reads);
    }

    @Test
    void theSegmentsOfASmallStateStayCachedThroughSnapshotsUntilTheLimitFalls() {
        replica.files.limitHeap(30_000);
        replica.snapshot(state);
        replica.files.load(FIRST);
        assertThat(state.isInMemory(LAST)).isFalse();

        replica.snapshot(state);
        replica.directory.delete();

        assertThat(state.isInMemory(id(1))).isTrue();
        assertThat(state.get(id(1))).hasSize(100);
        replica.files.limitHeap(10_000);
        assertThat(state.isInMemory(id(1))).isFalse();
    }
}
