package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Three nodes in this JVM, each with its own disk. */
class ClusterTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) nodes.add(startNode(i));
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.get(0).lead();
        // Before all are up, a crashed node may be half of the cluster.
        nodes.forEach(node -> node.awaitMembersUp(3));
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private TestNode startNode(int i) {
        return TestNode.start(
                VOTERS[i], disks.get(i), new Counter(), TestSettings.LONG_SHUTDOWN, VOTERS);
    }

    private void restart(int i, int seed) {
        nodes.set(i, startNode(i).join(nodes.get(seed)));
    }

    /** Waits until every replica has applied what that one has. */
    private void awaitEqual(TestNode of) {
        of.await(
                () -> {
                    List<ReplicaStatus> all = of.cluster();
                    assertThat(all).extracting(ReplicaStatus::reachable).containsOnly(true);
                    assertThat(all.stream().map(ReplicaStatus::appliedIndex).distinct()).hasSize(1);
                    assertThat(all.stream().map(ReplicaStatus::last).distinct()).hasSize(1);
                });
    }

    @Test
    void anyNodeTakesRequestsAndAnUnreachableOneShowsItsLastKnownStatus() {
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
        assertThat(nodes.get(2).done("3")).isEqualTo(6);
        for (TestNode node : nodes) assertThat(node.get()).isEqualTo(6);
        awaitEqual(nodes.get(2));
        assertThat(nodes.get(2).cluster())
                .extracting(ReplicaStatus::role)
                .containsExactly("leader", "follower", "follower");

        assertThat(nodes.get(1).cluster()).extracting(ReplicaStatus::reachable).containsOnly(true);
        nodes.get(2).close();
        List<ReplicaStatus> all = nodes.get(1).cluster();
        assertThat(all).extracting(ReplicaStatus::replica).containsExactly("r1", "r2", "r3");
        assertThat(all).extracting(ReplicaStatus::reachable).containsExactly(true, true, false);
        assertThat(all.get(2).ageMillis()).isPositive();
        assertThat(all.get(2).role()).isEqualTo("follower");
    }

    @Test
    void anotherLeadsWhenTheLeaderCrashes() {
        nodes.get(0).close();
        // A command sent to the crashed leader is unknown; a query is retried.
        assertThat(nodes.get(1).get()).isEqualTo(1);
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
        assertThat(nodes.get(2).get()).isEqualTo(3);
        restart(0, 1);
        assertThat(nodes.get(0).done("3")).isEqualTo(6);
        awaitEqual(nodes.get(0));
    }

    @Test
    @DisplayName("L14 while the leader leaves every command is done once")
    void aLeaderThatLeavesLosesNothing() {
        List<CompletableFuture<Outcome<Long>>> outcomes = new ArrayList<>();
        Runnable more =
                () -> {
                    for (int i = 0; i < 100; i++) {
                        TestNode node = nodes.get(1 + i % 2);
                        outcomes.add(
                                node.group().submit("1", TestNode.TIMEOUT).toCompletableFuture());
                    }
                };
        more.run();
        CoordinatedShutdown.get(nodes.get(0).system()).runAll(CoordinatedShutdown.jvmExitReason());
        more.run();
        nodes.get(0).awaitEnd();
        more.run();
        for (CompletableFuture<Outcome<Long>> outcome : outcomes) {
            assertThat(outcome.join()).isInstanceOf(Outcome.Done.class);
        }
        assertThat(nodes.get(1).get()).isEqualTo(301);
    }

    @Test
    void aDownedNodeStopsAndRejoins() {
        nodes.get(1).down(nodes.get(0));
        nodes.get(0).awaitEnd();
        assertThat(Ringfence.afterwards(nodes.get(0).system())).isEqualTo(Afterwards.REJOIN);
        restart(0, 1);
        assertThat(nodes.get(0).done("2")).isEqualTo(3);
        awaitEqual(nodes.get(0));
    }

    @Test
    @DisplayName(
            "L12 a local replica that can write its votes but no entries steps down, and another"
                    + " leads")
    void anotherLeadsWhenTheLocalReplicaCannotAppend() {
        disks.get(0).fail(Integer.MAX_VALUE, Event.EntriesAppended.class);
        nodes.get(1)
                .await(
                        () -> {
                            // The others have the entry, but the leader may not receive their
                            // acknowledgements.
                            assertThat(nodes.get(1).submit("1"))
                                    .isNotInstanceOf(Outcome.Rejected.class);
                            assertThat(nodes.get(1).status().leader()).get().isNotEqualTo("r1");
                        });
        long sum = nodes.get(1).get();
        // The full disk does not block the group. With free space, the replica catches up.
        assertThat(nodes.get(0).done("4")).isEqualTo(sum + 4);
        disks.get(0).heal();
        awaitEqual(nodes.get(0));
        assertThat(CoordinatedShutdown.get(nodes.get(0).system()).getShutdownReason()).isEmpty();
    }

    @Test
    @DisplayName("L6 a failed node leaves, and another leads")
    void anotherLeadsWhenTheLeaderIsPoisoned() {
        disks.get(0).failPermanently();
        // The others store the entry, but the leader may not receive their acknowledgements.
        assertThat(nodes.get(1).submit("0")).isNotInstanceOf(Outcome.Rejected.class);
        nodes.get(0).awaitEnd();
        assertThat(Ringfence.afterwards(nodes.get(0).system())).isEqualTo(Afterwards.FAIL);
        assertThat(nodes.get(1).get()).isEqualTo(1);
        assertThat(nodes.get(1).done("2")).isEqualTo(3);
    }
}
