package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.replica.Event;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A single replica that crashes while it takes its snapshot at entry 30. */
class SnapshotCrashTest {
    private static final int SUM = 32;

    private final Disk disk = Disk.empty();
    private final Queue<Object> written = new ConcurrentLinkedQueue<>();
    private TestNode node;

    @BeforeEach
    void takeTwoSnapshots() {
        start();
        node.done("1");
        while (node.status().last().index().value() < 25) node.done("1");
        awaitSnapshots(20L, 10L);
        awaitNamed(20);
        disk.watch(written::add);
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private void start() {
        node = TestNode.start("r1", disk, new Counter(), "r1");
        node.join(node);
    }

    private Stream<ChunkedSnapshot> snapshots() {
        return MemoryChunks.contents(disk.name()).stream();
    }

    private void awaitSnapshots(Long... indexes) {
        await(
                () ->
                        assertThat(snapshots().map(s -> s.entryId().index().value()))
                                .containsExactlyInAnyOrder(indexes));
    }

    private void awaitNamed(long index) {
        await(() -> assertThat(node.status().snapshot().index().value()).isEqualTo(index));
    }

    private void await(Runnable assertion) {
        node.await(assertion);
    }

    /** Adds up to the sum, past entry 30, without waiting for the outcomes. */
    private void addTheRest() {
        long known = node.get();
        List<CompletableFuture<?>> asked =
                IntStream.range(0, (int) (SUM - known))
                        .<CompletableFuture<?>>mapToObj(
                                i ->
                                        node.group()
                                                .submit("1", TestNode.TIMEOUT)
                                                .toCompletableFuture())
                        .toList();
        assertThat(asked).isNotEmpty();
    }

    private void crashAndStart() {
        node.close();
        disk.dropBlockedWrites();
        start();
    }

    /** No commit is lost, and the store has only complete snapshots that the journal names. */
    private void assertGoesOn() {
        assertThat(node.get()).isBetween(20L, (long) SUM);
        while (node.status().last().index().value() < SUM) node.done("1");
        awaitNamed(30);
        awaitSnapshots(30L, 20L);
        assertThat(snapshots()).allMatch(s -> MemoryChunks.isIntact(disk.name(), s));
    }

    @Test
    @DisplayName("N14 killed between the last chunk and the event: the previous one is intact")
    void aCrashBeforeTheEventKeepsThePreviousSnapshot() {
        disk.hold(Event.SnapshotTaken.class);
        addTheRest();
        awaitSnapshots(30L, 20L, 10L);
        await(() -> assertThat(disk.isWriting()).isTrue());
        assertThat(written).noneMatch(Event.SnapshotTaken.class::isInstance);
        crashAndStart();
        assertGoesOn();
    }

    @Test
    @DisplayName("N14 killed between the event and the removal of the oldest: it is removed later")
    void aCrashBeforeTheRemovalStillRemovesTheOldestSnapshot() {
        disk.mute(Event.SnapshotTaken.class);
        addTheRest();
        await(() -> assertThat(written).anyMatch(Event.SnapshotTaken.class::isInstance));
        awaitSnapshots(30L, 20L, 10L);
        crashAndStart();
        awaitNamed(30);
        awaitSnapshots(30L, 20L);
        assertGoesOn();
    }
}
