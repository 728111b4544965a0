package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * r1 is killed, restarts at its address, and bootstraps a cluster because no seed responded in
 * time. The leader replicates to it, because r1's old member is still in the leader's cluster. That
 * member stays unreachable until r1 joins, and after one more loss Akka's resolver downs all nodes.
 */
@Tag("ci")
class LoneFounderTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config RESOLVER =
            ConfigFactory.parseString(
                            """
                            akka.cluster {
                              downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
                              split-brain-resolver.stable-after = 1 h
                            }
                            """)
                    .withFallback(TestSettings.QUICK_CLUSTER);

    @Test
    @DisplayName("G1 a node leaves a cluster that no other joined, although a leader serves it")
    void aNodeLeavesAClusterThatNoOtherNodeJoined() {
        Disk disk = Disk.empty();
        try (TestNode r1 = start("r1", disk, RESOLVER);
                TestNode r2 = start("r2", Disk.empty(), RESOLVER);
                TestNode r3 = start("r3", Disk.empty(), RESOLVER)) {
            List<HostPort> seeds = Stream.of(r1, r2, r3).map(TestNode::address).toList();
            Stream.of(r2, r3, r1).forEach(node -> node.join(r2));
            r2.awaitMembersUp(3);
            assertThat(r2.done("1")).isEqualTo(1);
            r2.lead().awaitCaughtUp();
            r1.crash();

            String port = "akka.remote.artery.canonical.port = " + seeds.get(0).port();
            Config there = ConfigFactory.parseString(port).withFallback(RESOLVER);
            try (TestNode back = start("r1", disk, there)) {
                back.join(back).awaitMembersUp(1);
                back.await(
                        () ->
                                assertThat(back.group().serving())
                                        .isInstanceOf(ServingState.Serving.class));
                IsolationMonitor monitor = back.monitor(seeds, VOTERS);
                assertThat(monitor.reasonToLeave(0)).isEmpty();
                long soon = Duration.ofSeconds(3).toNanos();
                back.await(() -> assertThat(monitor.reasonToLeave(soon)).isPresent());
            }
        }
    }

    private static TestNode start(String replica, Disk disk, Config settings) {
        return TestNode.start(replica, disk, new Counter(false), settings, VOTERS);
    }
}
