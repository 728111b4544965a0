package io.ringfence.persistence;

import static io.ringfence.persistence.ChunkFixture.NEW;
import static io.ringfence.persistence.ChunkFixture.OLD;
import static io.ringfence.persistence.ChunkFixture.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.inspection.JournalInspection;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.ChunksFinding;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A bit flips in the server's files, and PostgreSQL's page checksums detect it. */
class DiskRotTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final int PAGE_BYTES = 8192;
    private static final int CHUNK_BYTES = 20_000;

    /** Chunks of this size are stored out of line (TOAST), as they are on a real node. */
    private static final Config LARGE =
            ConfigFactory.parseString(
                            "ringfence.chunk-store { chunk-bytes = 20000, piece-chunks = 4 }")
                    .withFallback(ConfigFactory.load());

    private static final List<byte[]> STATE = ChunkFixture.records(100, 1);
    private static final List<byte[]> OTHER_STATE = ChunkFixture.records(100, 2);

    private ChunkFixture scene;
    private ChunkedSnapshot old;
    private ChunkedSnapshot newer;

    @BeforeEach
    void writeTwoSnapshots() throws Exception {
        scene = ChunkFixture.in(SERVER);
        try (ChunkStore store = scene.open(LARGE)) {
            old = ChunkFixture.write(store, OLD, OTHER_STATE);
            newer = ChunkFixture.write(store, NEW, STATE);
        }
    }

    /** Flips a bit in a page that holds only payloads of the newer snapshot. */
    private void rot() throws Exception {
        String[] payloads =
                rows("SELECT reltoastrelid::regclass, pg_relation_filepath(reltoastrelid)"
                                + " FROM pg_class WHERE relname = 'ringfence_chunk'")
                        .get(0)
                        .split(" ");
        // Not just near the end: a server that is busy adds more pages than it needs.
        String page =
                rows("SELECT (ctid::text::point)[0]::bigint FROM "
                                + payloads[0]
                                + " GROUP BY 1 HAVING bool_and(chunk_id IN (SELECT"
                                + " pg_column_toast_chunk_id(payload) FROM ringfence_chunk WHERE"
                                + " log_index = "
                                + NEW.index()
                                + ")) ORDER BY 1 LIMIT 1")
                        .get(0);
        SharedServer.run(scene.database, "CHECKPOINT");
        SERVER.stop();
        turn(SERVER.files().resolve(payloads[1]), Long.parseLong(page));
        SERVER.start();
    }

    private List<String> rows(String query) throws Exception {
        return SharedServer.rows(scene.database, query);
    }

    private static void turn(Path file, long page) throws IOException {
        try (RandomAccessFile pages = new RandomAccessFile(file.toFile(), "rw")) {
            long at = page * PAGE_BYTES + PAGE_BYTES / 2;
            pages.seek(at);
            int turned = pages.read() ^ 1;
            pages.seek(at);
            pages.write(turned);
        }
    }

    @Test
    @DisplayName("N9 a damaged page is reported as corruption, not as an unavailable database")
    void aDamagedPageIsReportedAsCorruption() throws Exception {
        rot();
        try (ChunkStore store = scene.open(LARGE)) {
            assertThatThrownBy(() -> SnapshotReader.verify(store, newer))
                    .isInstanceOf(ChunkFailure.Corrupt.class)
                    .hasMessageContainingAll("invalid page in block", scene.database.address());
            SnapshotReader.verify(store, old);
        }
    }

    @Test
    @DisplayName("N9 a snapshot on a damaged page can be removed and rewritten")
    void aSnapshotOnADamagedPageCanBeRewritten() throws Exception {
        rot();
        try (ChunkStore store = scene.open(LARGE)) {
            done(store.remove(newer));
            assertThat(done(store.list())).extracting(ChunkStore.Held::snapshot).containsOnly(old);
            assertThat(ChunkFixture.write(store, NEW, STATE)).isEqualTo(newer);
            SnapshotReader.verify(store, newer);
        }
        try (ChunkStore store = scene.open(LARGE)) {
            done(store.removeAllBut(List.of(newer)));
            assertThat(done(store.list()))
                    .extracting(ChunkStore.Held::snapshot)
                    .containsOnly(newer);
            SnapshotReader.verify(store, newer);
        }
    }

    @Test
    @DisplayName("N9 inspecting a stopped replica reports a damaged page, and continues")
    void anInspectionReportsADamagedPage() throws Exception {
        rot();
        List<ChunksFinding> found = new ArrayList<>();
        try (JournalInspection inspection = JournalInspection.of(scene.database)) {
            inspection.chunks("ringfence|g|r1", found::add);
        }
        assertThat(found)
                .extracting(ChunksFinding::verdict)
                .containsExactly(ChunksFinding.Verdict.WHOLE, ChunksFinding.Verdict.CORRUPT);
        assertThat(found.get(1).problems()).singleElement().asString().contains("a damaged page");
    }

    @Test
    @DisplayName("N9 a chunk on a damaged page is replaced by a received one")
    void aChunkOnADamagedPageIsReplaced() throws Exception {
        rot();
        try (ChunkStore store = scene.open(LARGE)) {
            RecordChunker cutter =
                    new RecordChunker(ChunkFixture.of(STATE.iterator()), CHUNK_BYTES);
            for (int i = 0; i < newer.chunks(); i++) done(store.write(newer, i, cutter.next()));
            SnapshotReader.verify(store, newer);
        }
    }
}
