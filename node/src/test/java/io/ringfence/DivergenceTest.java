package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.protocol.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Three nodes in this JVM that take a snapshot every ten entries. One miscounts, so that its state
 * diverges although its log is the same.
 */
class DivergenceTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** After entry 10 and before entry 20, where states are compared next. */
    private static final long WRONG = 14;

    private static final int COMMANDS = 24;

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<Queue<Object>> written = new ArrayList<>();
    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private void start(int miscounting) {
        for (int i = 0; i < 3; i++) {
            Queue<Object> events = new ConcurrentLinkedQueue<>();
            written.add(events);
            disks.get(i).watch(events::add);
            nodes.add(start(i, i == miscounting));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.get(0).lead();
    }

    private TestNode start(int i, boolean miscounts) {
        Counter machine = miscounts ? Counter.wrongAt(WRONG) : new Counter();
        return TestNode.start(VOTERS[i], disks.get(i), machine, VOTERS);
    }

    private <T extends Event> Stream<T> written(int replica, Class<T> kind) {
        return written.get(replica).stream().filter(kind::isInstance).map(kind::cast);
    }

    private void assertFoundByItsState(int replica) {
        assertThat(written(replica, Event.Quarantined.class))
                .extracting(Event.Quarantined::reason)
                .containsExactly(VOTERS[replica] + " differs at 20 from what a quorum applied");
    }

    private void assertUntouched(int replica) {
        assertThat(written.get(replica))
                .noneMatch(Event.Quarantined.class::isInstance)
                .noneMatch(Event.RebuildStarted.class::isInstance)
                .noneMatch(Event.SnapshotInstalled.class::isInstance);
    }

    @Test
    @DisplayName("N11 a follower's state differs: it is found, quarantined, reported and rebuilt")
    void aDivergentFollowerIsRebuilt() {
        MemoryChunks.Reception pieces = MemoryChunks.receive(disks.get(2).name(), 0);
        start(2);
        long sum = 1;
        while (sum < COMMANDS) {
            // On a slow machine the outcome may be unknown.
            boolean done = nodes.get(2).submit("1") instanceof Outcome.Done;
            // The leader's local replica answers, whichever node receives the query.
            long read = nodes.get(2).get();
            assertThat(read).isBetween(done ? sum + 1 : sum, sum + 1);
            sum = read;
        }
        nodes.get(0).await(() -> assertThat(pieces.isFull()).isTrue());
        assertFoundByItsState(2);
        ReplicaStatus reported = nodes.get(0).cluster().get(2);
        assertThat(reported.role()).isEqualTo("quarantined");
        assertThat(reported.quarantine()).hasValueSatisfying(r -> assertThat(r).contains("at 20"));

        pieces.resume();
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes).extracting(TestNode::local).containsOnly((long) COMMANDS);
        assertThat(written(2, Event.Rebuilt.class)).hasSize(1);
        assertFoundByItsState(2);
        assertUntouched(0);
        assertUntouched(1);
    }

    @Test
    @DisplayName("N11 the leader's local replica diverges: it steps down, the others stay")
    void aDivergentLeaderStepsDown() {
        start(0);
        int done = 1;
        for (int i = 2; i <= COMMANDS; i++) {
            if (nodes.get(1).submit("1") instanceof Outcome.Done) done++;
        }
        assertHomeIsRebuilt(done);
    }

    @Test
    @DisplayName("N11 a divergent leader answers until a majority has reported its state: ADR 10")
    void aDivergentLeaderAnswersUntilItIsDetected() {
        CompletableFuture<Void> late = new CompletableFuture<>();
        MemoryChunks.delaySnapshots(disks.get(1).name(), late);
        start(0);
        for (int i = 2; i <= COMMANDS; i++) nodes.get(1).done("1");
        assertThat(nodes.get(1).get()).isEqualTo(COMMANDS + Counter.ERROR);

        late.complete(null);
        assertHomeIsRebuilt(COMMANDS);
    }

    private void assertHomeIsRebuilt(long done) {
        nodes.get(1).await(() -> assertFoundByItsState(0));
        long sum = nodes.get(1).get();
        assertThat(sum).isBetween(done, (long) COMMANDS);

        nodes.get(1).awaitCaughtUp();
        assertThat(nodes.get(0).status().role()).isEqualTo("follower");
        assertThat(CoordinatedShutdown.get(nodes.get(0).system()).getShutdownReason()).isEmpty();
        assertThat(nodes).extracting(TestNode::local).containsOnly(sum);
        assertFoundByItsState(0);
        assertThat(written(0, Event.Rebuilt.class)).hasSize(1);
        assertUntouched(1);
        assertUntouched(2);
    }
}
