package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The last of three nodes in this JVM lags behind the compacted log, and crashes while it receives
 * a snapshot of four chunks.
 */
@Tag("ci")
class TransferCrashTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final int PIECES = 4;
    private static final int PAST_THE_LOG = 30;

    /** Many digits, so that the snapshot has several chunks. */
    private static final String MUCH = "1000000000000000000";

    /** One chunk at a time. The leader keeps no entries in memory for a lagging replica. */
    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    "ringfence.snapshots { pieces-in-flight = 1, held-size = 0 }");

    private static final List<Disk> DISKS = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private static final List<TestNode> NODES = new ArrayList<>();
    private static final Disk DISK = DISKS.get(2);

    /** The counter of the last node after a restart in isolation. */
    private long old;

    /** The counter of the other nodes. */
    private long sum;

    @BeforeAll
    static void start() {
        for (int i = 0; i < 3; i++) NODES.add(startNode(i));
        NODES.forEach(node -> node.join(NODES.get(0)));
        assertThat(NODES.get(0).done(MUCH)).isEqualTo(Long.parseLong(MUCH));
        NODES.forEach(node -> node.awaitMembersUp(3));
        // The next entry shows each replica that the previous one is committed.
        NODES.get(0).done("1");
        NODES.get(0).done("1");
    }

    @AfterAll
    static void stop() {
        TestNode.closeAll(NODES);
    }

    private static TestNode startNode(int i) {
        return TestNode.start(VOTERS[i], DISKS.get(i), new Counter(), SETTINGS, VOTERS);
    }

    /** Crashes the last node, and restarts it without joining a cluster. */
    private static void crash() {
        NODES.get(2).close();
        DISK.dropBlockedWrites();
        NODES.set(2, startNode(2));
        await(
                () -> {
                    ReplicaStatus alone = NODES.get(2).status();
                    assertThat(alone.appliedIndex()).isPositive().isEqualTo(alone.commitIndex());
                });
    }

    @BeforeEach
    void fallBehind() {
        crash();
        old = NODES.get(2).local();
        sum = NODES.get(0).get();
        long wanted = sum + PAST_THE_LOG;
        while (sum < wanted) {
            boolean done = NODES.get(0).submit("1") instanceof Outcome.Done;
            sum = done ? sum + 1 : NODES.get(0).get();
        }
        assertThat(old).isLessThan(sum);
        await(() -> assertThat(entriesAfterSnapshot()).isLessThan(10));
        // The leader offers the newest snapshot that it has heard of, and a read collects reports.
        assertThat(NODES.get(0).get()).isEqualTo(sum);
    }

    private static long entriesAfterSnapshot() {
        ReplicaStatus leader = NODES.get(0).status();
        return leader.last().index().value() - leader.snapshot().index().value();
    }

    /** Joins the others, and waits until the last node has caught up. */
    private void assertItGoesOn() {
        NODES.get(2).join(NODES.get(0));
        NODES.get(0).awaitCaughtUp();
        assertThat(NODES.get(2).local()).isEqualTo(sum);
    }

    private static MemoryChunks.Reception receive(int pieces) {
        return MemoryChunks.receive(DISK.name(), pieces);
    }

    private static void await(Runnable assertion) {
        NODES.get(0).await(assertion);
    }

    private static List<Integer> pieces(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    @DisplayName("N6 killed after some chunks, it has its old state, and resumes with the rest")
    void aCrashAfterSomeChunksResumesTheTransfer(int stored) {
        MemoryChunks.Reception first = receive(stored);
        NODES.get(2).join(NODES.get(0));
        await(() -> assertThat(first.isFull()).isTrue());
        assertThat(first.written()).isEqualTo(pieces(0, stored));
        assertThat(NODES.get(2).local()).isEqualTo(old);

        crash();
        assertThat(NODES.get(2).local()).isEqualTo(old);
        MemoryChunks.Reception rest = receive(PIECES);
        assertItGoesOn();
        assertThat(rest.written()).isEqualTo(pieces(stored, PIECES));
    }

    @Test
    @DisplayName("N6 killed with all chunks before the event is written, it has its old state")
    void aCrashBeforeTheEventKeepsTheOldState() {
        MemoryChunks.Reception all = receive(PIECES);
        DISK.hold(Event.SnapshotInstalled.class);
        NODES.get(2).join(NODES.get(0));
        await(() -> assertThat(DISK.isWriting()).isTrue());
        assertThat(all.written()).isEqualTo(pieces(0, PIECES));

        crash();
        assertThat(NODES.get(2).local()).isEqualTo(old);
        MemoryChunks.Reception more = receive(0);
        assertItGoesOn();
        assertThat(more.written()).isEmpty();
        assertThat(more.isFull()).isFalse();
    }

    @Test
    @DisplayName("N6 killed after the event was written, it has the state of the snapshot")
    void aCrashAfterTheEventKeepsTheSnapshotsState() {
        List<Object> written = new CopyOnWriteArrayList<>();
        DISK.watch(written::add);
        DISK.mute(Event.SnapshotInstalled.class);
        receive(PIECES);
        NODES.get(2).join(NODES.get(0));
        await(() -> assertThat(written).anyMatch(Event.SnapshotInstalled.class::isInstance));

        crash();
        long since = entriesAfterSnapshot();
        assertThat(NODES.get(2).local()).isEqualTo(sum - since);
        assertItGoesOn();
    }
}
