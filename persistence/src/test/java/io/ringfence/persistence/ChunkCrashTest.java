package io.ringfence.persistence;

import static io.ringfence.persistence.ChunkFixture.OLD;
import static io.ringfence.persistence.ChunkFixture.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.inspection.JournalInspection;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.ChunksFinding.Verdict;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ChunkCrashTest {
    @TempDir Path temporary;

    @Test
    @DisplayName(
            "N14 after a kill in mid-write, the previous snapshot is intact and garbage is removed")
    void aKillDuringAWriteLeavesThePreviousSnapshotIntact() throws Exception {
        ChunkedSnapshot named;
        try (ChildJvm child = ChildJvm.start(temporary, "r1", "chunks")) {
            named = ChunkedSnapshot.of(OLD, child.reached());
            child.kill();
        }
        assertThat(verdicts()).containsExactly(Verdict.WHOLE, Verdict.DRAFT);
        try (DataDirectory directory =
                DataDirectory.open(temporary, ChunkFixture.GROUP, ChunkFixture.R1)) {
            EmbeddedPostgres server = EmbeddedPostgres.start(directory);
            try (ChunkStore store =
                    DatabaseChunkStore.open(
                            server.database(),
                            Timeouts.GENEROUS.withFallback(ConfigFactory.load()),
                            ChunkFixture.GROUP,
                            ChunkFixture.R1)) {
                assertThat(done(store.list()))
                        .extracting(ChunkStore.Held::snapshot)
                        .containsExactly(named);
                assertThat(done(store.removeAllBut(List.of(named)))).isPositive();
                SnapshotReader.verify(store, named);
                assertThat(ChunkFixture.read(store, named)).hasSize(2000);
            } finally {
                server.stop();
            }
        }
        assertThat(verdicts()).containsExactly(Verdict.WHOLE);
    }

    private List<Verdict> verdicts() throws Exception {
        List<Verdict> verdicts = new ArrayList<>();
        try (JournalInspection inspection =
                JournalInspection.ofDirectory(temporary, ConfigFactory.load())) {
            inspection.chunks(
                    Journal.persistenceId(ChunkFixture.GROUP, ChunkFixture.R1),
                    finding -> verdicts.add(finding.verdict()));
        }
        return verdicts;
    }
}
