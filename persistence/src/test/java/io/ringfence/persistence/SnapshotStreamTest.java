package io.ringfence.persistence;

import static io.ringfence.persistence.ChunkFixture.HERE;
import static io.ringfence.persistence.ChunkFixture.NEW;
import static io.ringfence.persistence.ChunkFixture.OLD;
import static io.ringfence.persistence.ChunkFixture.done;
import static io.ringfence.persistence.ChunkFixture.of;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.RecordStream;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStreamTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final List<byte[]> STATE = ChunkFixture.records(8, 1);

    private ChunkFixture scene;

    @BeforeEach
    void prepareADatabase() throws Exception {
        scene = ChunkFixture.in(SERVER);
    }

    @Test
    void recordsOfEverySizeSurviveARoundTrip() {
        int word = RecordStream.HEADER.length();
        List<byte[]> edges =
                Stream.of(0, 1, 1000 - word - 9, 996, 997, 1000, 0, 5000, 1)
                        .map(byte[]::new)
                        .toList();
        try (ChunkStore store = scene.open()) {
            for (List<byte[]> state : List.of(List.<byte[]>of(), edges, STATE)) {
                ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, state);
                assertThat(ChunkFixture.read(store, snapshot))
                        .usingRecursiveComparison()
                        .isEqualTo(state);
                assertThat(snapshot).isEqualTo(ChunkFixture.named(OLD, state));
                SnapshotReader.verify(store, snapshot);
            }
        }
    }

    @Test
    @DisplayName("C1 sessions are restored with the state, and are part of its digest")
    void sessionsAreRestoredWithTheState() {
        try (ChunkStore store = scene.open()) {
            for (List<byte[]> state : List.of(List.<byte[]>of(), STATE)) {
                Sessions sessions = Samples.sessions();
                ChunkedSnapshot with =
                        done(
                                SnapshotWriter.write(
                                        store,
                                        NEW,
                                        new SnapshotRecords(
                                                sessions, PendingEffects.NONE, state.iterator()),
                                        HERE));
                SnapshotReader.verify(store, with);
                assertThat(SnapshotReader.of(store, with).sessions()).isEqualTo(sessions);
                assertThat(ChunkFixture.read(store, with))
                        .usingRecursiveComparison()
                        .isEqualTo(state);
                assertThat(with.digest()).isNotEqualTo(ChunkFixture.named(NEW, state).digest());
            }
        }
    }

    @Test
    void theEncodingOfSessionsIsStable() {
        RecordChunker cutter =
                new RecordChunker(
                        new SnapshotRecords(
                                Samples.sessions(),
                                PendingEffects.NONE,
                                List.<byte[]>of().iterator()),
                        ChunkFixture.CHUNK_BYTES);
        assertThat(HexFormat.of().formatHex(cutter.next().toByteArray()))
                .isEqualTo(
                        "72696e6766656e636520736e617073686f7420320a000000050d020000000000"
                                + "00970a12090700000000000000112a00000000000000121c0980ee3600000000"
                                + "0015e80300001d00020000210000040000000000190068e5cf8b010000210900"
                                + "0000000000002a26090900000000000000121b0a12090700000000000000112b"
                                + "0000000000000012057265706c792a13090a000000000000001a086974207468"
                                + "7265772a14090c000000000000002209746f6f206c61726765000000440a1209"
                                + "0700000000000000112c00000000000000121c0980ee36000000000015e80300"
                                + "001d00020000210000040000000000190168e5cf8b0100002101000000000000"
                                + "00");
    }

    @Test
    void equalStatesHaveEqualDigestsWhateverTheChunkSize() {
        try (ChunkStore small = scene.open()) {
            ChunkedSnapshot cut = ChunkFixture.write(small, OLD, STATE);
            try (ChunkStore large = scene.open(ConfigFactory.load())) {
                ChunkedSnapshot whole = ChunkFixture.write(large, OLD, STATE);
                assertThat(whole.digest()).isEqualTo(cut.digest());
                assertThat(whole.chunks()).isEqualTo(1);
                assertThat(ChunkFixture.read(large, whole)).hasSize(STATE.size());
                assertThat(ChunkFixture.read(large, cut)).hasSize(STATE.size());
            }
        }
    }

    @Test
    void aSnapshotThatIsWrittenAgainIsTheSame() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot once = ChunkFixture.write(store, OLD, STATE);
            assertThat(ChunkFixture.write(store, OLD, STATE)).isEqualTo(once);
            assertThat(scene.keys()).containsExactly(once.contentKey());
            SnapshotReader.verify(store, once);
        }
    }

    @Test
    @DisplayName("N9 a flipped byte at any position is rejected with the reason")
    void aFlippedByteAtAnyPositionIsRejected() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, STATE);
            for (int number = 0; number < snapshot.chunks(); number++) {
                for (int at : List.of(0, 3, snapshot.sizeOf(number) - 1)) {
                    flip(number, at);
                    assertRefused(store, snapshot, "chunk " + number, "checksum");
                    flip(number, at);
                }
            }
            SnapshotReader.verify(store, snapshot);
        }
    }

    @Test
    @DisplayName("N9 intact chunks from different snapshots fail the digest check")
    void chunksFromDifferentSnapshotsAreRejected() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, STATE);
            SharedServer.run(
                    scene.database,
                    "UPDATE ringfence_chunk SET number = -1 WHERE number = 1",
                    "UPDATE ringfence_chunk SET number = 1 WHERE number = 2",
                    "UPDATE ringfence_chunk SET number = 2 WHERE number = -1");
            assertRefused(store, snapshot, "corrupt");
            assertThatThrownBy(() -> SnapshotReader.verify(store, snapshot))
                    .isInstanceOfSatisfying(
                            ChunkFailure.Corrupt.class, e -> assertThat(e.ofTheWhole()).isTrue())
                    .hasMessageContaining("digest");
        }
    }

    @Test
    @DisplayName("N9 a chunk that is too short is rejected")
    void aChunkThatIsTooShortIsRejected() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, STATE);
            SharedServer.run(
                    scene.database,
                    "UPDATE ringfence_chunk SET payload = substr(payload, 2) WHERE number = 3");
            assertRefused(store, snapshot, "chunk 3", "999 bytes, not 1000");
        }
    }

    @Test
    void aFailedReaderKeepsFailing() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, STATE);
            flip(1, 7);
            Iterator<byte[]> reader = SnapshotReader.of(store, snapshot);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(
                                () -> {
                                    while (reader.hasNext()) reader.next();
                                })
                        .isInstanceOf(ChunkFailure.Corrupt.class)
                        .hasMessageContaining("chunk 1");
            }
        }
    }

    @Test
    void aStateThatThrowsLeavesNothing() throws Exception {
        Iterator<byte[]> broken =
                Stream.concat(STATE.stream(), Stream.of(1).map(SnapshotStreamTest::explode))
                        .iterator();
        try (ChunkStore store = scene.open()) {
            assertThatThrownBy(() -> done(SnapshotWriter.write(store, NEW, of(broken), HERE)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("no more");
            assertThat(scene.keys()).isEmpty();
        }
    }

    private static byte[] explode(int any) {
        throw new IllegalStateException("no more");
    }

    @Test
    void aCancelledWriterStopsAndLeavesNothing() throws Exception {
        CountDownLatch begun = new CountDownLatch(20);
        Iterator<byte[]> endless =
                Stream.generate(() -> new byte[900]).peek(any -> begun.countDown()).iterator();
        try (ChunkStore store = scene.open()) {
            CompletableFuture<ChunkedSnapshot> writing =
                    SnapshotWriter.write(store, NEW, of(endless), ForkJoinPool.commonPool());
            begun.await();
            writing.cancel(true);
            Eventually.until("nothing is left", () -> scene.keys().isEmpty());
            assertThatThrownBy(() -> done(writing)).isInstanceOf(CancellationException.class);
        }
    }

    @Test
    void anExecutorShutdownFailsTheWriter() throws Exception {
        int[] steps = {3};
        Executor ending =
                step -> {
                    if (steps[0]-- == 0) throw new RejectedExecutionException("ended");
                    step.run();
                };
        try (ChunkStore store = scene.open()) {
            assertThatThrownBy(
                            () ->
                                    done(
                                            SnapshotWriter.write(
                                                    store, NEW, of(STATE.iterator()), ending)))
                    .hasMessageContaining("ended");
            assertThat(scene.keys()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 5})
    @DisplayName("N14 a process that exits during a write leaves no visible snapshot")
    void aProcessThatExitsDuringAWriteLeavesNoSnapshot(int chunks) throws Exception {
        DatabaseChunkStore ended = scene.open();
        int[] left = {chunks};
        Iterator<byte[]> state =
                Stream.generate(
                                () -> {
                                    if (left[0]-- == 0) ended.close();
                                    return new byte[ChunkFixture.CHUNK_BYTES];
                                })
                        .iterator();
        // Not on a thread of the store: closing waits for those.
        Executor other = ForkJoinPool.commonPool();
        assertThatThrownBy(() -> done(SnapshotWriter.write(ended, NEW, of(state), other)))
                .isInstanceOf(ChunkFailure.Unavailable.class);
        try (ChunkStore store = scene.open()) {
            assertThat(done(store.list())).isEmpty();
            done(store.removeAllBut(List.of()));
            assertThat(scene.keys()).isEmpty();
        }
    }

    private void flip(int number, int at) throws Exception {
        SharedServer.run(
                scene.database,
                "UPDATE ringfence_chunk SET payload = set_byte(payload, %1$d, get_byte(payload,"
                                .formatted(at)
                        + " %d) # 64) WHERE number = %d".formatted(at, number));
    }

    private static void assertRefused(ChunkStore store, ChunkedSnapshot snapshot, String... why) {
        assertThatThrownBy(() -> ChunkFixture.read(store, snapshot))
                .isInstanceOf(ChunkFailure.Corrupt.class)
                .hasMessageContainingAll(why);
    }
}
