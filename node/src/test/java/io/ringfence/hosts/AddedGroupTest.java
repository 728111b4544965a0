package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node with one serving group and one new group. Another node listens, but is no member. */
class AddedGroupTest {
    private static final String ADDED = "added";

    private final TestNode here = start("r1");
    private final TestNode there = start("r2");

    private static TestNode start(String replica) {
        Config added = Disk.empty().journal(ADDED, replica);
        return TestNode.start(replica, Disk.empty(), new Counter(false), added, replica);
    }

    @BeforeEach
    void serve() {
        here.join(here);
        there.join(there);
        assertThat(here.done("1")).isEqualTo(1);
        assertThat(there.done("1")).isEqualTo(1);
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
    }

    @Test
    void onlyAGroupThatIsStillToBeBootstrappedMakesANodeLeave() {
        IsolationMonitor monitor = monitor();
        add(here, "r1");
        assertThat(ReachabilityState.of(here.system()).foundingGroups()).isNotEmpty();
        for (int second : List.of(0, 10, 20)) {
            assertThat(monitor.reasonToLeave(seconds(second))).isEmpty();
        }

        GroupHandle<String, Long> elsewhere = add(there, "r2");
        there.await(
                () ->
                        assertThat(elsewhere.status().toCompletableFuture().join().groupId())
                                .isPresent());
        here.await(() -> assertThat(monitor.reasonToLeave(seconds(30))).isPresent());
    }

    private IsolationMonitor monitor() {
        String first = here.status().group();
        List<HostPort> seeds = List.of(here.address(), there.address());
        NodePlace place =
                new NodePlace(
                        List.of(first, ADDED),
                        Roster.of(first, "r1"),
                        ReplicaId.of("r1"),
                        here.address().toString(),
                        seeds);
        return new IsolationMonitor(place, here.system(), () -> seeds);
    }

    private static GroupHandle<String, Long> add(TestNode node, String voter) {
        return Ringfence.get(node.system())
                .init(Group.of(ADDED, new Counter(false)).withVoters(voter));
    }

    private static long seconds(int count) {
        return Duration.ofSeconds(count).toNanos();
    }
}
