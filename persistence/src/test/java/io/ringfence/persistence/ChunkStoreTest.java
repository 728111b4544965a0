package io.ringfence.persistence;

import static io.ringfence.persistence.ChunkFixture.NEW;
import static io.ringfence.persistence.ChunkFixture.OLD;
import static io.ringfence.persistence.ChunkFixture.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkFiles;
import io.ringfence.persistence.internal.snapshot.ChunkSql;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.persistence.internal.snapshot.PresentChunks;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class ChunkStoreTest {
    @RegisterExtension public static final SharedServer SERVER = new SharedServer();

    public static final List<byte[]> STATE = ChunkFixture.records(8, 1);
    private static final List<byte[]> OTHER_STATE = ChunkFixture.records(8, 2);
    public static final List<Payload> CHUNKS = ChunkFixture.chunks(STATE);
    static final ChunkedSnapshot SNAPSHOT = ChunkFixture.named(OLD, STATE);

    public ChunkFixture scene;

    @BeforeEach
    void prepareADatabase() throws Exception {
        scene = prepared();
    }

    public ChunkFixture prepared() throws Exception {
        return ChunkFixture.in(SERVER);
    }

    @Test
    void writingAChunkIsIdempotent() {
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 1, CHUNKS.get(1)));
            done(store.write(SNAPSHOT, 1, CHUNKS.get(1)));
            assertThat(done(store.read(SNAPSHOT, 1))).isEqualTo(CHUNKS.get(1));
            assertThatThrownBy(() -> done(store.read(SNAPSHOT, 0)))
                    .isInstanceOf(ChunkFailure.Missing.class)
                    .hasMessageContainingAll("chunk 0", OLD.toString(), "missing");
        }
    }

    @Test
    @DisplayName("N6 another process resumes an interrupted transfer")
    void anotherProcessResumesAnInterruptedTransfer() {
        try (ChunkStore store = scene.open()) {
            for (int i = 0; i < 3; i++) done(store.write(SNAPSHOT, i, CHUNKS.get(i)));
        }
        try (ChunkStore store = scene.open()) {
            PresentChunks present = done(store.present(SNAPSHOT));
            assertThat(present.firstMissing()).isEqualTo(3);
            assertThat(present.whole()).isFalse();
            assertThatThrownBy(() -> ChunkFixture.read(store, SNAPSHOT))
                    .isInstanceOf(ChunkFailure.Missing.class);
            for (int i = 3; i < CHUNKS.size(); i++) {
                done(store.write(SNAPSHOT, i, CHUNKS.get(i)));
            }
            assertThat(done(store.present(SNAPSHOT)).whole()).isTrue();
            SnapshotReader.verify(store, SNAPSHOT);
        }
    }

    @Test
    void anInvalidChunkIsRejectedImmediately() {
        try (ChunkStore store = scene.open()) {
            assertThatThrownBy(() -> store.write(SNAPSHOT, CHUNKS.size(), CHUNKS.get(0)))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> store.write(SNAPSHOT, 0, Payload.utf8("short")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("5");
        }
    }

    @Test
    @DisplayName("N6 contents that differ at one entry id never mix")
    void contentsThatDifferAtOneEntryIdNeverMix() {
        ChunkedSnapshot other = ChunkFixture.named(OLD, OTHER_STATE);
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            done(store.write(other, 1, ChunkFixture.chunks(OTHER_STATE).get(1)));
            assertThat(done(store.present(SNAPSHOT)).holds(1)).isFalse();
            assertThat(done(store.read(SNAPSHOT, 0))).isEqualTo(CHUNKS.get(0));
            assertThatThrownBy(() -> done(store.read(other, 0)))
                    .isInstanceOf(ChunkFailure.Missing.class);
        }
    }

    @Test
    void replicasOfOneDatabaseDoNotSeeEachOthersChunks() throws Exception {
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            SharedServer.run(
                    scene.database, "UPDATE ringfence_chunk SET persistence_id = 'ringfence|g|r2'");
            assertThat(done(store.list())).isEmpty();
            assertThat(done(store.removeAllBut(List.of()))).isZero();
        }
        assertThat(scene.keys()).hasSize(1);
    }

    @Test
    void snapshotsAreListedWithTheirStoredChunks() {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot whole = ChunkFixture.write(store, NEW, OTHER_STATE);
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            assertThat(done(store.list()))
                    .containsExactly(
                            new ChunkStore.Held(SNAPSHOT, 1, 1000),
                            new ChunkStore.Held(whole, whole.chunks(), whole.bytes()));
        }
    }

    @Test
    @DisplayName("N9 a corrupt chunk is rejected with the reason, removed, and rewritten")
    void aCorruptChunkIsRejectedAndCanBeRewritten() throws Exception {
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 2, CHUNKS.get(2)));
            flip(2, 500);
            assertThatThrownBy(() -> done(store.read(SNAPSHOT, 2)))
                    .isInstanceOfSatisfying(
                            ChunkFailure.Corrupt.class, e -> assertThat(e.number()).isEqualTo(2))
                    .hasMessageContainingAll("chunk 2", "checksum");
            done(store.remove(SNAPSHOT, 2));
            done(store.write(SNAPSHOT, 2, CHUNKS.get(2)));
            assertThat(done(store.read(SNAPSHOT, 2))).isEqualTo(CHUNKS.get(2));
        }
    }

    private static Payload withATurnedBit(Payload chunk) {
        byte[] bytes = chunk.toByteArray();
        bytes[100] ^= 1;
        return Payload.wrap(bytes);
    }

    @Test
    @DisplayName("N9 a bad received chunk is replaced by the one that the replica creates")
    void aBadReceivedChunkIsReplacedByALocalOne() {
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            done(store.write(SNAPSHOT, 1, withATurnedBit(CHUNKS.get(1))));
            assertThat(ChunkFixture.write(store, OLD, STATE)).isEqualTo(SNAPSHOT);
            SnapshotReader.verify(store, SNAPSHOT);
        }
    }

    @Test
    @DisplayName("N9 a bad received chunk is replaced by the next one received")
    void aBadReceivedChunkIsReplacedByTheNext() {
        try (ChunkStore store = scene.open()) {
            done(store.write(SNAPSHOT, 1, withATurnedBit(CHUNKS.get(1))));
            done(store.write(SNAPSHOT, 1, CHUNKS.get(1)));
            assertThat(done(store.read(SNAPSHOT, 1))).isEqualTo(CHUNKS.get(1));
        }
    }

    @Test
    void removingAMissingChunkRemovesNoOther() {
        try (ChunkStore store = scene.open()) {
            for (int number : List.of(1, 3)) {
                done(store.write(SNAPSHOT, number, CHUNKS.get(number)));
            }
            done(store.remove(SNAPSHOT, 2));
            done(store.remove(SNAPSHOT, 0));
            assertThat(done(store.present(SNAPSHOT)).count()).isEqualTo(2);
            done(store.remove(SNAPSHOT, 1));
            assertThat(done(store.present(SNAPSHOT)).holds(1)).isFalse();
            assertThat(done(store.present(SNAPSHOT)).holds(3)).isTrue();
        }
    }

    @Test
    void removingASnapshotRemovesNoOther() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot old = ChunkFixture.write(store, OLD, STATE);
            ChunkedSnapshot kept = ChunkFixture.write(store, NEW, OTHER_STATE);
            done(store.remove(old));
            assertThat(scene.keys()).containsExactly(kept.contentKey());
            SnapshotReader.verify(store, kept);
        }
    }

    @Test
    @DisplayName("N14 the next start removes garbage, and keeps the recorded snapshot")
    void garbageIsRemovedAtTheNextStart() throws Exception {
        ChunkedSnapshot named;
        try (ChunkStore store = scene.open()) {
            named = ChunkFixture.write(store, OLD, STATE);
            ChunkFixture.write(store, NEW, OTHER_STATE);
            done(store.draft(NEW).write(0, CHUNKS.get(0)));
        }
        assertThat(scene.keys()).hasSize(3);
        try (ChunkStore store = scene.open()) {
            assertThat(done(store.removeAllBut(List.of(named)))).isGreaterThan(4);
            assertThat(scene.keys()).containsExactly(named.contentKey());
            SnapshotReader.verify(store, named);
        }
    }

    @Test
    void garbageCollectionKeepsAnOpenDraft() {
        try (ChunkStore store = scene.open()) {
            ChunkStore.Draft draft = store.draft(OLD);
            for (int i = 0; i < CHUNKS.size(); i++) done(draft.write(i, CHUNKS.get(i)));
            done(store.removeAllBut(List.of()));
            done(draft.seal(SNAPSHOT));
            SnapshotReader.verify(store, SNAPSHOT);
        }
    }

    @Test
    void garbageCollectionKeepsConcurrentWrites() throws Exception {
        try (ChunkStore store = scene.open();
                Connection holder = scene.database.connect(Duration.ofSeconds(60));
                Statement statement = holder.createStatement()) {
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            // A write is spared only if it is requested before the removal reaches its snapshot.
            holder.setAutoCommit(false);
            statement.execute("LOCK TABLE ringfence_chunk");
            CompletionStage<Long> removing = store.removeAllBut(List.of());
            CompletionStage<Void> writing = store.write(SNAPSHOT, 1, CHUNKS.get(1));
            holder.commit();
            done(writing);
            done(removing);
            assertThat(done(store.read(SNAPSHOT, 1))).isEqualTo(CHUNKS.get(1));
        }
    }

    @Test
    @DisplayName("F18 an earlier process is fenced once a later one has opened the store")
    void anEarlierProcessIsFenced() throws Exception {
        try (ChunkStore stale = scene.open()) {
            ChunkStore.Draft draft = stale.draft(OLD);
            for (int i = 0; i < CHUNKS.size(); i++) done(draft.write(i, CHUNKS.get(i)));
            try (ChunkStore current = scene.open()) {
                ChunkedSnapshot newer = ChunkFixture.write(current, NEW, OTHER_STATE);
                List.of(
                                stale.write(SNAPSHOT, 0, CHUNKS.get(0)),
                                stale.remove(newer),
                                stale.remove(newer, 0),
                                stale.removeAllBut(List.of()),
                                draft.write(0, CHUNKS.get(0)),
                                draft.seal(SNAPSHOT),
                                draft.discard())
                        .forEach(
                                asked ->
                                        assertThatThrownBy(() -> done(asked))
                                                .isInstanceOf(ChunkFailure.Fenced.class)
                                                .hasMessageContaining("claim 1"));
                SnapshotReader.verify(current, newer);
                assertThat(done(current.list())).hasSize(1);
            }
        }
    }

    @Test
    @DisplayName("F18 a later process waits for an earlier one's running statements")
    void aLaterProcessWaitsForRunningStatements() throws Exception {
        try (ChunkStore stale = scene.open();
                Connection writing = scene.database.connect(Duration.ofSeconds(10))) {
            assertThat(stale.chunkBytes()).isEqualTo(ChunkFixture.CHUNK_BYTES);
            writing.setAutoCommit(false);
            ChunkSql sql = new ChunkSql("ringfence|g|r1", true);
            ChunkFiles.Placed placed = new ChunkFiles(Optional.empty()).place(CHUNKS.get(0));
            assertThat(sql.insert(writing, 1, ChunkSql.Key.of(SNAPSHOT), 0, placed)).contains(1);
            CompletableFuture<DatabaseChunkStore> opening =
                    CompletableFuture.supplyAsync(scene::open);
            String waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
            Eventually.until(
                    "the claim waits", () -> !SharedServer.rows(scene.database, waiting).isEmpty());
            assertThat(opening).isNotDone();
            writing.commit();
            try (ChunkStore current = opening.join()) {
                assertThat(done(current.present(SNAPSHOT)).count()).isEqualTo(1);
            }
        }
    }

    @Test
    void aDatabaseOutageIsReportedAndTheStoreRecovers() throws Exception {
        try (ChunkStore store = scene.openWithShortTimeout()) {
            SERVER.stop();
            try {
                assertThatThrownBy(() -> done(store.write(SNAPSHOT, 0, CHUNKS.get(0))))
                        .isInstanceOf(ChunkFailure.Unavailable.class)
                        .hasMessageContainingAll("writing chunk 0", scene.database.address());
            } finally {
                SERVER.start();
            }
            Eventually.until("it is used again", () -> written(store));
        }
        try (ChunkStore store = scene.open()) {
            assertThat(done(store.read(SNAPSHOT, 0))).isEqualTo(CHUNKS.get(0));
        }
    }

    @Test
    void aClosedStoreRejectsOperations() {
        ChunkStore store = scene.open();
        store.close();
        assertThatThrownBy(() -> done(store.list()))
                .isInstanceOf(ChunkFailure.Unavailable.class)
                .hasMessageContaining("closed");
    }

    private static boolean written(ChunkStore store) {
        try {
            done(store.write(SNAPSHOT, 0, CHUNKS.get(0)));
            return true;
        } catch (ChunkFailure.Unavailable e) {
            return false;
        }
    }

    /** Flips a bit in the only chunk with that number. */
    public void flip(int number, int at) throws Exception {
        SharedServer.run(
                scene.database,
                "UPDATE ringfence_chunk SET payload = set_byte(payload, %1$d, get_byte(payload,"
                                .formatted(at)
                        + " %d) # 1) WHERE number = %d".formatted(at, number));
    }
}
