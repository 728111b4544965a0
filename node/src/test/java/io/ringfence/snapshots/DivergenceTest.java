package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Readiness;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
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

    @Test
    @Tag("ci")
    @DisplayName("N11 another apply: the replica gets the majority's state, and later stays out")
    void aReplicaWithAnotherApplyIsRebuiltOnce() {
        for (int i = 0; i < 3; i++) {
            written.add(new ConcurrentLinkedQueue<>());
            disks.get(i).watch(written.get(i)::add);
            nodes.add(startWithLongLog(i, new Counter()));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        TestNode r1 = nodes.get(0);
        r1.awaitMembersUp(3);
        r1.lead().done("1290");
        r1.awaitCaughtUp();

        TestNode r3 = restartThird(new Counter(false, sum -> sum, sum -> sum + 10));
        r3.await(() -> assertThat(r3.local()).isEqualTo(1300));
        snapshot();
        r3.await(() -> assertThat(written(2, Event.Rebuilt.class)).hasSize(1));
        r3.await(() -> assertThat(readiness(r3).ready()).isTrue());
        assertThat(r3.local()).isEqualTo(1290);

        r1.done("10");
        snapshot();
        r3.await(() -> assertThat(readiness(r3).reason()).contains("differs at", "It stays out"));
        assertThat(r1.done("10")).isEqualTo(1310);
        snapshot();
        assertThat(readiness(r3).ready()).isFalse();
        assertThat(r3.group().query("get", Consistency.LOCAL, TestNode.TIMEOUT))
                .succeedsWithin(TestNode.TIMEOUT)
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(written(2, Event.RebuildStarted.class)).hasSize(1);

        TestNode corrected = restartThird(new Counter());
        corrected.await(() -> assertThat(readiness(corrected).ready()).isTrue());
        assertThat(corrected.local()).isEqualTo(1310);
        assertUntouched(0);
        assertUntouched(1);
    }

    /** The log reaches back to its first entry, so a rebuild could replay all of it. */
    private TestNode startWithLongLog(int i, Counter machine) {
        Config longLog =
                ConfigFactory.parseString(
                        "ringfence.snapshots { every-entries = 1000, tail-entries = 1000 }");
        return TestNode.start(VOTERS[i], disks.get(i), machine, longLog, VOTERS);
    }

    private TestNode restartThird(Counter machine) {
        nodes.get(2).leave();
        nodes.get(2).close();
        nodes.set(2, startWithLongLog(2, machine).join(nodes.get(0)));
        return nodes.get(2);
    }

    private void snapshot() {
        assertThat(nodes.get(0).group().snapshot(TestNode.TIMEOUT))
                .succeedsWithin(TestNode.TIMEOUT)
                .isInstanceOf(Outcome.Done.class);
    }

    private static Readiness readiness(TestNode node) {
        return Readiness.of(node.group().serving(), node.status());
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
