package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.VersionStatus;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose logs have the least limit, 1 MiB. */
@Tag("ci")
class FullLogTest {
    /** Ten of these commands fill a log. Each adds one. */
    private static final String LARGE = "0".repeat(100_000) + "1";

    private static final int MANY = 40;
    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    ringfence.heap.budget = 1 MiB
                    ringfence.replica-restart { min-backoff = 20 ms, max-backoff = 20 ms }
                    """);

    private final List<TestNode> nodes = new ArrayList<>();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();
    private CompletableFuture<Void> snapshotsMayEnd = CompletableFuture.completedFuture(null);

    @AfterEach
    void stopAll() {
        snapshotsMayEnd.complete(null);
        TestNode.closeAll(nodes);
    }

    private TestNode start(String... voters) {
        for (String replica : voters) {
            Counter counter = new Counter(replica.equals("r3"), state -> read(replica, state));
            TestNode node = TestNode.start(replica, Disk.empty(), counter, SETTINGS, voters);
            // Above the warning mark a log has only its share.
            NodeHeap.of(node.system()).assumePercent(55);
            nodes.add(node);
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(voters.length));
        return nodes.get(0).lead();
    }

    private Long read(String replica, Long state) {
        if (state > 0) snapshotsMayEnd.join();
        if (state > 0 && failing.contains(replica)) {
            throw new IllegalArgumentException("unreadable");
        }
        return state;
    }

    private static void write(TestNode node, int count) {
        for (int i = 0; i < count; i++) {
            node.await(() -> assertThat(node.submit(LARGE)).isInstanceOf(Outcome.Done.class));
        }
    }

    private static long entries(ReplicaStatus status) {
        return status.last().index().value() - status.retainedFrom() + 1;
    }

    @Test
    void failingSnapshotsEndInARejectionAndWritesResumeByThemselvesOnceTheyWork() {
        failing.add("r1");
        TestNode node = start("r1");
        write(node, 10);
        node.await(
                () -> {
                    Outcome<Long> outcome = node.submit(LARGE);
                    assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
                    Rejection why = ((Outcome.Rejected<Long>) outcome).rejection();
                    assertThat(why).isInstanceOf(Rejection.Overloaded.class);
                    assertThat(why.reason()).contains("r1", "1024 KiB", "its snapshots fail");
                });
        assertThat(node.get()).isEqualTo(10);
        assertThat(node.done("1")).isEqualTo(11);

        failing.clear();
        write(node, MANY);
        assertThat(node.get()).isEqualTo(11 + MANY);
    }

    @Test
    void writesThatOutrunTheSnapshotsWaitAndAreNotRejected() {
        snapshotsMayEnd = new CompletableFuture<>();
        TestNode node = start("r1");
        write(node, 10);
        var waiting = node.group().submit(LARGE, TestNode.TIMEOUT).toCompletableFuture();
        assertThat(node.done("1")).as("a later small command overtakes it").isEqualTo(11);
        assertThat(waiting).isNotDone();
        snapshotsMayEnd.complete(null);
        assertThat(waiting.join()).isInstanceOf(Outcome.Done.class);
        assertThat(node.get()).isEqualTo(12);
    }

    @Test
    void aSlowSnapshotPacesWritesBeforeTheLogIsFull() {
        snapshotsMayEnd = new CompletableFuture<>();
        TestNode node = start("r1");
        write(node, 6);
        // So close to its deadline, a write is rejected instead of waiting.
        Duration impatient = Duration.ofMillis(400);
        node.await(
                () ->
                        assertThat(
                                        node.group()
                                                .submit(LARGE, impatient)
                                                .toCompletableFuture()
                                                .join())
                                .asString()
                                .contains("writes are slowed"));
        long before = node.get();

        assertThat(node.done(LARGE)).isEqualTo(before + 1);
        assertThat(node.status().snapshot()).isEqualTo(EntryId.ZERO);
    }

    @Test
    void aNodeThatGivesMemoryBackTakesASnapshot() {
        TestNode node = start("r1");
        write(node, 3);
        assertThat(node.status().snapshot()).isEqualTo(EntryId.ZERO);
        NodeHeap.of(node.system()).assumePercent(65);
        node.await(() -> assertThat(node.status().snapshot()).isEqualTo(node.status().last()));
    }

    @Test
    void aFollowerWhoseSnapshotsFailOrThatHasHaltedStopsNoWritesAndStaysUp() {
        failing.add("r3");
        TestNode leader = start("r1", "r2", "r3");
        TestNode follower = nodes.get(2);
        write(leader, 6);
        follower.await(() -> assertThat(follower.status().snapshotFailure()).isPresent());
        write(leader, MANY);
        assertThat(entries(follower.status())).isLessThan(MANY / 2);

        failing.clear();
        follower.await(() -> assertThat(follower.local()).isEqualTo(6 + MANY));
        leader.done("error");
        follower.await(
                () ->
                        assertThat(follower.status().versions().flatMap(VersionStatus::halted))
                                .isPresent());
        write(leader, MANY);
        assertThat(entries(follower.status())).isLessThan(MANY / 2);
    }
}
