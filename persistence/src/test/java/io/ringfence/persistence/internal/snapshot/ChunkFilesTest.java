package io.ringfence.persistence.internal.snapshot;

import static io.ringfence.persistence.ChunkFixture.NEW;
import static io.ringfence.persistence.ChunkFixture.OLD;
import static io.ringfence.persistence.ChunkFixture.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.ChunkFixture;
import io.ringfence.persistence.ChunkStoreTest;
import io.ringfence.persistence.SharedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs all chunk store tests with payloads in files, and adds tests specific to files. */
public class ChunkFilesTest extends ChunkStoreTest {
    private static final long LOG_BYTES_MAX = 1 << 20;
    private static final int NOBODY = 65534;

    @Override
    public ChunkFixture prepared() throws Exception {
        return ChunkFixture.inFiles(SERVER);
    }

    private Path folder() {
        return scene.database.files().orElseThrow();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder())) {
            return files.toList();
        }
    }

    private Path file(int number) throws Exception {
        String name =
                SharedServer.rows(
                                scene.database,
                                "SELECT file FROM ringfence_chunk WHERE number = " + number)
                        .get(0);
        return SERVER.files().resolve(name);
    }

    @Override
    public void flip(int number, int at) throws Exception {
        byte[] bytes = Files.readAllBytes(file(number));
        bytes[at] ^= 1;
        Files.write(file(number), bytes);
    }

    @Test
    @DisplayName("N10 files are removed with their chunks")
    void filesAreRemovedWithTheirChunks() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot old = ChunkFixture.write(store, OLD, STATE);
            ChunkedSnapshot newer = ChunkFixture.write(store, NEW, STATE);
            assertThat(files()).hasSize(old.chunks() + newer.chunks());
            ChunkFixture.write(store, NEW, STATE);
            assertThat(files()).as("written twice").hasSize(old.chunks() + newer.chunks());
            done(store.write(newer, 0, CHUNKS.get(0)));
            assertThat(files()).as("received too").hasSize(old.chunks() + newer.chunks());
            done(store.removeAllBut(List.of(newer)));
            assertThat(files()).hasSize(newer.chunks());
        }
    }

    @Test
    @DisplayName("N14 an orphaned file is removed at the next start")
    void orphanedFilesAreRemoved() throws Exception {
        ChunkedSnapshot snapshot;
        try (ChunkStore store = scene.open()) {
            snapshot = ChunkFixture.write(store, OLD, STATE);
        }
        Files.writeString(folder().resolve("left"), "by a crash");
        try (ChunkStore store = scene.open()) {
            assertThat(files()).hasSize(snapshot.chunks());
            SnapshotReader.verify(store, snapshot);
        }
    }

    @Test
    @DisplayName("N9 a missing or truncated file is a corrupt chunk, and can be rewritten")
    void aLostFileIsACorruptChunk() throws Exception {
        try (ChunkStore store = scene.open()) {
            ChunkedSnapshot snapshot = ChunkFixture.write(store, OLD, STATE);
            Files.delete(file(1));
            assertCorrupt(store, snapshot, "chunk 1", "0 bytes, not 1000");
            done(store.write(snapshot, 1, CHUNKS.get(1)));
            Files.write(file(2), new byte[] {1, 2, 3});
            assertCorrupt(store, snapshot, "chunk 2", "3 bytes, not 1000");
            done(store.write(snapshot, 2, CHUNKS.get(2)));
            SnapshotReader.verify(store, snapshot);
        }
    }

    @Test
    @DisplayName("V20 files belong to the user that runs PostgreSQL")
    void filesBelongToThePostgresUser(@TempDir Path data) throws Exception {
        boolean root = Files.getAttribute(data, "unix:uid").equals(0);
        if (root) Files.setAttribute(data, "unix:uid", NOBODY);
        ChunkFiles files = new ChunkFiles(Optional.of(data.resolve("chunks")));
        files.open(Set.of());
        Path file = data.resolve(files.place(CHUNKS.get(0)).file());
        assertThat(Files.getOwner(file)).isEqualTo(Files.getOwner(data));
        assertThat(file).hasBinaryContent(CHUNKS.get(0).toByteArray());
    }

    private static void assertCorrupt(ChunkStore store, ChunkedSnapshot snapshot, String... why) {
        assertThatThrownBy(() -> SnapshotReader.verify(store, snapshot))
                .isInstanceOf(ChunkFailure.Corrupt.class)
                .hasMessageContainingAll(why);
    }

    @Test
    @DisplayName("N13 neither writing nor removing a snapshot puts its content in the WAL")
    void chunkContentsBypassTheWriteAheadLog() throws Exception {
        byte[] megabyte = new byte[1 << 20];
        try (ChunkStore store = scene.open(ConfigFactory.load())) {
            long before = logged();
            ChunkFixture.write(store, OLD, Stream.generate(() -> megabyte).limit(8).toList());
            done(store.removeAllBut(List.of()));
            assertThat(logged() - before).isLessThan(LOG_BYTES_MAX);
        }
    }

    private long logged() throws Exception {
        String position = "SELECT (pg_current_wal_lsn() - '0/0')::bigint";
        return Long.parseLong(SharedServer.rows(scene.database, position).get(0));
    }
}
