package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Nodes that cannot decode their snapshots although their disks are intact. They shut down, and
 * keep their data.
 */
class UnreadableStateTest {
    private final List<Disk> disks = new ArrayList<>();
    private final List<TestNode> nodes = new ArrayList<>();
    private final Queue<Object> written = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private void start(Counter machine, String... voters) {
        nodes.clear();
        for (int i = 0; i < voters.length; i++) {
            if (disks.size() == i) disks.add(Disk.empty());
            nodes.add(TestNode.start(voters[i], disks.get(i), machine, voters));
        }
    }

    private void join() {
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(nodes.size()));
    }

    private List<Set<ChunkedSnapshot>> snapshots() {
        return disks.stream().map(disk -> MemoryChunks.contents(disk.name())).toList();
    }

    /** All nodes count to 24, take two snapshots, and stop. */
    private void groupThatEnded(String... voters) {
        start(new Counter(), voters);
        join();
        nodes.get(0).done("1");
        countTo(14, 10);
        countTo(24, 20);
        nodes.get(0)
                .await(
                        () -> {
                            assertThat(snapshots()).allSatisfy(s -> assertThat(s).hasSize(2));
                        });
        TestNode.closeAll(nodes);
    }

    /** Awaits the snapshot, because a replica that lags past two takes only the later one. */
    private void countTo(long sum, long snapshot) {
        while (nodes.get(0).get() < sum) {
            nodes.get(0).submit("1");
        }
        nodes.get(0)
                .await(
                        () ->
                                assertThat(nodes)
                                        .extracting(
                                                node -> node.status().snapshot().index().value())
                                        .containsOnly(snapshot));
    }

    private void assertEndsAndChangesNothing(UnaryOperator<Long> reading, String... voters)
            throws Exception {
        groupThatEnded(voters);
        List<Set<ChunkedSnapshot>> before = snapshots();
        disks.forEach(disk -> disk.watch(written::add));
        start(new Counter(false, reading), voters);
        for (TestNode node : nodes) {
            node.awaitEnd();
            assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.FAIL);
            String why = CoordinatedShutdown.get(node.system()).getShutdownReason().toString();
            assertThat(ExceptionText.withoutMessages(why))
                    .as("for a client without a token")
                    .containsPattern("cannot be decoded: [\\w.]+; nothing was changed");
        }
        assertThat(written).isEmpty();
        assertThat(snapshots()).isEqualTo(before);

        start(new Counter(), voters);
        join();
        assertThat(nodes.get(0).get()).isEqualTo(24);
        assertThat(nodes.get(0).done("1")).isEqualTo(25);
        assertThat(written)
                .noneMatch(Event.SnapshotRefused.class::isInstance)
                .noneMatch(Event.Quarantined.class::isInstance);
    }

    @Test
    @DisplayName("L6 too little memory for the state: all nodes stop, and lose nothing")
    void tooLittleMemoryIsNotTreatedAsDamage() throws Exception {
        assertEndsAndChangesNothing(
                state -> {
                    throw new OutOfMemoryError("Java heap space");
                },
                "r1",
                "r2",
                "r3");
    }

    @Test
    @DisplayName("L6 a state machine that cannot read its snapshot is not taken for disk damage")
    void anIncompatibleStateMachineIsNotTreatedAsDamage() throws Exception {
        assertEndsAndChangesNothing(
                state -> {
                    throw new IllegalArgumentException("no state of version 1: " + state);
                },
                "r1");
    }
}
