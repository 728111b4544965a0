package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.message.Local;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EntityRepairTest {
    private static final EntityMap EXPECTED = filled(EntityMap.empty(), 0, 400, 1).merged();

    @TempDir Path data;
    private StoredReplica replica;
    private EntityMap state;
    private Segment first;

    enum Damage {
        CHANGED,
        TRUNCATED,
        MISSING;

        void apply(StoredReplica replica, Segment segment) throws IOException {
            Path file = replica.directory.fileOf(segment);
            switch (this) {
                case CHANGED -> replica.damage(segment);
                case TRUNCATED -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 50));
                case MISSING -> Files.delete(file);
            }
        }
    }

    private void start(boolean external, boolean fewVoters) {
        replica = new StoredReplica(data);
        replica.configure(external, fewVoters);
        replica.snapshot(filled(replica.files.empty(), 0, 400, 1).merged());
        state = replica.restart();
        first = replica.segments().get(0);
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void assertIntact() throws IOException {
        for (Segment each : replica.segments()) replica.directory.verify(each);
        assertThat(state).isEqualTo(EXPECTED);
        assertThat(replica.toRules).isEmpty();
    }

    private void assertLost() {
        assertThat(replica.toRules)
                .first()
                .isInstanceOfSatisfying(
                        Local.SnapshotLost.class,
                        lost ->
                                assertThat(lost.snapshot())
                                        .isEqualTo(ChunkNames.id(replica.newest)));
    }

    private void failARead() {
        assertThatThrownBy(() -> state.get(id(0))).isInstanceOf(StateUnavailable.class);
        assertThat(state.get(id(399))).hasSize(100);
        replica.settle();
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void aFailedReadRepairsItsSegmentFromTheCopy(Damage damage) throws IOException {
        start(false, true);
        damage.apply(replica, first);

        failARead();

        assertIntact();
    }

    @Test
    void aSnapshotRepairsWhatItMergesAndContinues() throws IOException {
        start(false, true);
        replica.damage(first);

        replica.snapshot(state.merged());

        assertThat(replica.restart()).isEqualTo(EXPECTED.merged());
        assertThat(replica.toRules).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void withoutACopyTheSnapshotIsLostAndARebuildFetchesOnlyThatSegment(Damage damage)
            throws IOException {
        start(false, false);
        damage.apply(replica, first);
        failARead();
        assertLost();
        replica.toRules.clear();

        replica.files.follow(Optional.empty());
        replica.drop(replica.newest);
        try (StoredReplica source = new StoredReplica(data.resolve("source"))) {
            source.snapshot(filled(source.files.empty(), 0, 400, 1).merged());
            assertThat(replica.receive(source)).containsExactly(first);
            state = replica.install(source.newest);
        }

        assertIntact();
    }

    @Test
    void aRestartReadsOnlyTheHeadAndFindsDamageLater() throws Exception {
        start(false, false);
        for (Segment each : replica.segments()) replica.damage(each);

        replica.restart();

        assertThat(replica.toRules).isEmpty();
        replica.workUntil(() -> !replica.toRules.isEmpty());
        assertLost();
    }

    @ParameterizedTest
    @EnumSource(names = {"TRUNCATED", "MISSING"})
    void aStartWithoutASegmentFailsAndKeepsTheOthers(Damage damage) throws IOException {
        start(false, false);
        damage.apply(replica, first);
        Set<Path> before = replica.allFiles();

        assertThatThrownBy(replica::restart).isInstanceOf(ChunkFailure.Corrupt.class);

        replica.drop(replica.newest);
        assertThat(replica.allFiles()).isEqualTo(before);
    }

    @Test
    void aDamagedCopyRepairsNothing() throws IOException {
        start(false, true);
        MemoryChunks.damage(replica.disk, SegmentCopies.nameOf(first));
        replica.damage(first);

        failARead();

        assertLost();
    }

    @Test
    void theVerificationAfterARestartRepairsACopy() throws Exception {
        start(false, true);
        ChunkedSnapshot copy = SegmentCopies.nameOf(first);
        Payload intact = SnapshotReader.await(replica.store.read(copy, 0));
        MemoryChunks.damage(replica.disk, copy);

        replica.workUntil(() -> SnapshotReader.await(replica.store.read(copy, 0)).equals(intact));

        assertIntact();
    }

    @Test
    void aCopyThatWasNotReadBackDoesNotCountForTheNextSnapshot() {
        start(true, false);
        List<ChunkedSnapshot> before = replica.copies();
        SnapshotWork garbling =
                new SnapshotWork() {
                    @Override
                    public void requireRoom(long chunkBytes, long fileBytes) {
                        if (chunkBytes > 0) MemoryChunks.corruptNextRead(replica.disk);
                    }
                };

        assertThatThrownBy(() -> replica.prepare(filled(state, 0, 1, 2), garbling))
                .isInstanceOf(ChunkFailure.Corrupt.class);

        assertThat(replica.copies()).hasSameElementsAs(before);
    }

    @Test
    void copiesFollowTheSegmentsUntilThereAreThreeVoters() {
        start(false, true);
        replica.snapshot(filled(state, 0, 400, 2));
        assertThat(replica.copies())
                .hasSameElementsAs(replica.segments().stream().map(SegmentCopies::nameOf).toList());

        replica.configure(false, false);
        replica.snapshot(replica.restore());

        assertThat(replica.copies()).isEmpty();
        assertThat(replica.allFiles()).isEqualTo(replica.filesOf(replica.newest));
    }

    @Test
    void aDamagedHeadIsRepairedFromItsFile() throws IOException {
        start(false, true);
        MemoryChunks.damage(replica.disk, replica.newest);

        state = replica.restart();

        assertThat(MemoryChunks.isIntact(replica.disk, replica.newest)).isTrue();
        assertIntact();
    }

    @Test
    void aDamagedHeadWithoutAFileFailsTheStartAndRemovesNoSegment() {
        start(false, false);
        Set<Path> before = replica.allFiles();
        MemoryChunks.damage(replica.disk, replica.newest);

        assertThatThrownBy(replica::restart).isInstanceOf(ChunkFailure.Corrupt.class);

        replica.settle();
        assertThat(replica.allFiles()).isEqualTo(before);
    }

    @Test
    void anExternalDatabaseFillsAnEmptyDirectory() throws IOException {
        start(true, false);
        replica.directory.delete();

        state = replica.restart();

        assertIntact();
    }

    @Test
    void inFormat4ASegmentIsRebuiltFromTheSnapshot() throws IOException {
        replica = new StoredReplica(data);
        replica.snapshotInPages(filled(EntityMap.empty(), 0, 400, 1));
        state = replica.restart();
        replica.damage(replica.segments().get(0));

        failARead();

        assertThat(state.get(id(0))).containsOnly(1);
        assertThat(replica.toRules).isEmpty();
        MemoryChunks.damage(replica.disk, replica.newest);
        assertThatThrownBy(replica::restart).isInstanceOf(ChunkFailure.Corrupt.class);
    }
}
