package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes in this JVM that take a snapshot every ten entries and keep five behind it. */
class SnapshotsTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final int PAST_THE_LOG = 40;

    /** The leader keeps no entries in memory for a lagging replica, which needs a snapshot. */
    private static final Config NOTHING_HELD =
            ConfigFactory.parseString("ringfence.snapshots.held-size = 0");

    private final List<Disk> disks =
            new ArrayList<>(List.of(Disk.empty(), Disk.empty(), Disk.empty()));
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) nodes.add(startNode(i));
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.get(0).awaitMembersUp(3);
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private TestNode startNode(int i) {
        return TestNode.start(VOTERS[i], disks.get(i), new Counter(false), NOTHING_HELD, VOTERS);
    }

    /**
     * Adds that much, one by one. On a slow machine the leader may briefly lose its quorum; reading
     * the counter then resolves an unknown outcome.
     */
    private void add(int times) {
        long known = nodes.get(0).get();
        long sum = known + times;
        while (known < sum) {
            boolean done = nodes.get(0).submit("1") instanceof Outcome.Done<Long>;
            known = done ? known + 1 : nodes.get(0).get();
        }
        assertThat(nodes.get(0).get()).isEqualTo(sum);
    }

    @Test
    @DisplayName("N1 N14 every replica has its snapshots at the same entries, the newest two")
    void everyReplicaTakesSnapshotsAtTheSameEntries() {
        add(20);
        // A replica that lags past two positions takes only the later snapshot.
        nodes.get(0)
                .await(
                        () ->
                                assertThat(nodes.get(0).cluster())
                                        .extracting(s -> s.snapshot().index().value())
                                        .containsExactly(20L, 20L, 20L));
        add(15);
        nodes.get(0).awaitCaughtUp();
        nodes.get(0)
                .await(
                        () -> {
                            assertThat(nodes.get(0).cluster())
                                    .extracting(s -> s.snapshot().index().value())
                                    .containsExactly(30L, 30L, 30L);
                            for (Disk disk : disks) {
                                assertThat(MemoryChunks.contents(disk.name()))
                                        .extracting(s -> s.entryId().index().value())
                                        .containsExactlyInAnyOrder(20L, 30L);
                            }
                        });
    }

    @Test
    @DisplayName("N1 N11 a snapshot on demand is at one entry, with one digest, on all replicas")
    void aSnapshotOnDemandIsTheSameOnAll() {
        add(3);
        EntryId at = marked();
        add(1);
        nodes.get(0).awaitCaughtUp();
        nodes.get(0)
                .await(
                        () -> {
                            assertThat(nodes.get(0).cluster())
                                    .extracting(ReplicaStatus::snapshot)
                                    .containsExactly(at, at, at);
                            for (Disk disk : disks) {
                                assertThat(MemoryChunks.contents(disk.name()))
                                        .hasSize(1)
                                        .isEqualTo(MemoryChunks.contents(disks.get(0).name()));
                            }
                        });
    }

    /** Requests the snapshot at a node that need not be the leader's. */
    private EntryId marked() {
        return TestMember.done(nodes.get(2).group().snapshot(TestNode.TIMEOUT));
    }

    @Test
    @DisplayName(
            "N3 N5 N9 a replica that fell behind the log gets a snapshot, again if a byte flips in"
                    + " transit, and then the entries after it")
    void aReplicaThatFellBehindGetsAnIntactSnapshot() {
        nodes.get(2).close();
        add(PAST_THE_LOG);
        List<String> sources = List.of(disks.get(0).name(), disks.get(1).name());
        sources.forEach(MemoryChunks::corruptNextRead);
        nodes.set(2, startNode(2).join(nodes.get(0)));
        nodes.get(0).awaitCaughtUp();
        assertThat(sources).anyMatch(MemoryChunks::hasGarbled);
        String disk = disks.get(2).name();
        assertThat(MemoryChunks.contents(disk))
                .isNotEmpty()
                .allMatch(snapshot -> MemoryChunks.isIntact(disk, snapshot));
        assertThat(nodes.get(2).local()).isEqualTo(1 + PAST_THE_LOG);

        add(5);
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes.get(2).local()).isEqualTo(1 + PAST_THE_LOG + 5);
    }

    @Test
    @DisplayName("V13 a wiped replica is rebuilt by a snapshot, and then votes")
    void aWipedReplicaIsRebuilt() {
        add(PAST_THE_LOG);
        nodes.get(2).close();
        disks.set(2, Disk.empty());
        nodes.set(2, startNode(2).join(nodes.get(0)));
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes.get(2).local()).isEqualTo(1 + PAST_THE_LOG);
        nodes.get(1).close();
        add(1);
        assertThat(nodes.get(0).get()).isEqualTo(2 + PAST_THE_LOG);
    }

    @Test
    @Tag("ci")
    @DisplayName("after a restart of all the state is the snapshot's and what followed it")
    void allReplicasRestartFromTheirSnapshots() {
        add(PAST_THE_LOG + 3);
        nodes.get(0).awaitCaughtUp();
        TestNode.closeAll(nodes);
        for (int i = 0; i < 3; i++) nodes.set(i, startNode(i));
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(1).get()).isEqualTo(1 + PAST_THE_LOG + 3);
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes).extracting(TestNode::local).containsOnly(1L + PAST_THE_LOG + 3);
    }
}
