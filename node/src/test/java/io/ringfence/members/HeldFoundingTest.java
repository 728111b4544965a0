package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.internal.replica.peers.ReachabilityState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A node with a new disk forms its own cluster, beside the cluster that has its group. */
class HeldFoundingTest {
    @Test
    @DisplayName("M15 no group is bootstrapped while another cluster has one of that name")
    void aGroupInAnotherClusterBlocksTheBootstrap() {
        try (TestNode there = TestNode.start("r2", Disk.empty(), new Counter(false), "r2");
                TestNode here = TestNode.start("r1", Disk.empty(), new Counter(false), "r1")) {
            there.join(there);
            assertThat(there.done("1")).isEqualTo(1);
            IsolationMonitor monitor = here.monitor(List.of(here.address(), there.address()), "r1");
            here.join(here);
            here.await(() -> assertThat(monitor.reasonToLeave(System.nanoTime())).isPresent());
            assertThat(here.status().groupId()).isEmpty();

            there.crash();
            here.await(() -> assertThat(monitor.reasonToLeave(System.nanoTime())).isEmpty());
            assertThat(here.done("1")).isEqualTo(1);
        }
    }

    /** The application controls the membership of its cluster. */
    @Test
    void aGuestDoesNotBootstrapEitherAndStaysInItsCluster() {
        Config guest =
                ConfigFactory.parseString(
                        "ringfence.actor-system = guest, akka.actor.provider = cluster");
        try (TestNode there = TestNode.start("r2", Disk.empty(), new Counter(), "r2");
                TestNode here = TestNode.start("r1", Disk.empty(), new Counter(), guest, "r1")) {
            there.join(there);
            assertThat(there.done("1")).isEqualTo(1);
            IsolationMonitor monitor = here.monitor(List.of(here.address(), there.address()), "r1");
            ReachabilityState reachability = ReachabilityState.of(here.system());
            here.join(here);
            here.await(
                    () -> {
                        assertThat(monitor.reasonToLeave(System.nanoTime())).isEmpty();
                        assertThat(reachability.foundingGroups()).isNotEmpty();
                        assertThat(reachability.isFoundingHeld()).isTrue();
                    });
            long muchLater = System.nanoTime() + Duration.ofHours(1).toNanos();
            assertThat(monitor.reasonToLeave(muchLater)).isEmpty();
            assertThat(here.status().groupId()).isEmpty();
        }
    }
}
