package io.ringfence.entity.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkNames;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.protocol.effects.StateUnavailable;
import io.ringfence.protocol.message.Local;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntityFilesTest {
    private static final String FIRST = "e/1000";
    private static final String LAST = "e/1399";

    @TempDir Path data;
    private StoredReplica replica;
    private EntityMap expected = EntityMap.empty();
    private EntityMap state;
    private byte[] intact;

    /** As if the replica had received the snapshot. */
    @BeforeEach
    void install() throws IOException {
        for (int n = 1_000; n < 1_400; n++) expected = expected.with("e/" + n, new byte[100]);
        replica = new StoredReplica(data);
        replica.record(replica.write(expected));
        state = replica.restore();
        intact = Files.readAllBytes(replica.file());
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void damage(int offset) throws IOException {
        byte[] bytes = intact.clone();
        bytes[offset] ^= 1;
        Files.write(replica.file(), bytes);
    }

    private void damageFirstPage() throws IOException {
        damage(100);
    }

    private void awaitRebuild() throws InterruptedException {
        EntityTable damaged = replica.files.current();
        replica.workUntil(() -> !damaged.equals(replica.files.current()));
    }

    private void assertIntact() throws IOException {
        assertThat(replica.file()).hasBinaryContent(intact);
        assertThat(replica.allFiles()).containsExactly(replica.file());
        assertThat(state).isEqualTo(expected);
        assertThat(replica.toRules).isEmpty();
    }

    private void awaitLoss() throws InterruptedException {
        replica.workUntil(() -> !replica.toRules.isEmpty());
        assertThat(((Local.SnapshotLost) replica.toRules.get(0)).snapshot())
                .isEqualTo(ChunkNames.id(replica.newest));
    }

    @Test
    void aRestartReadsTheEntitiesOfNeitherCopyAndFindsTheirLossLater() throws Exception {
        damageFirstPage();
        replica.loseChunk(1);

        assertThat(replica.restart().get(LAST)).hasSize(100);

        awaitLoss();
    }

    @Test
    void aFailedReadRebuildsTheFileWhileOtherPagesServe() throws Exception {
        damageFirstPage();

        assertThatThrownBy(() -> replica.files.load(FIRST)).isInstanceOf(StateUnavailable.class);
        assertThatThrownBy(() -> state.get(FIRST)).isInstanceOf(StateUnavailable.class);
        assertThat(state.get(LAST)).hasSize(100);

        awaitRebuild();
        assertIntact();
    }

    @Test
    void aSnapshotRebuildsTheFileAndContinues() throws IOException {
        damage(intact.length / 2);

        assertThat(replica.write(state).digest()).isEqualTo(replica.newest.digest());
        assertIntact();
    }

    @Test
    void theVerificationAfterARestartRebuildsTheFile() throws Exception {
        damageFirstPage();
        state = replica.restart();

        awaitRebuild();
        assertIntact();
    }

    @Test
    void aStartRebuildsAFileThatIsIncompleteOrMissingOrHasADamagedIndex() throws IOException {
        int whole = intact.length;
        for (int length : List.of(0, whole / 2, whole - 30, whole - 1, whole + 1)) {
            Files.write(replica.file(), Arrays.copyOf(intact, length));
            state = replica.restart();
            assertIntact();
        }
        damage(whole - 30);
        state = replica.restart();
        assertIntact();
        replica.directory.delete();
        state = replica.restart();
        assertIntact();
    }

    @Test
    void theFileOfAnotherSnapshotOfTheSameSizeIsNotUsed() throws IOException {
        byte[] changed = new byte[100];
        changed[0] = 1;
        replica.snapshot(state.with(FIRST, changed));
        Files.write(replica.file(), intact);

        assertThat(replica.restart().get(FIRST)).isEqualTo(changed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterACrashOnlyTheFileThatTheJournalNamesStays(boolean recorded) throws IOException {
        ChunkedSnapshot next = replica.prepare(state.with(FIRST, null), () -> false);
        assertThat(replica.allFiles()).hasSize(2);
        if (recorded) replica.newest = next;

        assertThat(replica.restart().get(FIRST)).isEqualTo(recorded ? null : new byte[100]);
        assertThat(replica.allFiles()).containsExactly(replica.file());
    }

    @Test
    void aSnapshotMayEndBeforeThePreviousOneIsRecorded() throws IOException {
        EntityMap one = state.with(FIRST, null);
        EntityMap two = one.with(LAST, null);
        ChunkedSnapshot first = replica.prepare(one, () -> false);
        ChunkedSnapshot second = replica.prepare(two, () -> false);

        replica.record(first);
        replica.record(second);

        assertThat(two).isEqualTo(expected.with(FIRST, null).with(LAST, null));
        assertThat(replica.allFiles()).containsExactly(replica.file());
    }

    @Test
    void aFileThatFailsMidwayIsRemovedAndTheOldOneServes() throws IOException {
        BooleanSupplier full =
                () -> {
                    throw new UncheckedIOException(new IOException("No space left on device"));
                };

        assertThatThrownBy(() -> replica.prepare(state, full))
                .isInstanceOf(StateUnavailable.class)
                .hasMessageContainingAll("cannot be written", "No space");
        assertIntact();
        assertThatThrownBy(() -> replica.prepare(state, () -> true))
                .isInstanceOf(CancellationException.class);
        assertIntact();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aLostChunkIsRepairedFromTheFile(int chunk) throws Exception {
        replica.loseChunk(chunk);
        state = replica.restart();

        replica.workUntil(() -> MemoryChunks.isIntact(replica.disk, replica.newest));
        assertIntact();
    }

    @Test
    void aDamagedSnapshotLeavesNoFile() throws IOException {
        Files.delete(replica.file());
        MemoryChunks.damage(replica.disk, replica.newest);

        assertThatThrownBy(replica::restart).isInstanceOf(ChunkFailure.Corrupt.class);
        assertThat(replica.allFiles()).isEmpty();
    }

    @Test
    void aReplicaThatIsRebuiltDropsItsFile() throws InterruptedException {
        replica.files.follow(Optional.empty());

        replica.workUntil(() -> !Files.exists(replica.file()));
        assertThat(replica.empty().get(FIRST)).isNull();
        assertThat(state.isReadable()).isFalse();
    }

    @Test
    void anInterruptedReaderDoesNotCloseTheFile() {
        Thread.currentThread().interrupt();
        try {
            assertThat(state.get(FIRST)).hasSize(100);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(state.get("e/1001")).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, "e/absent"})
    void aLoadedEntityNeedsNoReadUntilTheNextFile(String id) {
        EntityFiles.Loaded loaded = replica.files.load(id);
        assertThat(state.isInMemory(id)).isTrue();
        for (int n = 1_100; n < 1_200; n++) replica.files.load("e/" + n);
        assertThat(state.isInMemory(id)).as("the cache is bounded").isFalse();
        AtomicInteger reads = new AtomicInteger();
        replica.files.beforeRead(reads::incrementAndGet);

        assertThat(loaded.offer()).isTrue();
        assertThat(state.get(id)).isEqualTo(expected.get(id));
        assertThat(reads).hasValue(0);

        replica.snapshot(state);
        assertThat(loaded.offer()).isFalse();
    }

    @Test
    void aSmallFileIsCachedUntilTheLimitFalls() throws IOException {
        cachePages();
        assertThat(state.isInMemory(LAST)).isFalse();
        replica.files.load(FIRST);
        Files.write(replica.file(), new byte[0]);

        assertThat(state.isInMemory(LAST)).isTrue();
        assertThat(state.get(LAST)).hasSize(100);
        assertThat(state.get("e/absent")).isNull();

        replica.files.limitHeap(intact.length / 3);
        assertThat(state.isInMemory(LAST)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cachedPagesAreIndexedOnlyIfTheIndexFitsToo(boolean fits) throws IOException {
        long pagesBytes = replica.newest.bytes();
        long allBytes = pagesBytes + HashedPages.heapBytes(400);
        EntityFile file = replica.files.file().orElseThrow();
        PageCache cache =
                new PageCache(file, () -> {}, fits ? allBytes : allBytes - 1, Runnable::run);

        assertThat(cache.get(FIRST, Assertions::fail)).hasSize(100);

        assertThat(cache.sizeBytes()).isEqualTo(fits ? allBytes : pagesBytes);
        assertThat(cache.get(LAST, Assertions::fail)).hasSize(100);
        assertThat(cache.get("e/absent", Assertions::fail)).isNull();
    }

    @Test
    void aDamagedNeighborIsRebuiltAndFailsNoRead() throws Exception {
        cachePages();
        damageFirstPage();

        assertThat(state.get(LAST)).hasSize(100);
        assertThat(state.isInMemory(LAST)).isTrue();
        assertThat(state.isInMemory(FIRST)).isFalse();

        awaitRebuild();
        assertIntact();
    }

    private void cachePages() throws IOException {
        replica.files.limitHeap(intact.length);
        replica.snapshot(state);
        intact = Files.readAllBytes(replica.file());
    }

    @Test
    void aReadThatASwitchOvertakesUsesTheNextFile() {
        replica.files.beforeRead(
                () -> {
                    replica.files.beforeRead(() -> {});
                    replica.snapshot(state);
                });

        assertThat(state.get(FIRST)).hasSize(100);
    }
}
