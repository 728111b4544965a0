package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes in this JVM that take a snapshot every ten entries, and restart with the newest snapshot
 * damaged, or both.
 */
@Tag("ci")
class DamagedSnapshotsTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final String[] ALONE = {"r1"};

    private final List<Disk> disks = new ArrayList<>();
    private final List<TestNode> nodes = new ArrayList<>();

    /** What the damaged replica wrote since it was started again. */
    private final Queue<Object> written = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private void start(String... voters) {
        for (String voter : voters) {
            disks.add(Disk.empty());
            nodes.add(start(voter, voters));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(voters.length));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
    }

    private TestNode start(String replica, String... voters) {
        int i = List.of(voters).indexOf(replica);
        return TestNode.start(replica, disks.get(i), new Counter(false), voters);
    }

    /** On a slow machine an outcome may be unknown; reading the counter then resolves it. */
    private void addUpTo(long sum) {
        long known = nodes.get(0).get();
        while (known < sum) {
            boolean done = nodes.get(0).submit("1") instanceof Outcome.Done<Long>;
            known = done ? known + 1 : nodes.get(0).get();
        }
    }

    /** The snapshots on a disk, the newest first. */
    private List<ChunkedSnapshot> snapshots(int disk) {
        return MemoryChunks.contents(disks.get(disk).name()).stream()
                .sorted(Comparator.comparing(ChunkedSnapshot::entryId).reversed())
                .toList();
    }

    private void await(Runnable assertion) {
        nodes.get(0).await(assertion);
    }

    /** A follower that learns of both positions at once takes only the later snapshot. */
    private void takeFirstSnapshot(int disk) {
        addUpTo(12);
        await(() -> assertThat(nodes.get(disk).status().snapshot().index().value()).isEqualTo(10));
    }

    private void awaitTwoSnapshots(int disk) {
        await(
                () ->
                        assertThat(snapshots(disk))
                                .extracting(s -> s.entryId().index().value())
                                .containsExactly(20L, 10L));
        // The chunks are stored before the journal names their snapshot.
        await(() -> assertThat(nodes.get(disk).status().snapshot().index().value()).isEqualTo(20));
    }

    /** Stops the replica's node, damages that many snapshots, and restarts it. */
    private void restartDamaged(
            int i, int count, BiConsumer<String, ChunkedSnapshot> damage, String... voters) {
        nodes.get(i).close();
        snapshots(i).subList(0, count).forEach(s -> damage.accept(disks.get(i).name(), s));
        disks.get(i).watch(written::add);
        nodes.set(i, start(voters[i], voters));
        nodes.get(i).join(nodes.get(0));
    }

    private <T extends Event> Stream<T> written(Class<T> kind) {
        return written.stream().filter(kind::isInstance).map(kind::cast);
    }

    private void assertWholeAgain(int disk) {
        await(
                () -> {
                    assertThat(written(Event.SnapshotTaken.class)).isNotEmpty();
                    assertThat(snapshots(disk)).hasSize(2);
                    for (ChunkedSnapshot each : snapshots(disk)) {
                        assertThat(MemoryChunks.isIntact(disks.get(disk).name(), each)).isTrue();
                    }
                });
    }

    @Test
    @DisplayName(
            "N9 the newest is damaged: the previous one gives the same state, with no recovering"
                    + " replica")
    void thePreviousSnapshotGivesTheSameState() {
        start(VOTERS);
        takeFirstSnapshot(2);
        addUpTo(24);
        awaitTwoSnapshots(2);
        restartDamaged(2, 1, MemoryChunks::damage, VOTERS);
        nodes.get(0).awaitCaughtUp();
        assertWholeAgain(2);
        assertThat(snapshots(2).get(0).entryId().index().value()).isEqualTo(20);
        assertThat(written(Event.SnapshotRefused.class)).hasSize(1);
        assertThat(written(Event.Quarantined.class)).isEmpty();
        assertThat(nodes.get(2).local()).isEqualTo(24);
    }

    @Test
    @DisplayName("N9 both are damaged: it is quarantined, and rebuilt by the others")
    void aReplicaWithoutAnIntactSnapshotIsRebuilt() {
        start(VOTERS);
        takeFirstSnapshot(2);
        addUpTo(24);
        awaitTwoSnapshots(2);
        restartDamaged(2, 2, MemoryChunks::lose, VOTERS);
        await(() -> assertThat(written(Event.Rebuilt.class)).hasSize(1));
        assertThat(written(Event.Quarantined.class)).hasSize(1);
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes.get(2).local()).isEqualTo(24);
    }

    @Test
    @DisplayName("N9 a group of one replica survives a damaged newest snapshot")
    void aSingleReplicaSurvivesADamagedNewestSnapshot() {
        start(ALONE);
        addUpTo(24);
        awaitTwoSnapshots(0);
        restartDamaged(0, 1, MemoryChunks::lose, ALONE);
        assertThat(nodes.get(0).get()).isEqualTo(24);
        assertThat(written(Event.SnapshotRefused.class)).hasSize(1);
        addUpTo(26);
        assertThat(written(Event.Quarantined.class)).isEmpty();
        assertWholeAgain(0);
    }

    @Test
    @DisplayName("N9 a single replica with both damaged does not serve, and names the remedy")
    void aSingleReplicaWithoutAnIntactSnapshotNamesTheRemedy() {
        start(ALONE);
        addUpTo(24);
        awaitTwoSnapshots(0);
        restartDamaged(0, 2, MemoryChunks::damage, ALONE);
        await(
                () ->
                        assertThat(written(Event.Quarantined.class))
                                .extracting(Event.Quarantined::reason)
                                .singleElement()
                                .asString()
                                .contains("backup with ringfence restore"));
        assertThat(nodes.get(0).status().role()).isEqualTo("quarantined");
        assertThat(nodes.get(0).status().quarantine()).isPresent();
    }
}
