package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.InternalClusterAction.LeaderActionsTick$;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * r2 lets r1 join, and is killed before its gossip reaches r3. Akka at r3 ignores the gossip of a
 * node that it does not know, so r1 never becomes a member there.
 */
@Tag("ci")
class UnknownMemberTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config NO_GOSSIP =
            ConfigFactory.parseString(
                            """
                            akka.cluster {
                              downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
                              split-brain-resolver.stable-after = 1 h
                              gossip-interval = 1 h
                            }
                            """)
                    .withFallback(TestSettings.QUICK_CLUSTER);
    private static final Config NO_LEADER_ACTIONS =
            ConfigFactory.parseString("akka.cluster.leader-actions-interval = 1 h")
                    .withFallback(NO_GOSSIP);

    @Test
    @DisplayName("G1 a node that no member knows joins again, and those that it leads stay")
    void theUnknownNodeLeaves() {
        try (TestNode r1 = start("r1", NO_GOSSIP);
                TestNode r2 = start("r2", NO_LEADER_ACTIONS);
                TestNode r3 = start("r3", NO_GOSSIP)) {
            List<HostPort> seeds = Stream.of(r1, r2, r3).map(TestNode::address).toList();
            r2.join(r2).awaitMembersUp(1);
            admit(r3, r2);
            r1.join(r2);
            assertThat(addOne(r2)).isEqualTo(1);
            r2.lead().awaitCaughtUp();
            IsolationMonitor joined = r1.monitor(seeds, VOTERS);
            IsolationMonitor survivor = r3.monitor(seeds, VOTERS);
            assertThat(joined.reasonToLeave(seconds(0))).isEmpty();
            assertThat(joined.reasonToLeave(seconds(60))).isEmpty();

            r2.crash();
            r1.awaitUnreachable(1);
            r3.awaitUnreachable(1);
            assertThat(r3.get()).isEqualTo(1);
            assertThat(addOne(r3)).isEqualTo(2);
            for (int second = 100; second < 120; second++) {
                assertThat(survivor.reasonToLeave(seconds(second)))
                        .as("r3 at %d s", second)
                        .isEmpty();
            }
            assertThat(joined.reasonToLeave(seconds(100))).isEmpty();
            assertThat(joined.reasonToLeave(seconds(109))).isEmpty();
            assertThat(joined.reasonToLeave(seconds(110))).isPresent();
            // r3 does not wait for ever.
            assertThat(survivor.reasonToLeave(seconds(130))).isPresent();

            r1.down(r1);
            assertThat(r1.system().getWhenTerminated()).succeedsWithin(TestNode.TIMEOUT);
            assertThat(Ringfence.afterwards(r1.system())).isEqualTo(Afterwards.REJOIN);
        }
    }

    /**
     * A new member answers its welcome with gossip. If the seed's state had changed meanwhile, the
     * seed would respond with that state, which may contain the next member.
     */
    private static void admit(TestNode member, TestNode seed) {
        Cluster cluster = Cluster.get(Adapter.toClassic(seed.system()));
        member.join(seed);
        seed.await(() -> assertThat(cluster.state().getSeenBy()).hasSize(2));
        cluster.clusterCore().tell(LeaderActionsTick$.MODULE$, ActorRef.noSender());
        seed.awaitMembersUp(2);
    }

    private static long seconds(int count) {
        return Duration.ofSeconds(count).toNanos();
    }

    /** In a session: nodes that do not know each other may each start a leader. */
    private static long addOne(TestNode node) {
        var outcome = node.group().session().submit("1", TestNode.TIMEOUT);
        return outcome.toCompletableFuture().join().orElseThrow();
    }

    private static TestNode start(String replica, Config settings) {
        return TestNode.start(replica, Disk.empty(), new Counter(false), settings, VOTERS);
    }
}
