package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * A service with Akka's sharding and a node without it in one cluster. Akka compares their settings
 * when one of them joins by way of its seed nodes.
 */
class ShardingJoinTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LeaseNode node = WithoutSharding.start(() -> LeaseNode.start("r1", "", "r1"));
    private final ActorSystem<Void> service = LeaseNode.service("");

    @AfterEach
    void stop() {
        LeaseNode.end(service);
        node.close();
    }

    private static void joins(ActorSystem<?> system, ActorSystem<?> seed) {
        LeaseNode.join(seed, seed);
        JoinSeedNodes join = new JoinSeedNodes(List.of(Cluster.get(seed).selfMember().address()));
        Cluster.get(system).manager().tell(join);
        TestProbe.create(seed)
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            assertThat(system.whenTerminated().isCompleted()).isFalse();
                            return assertThat(Cluster.get(system).selfMember().status())
                                    .isEqualTo(MemberStatus.up());
                        });
    }

    @Test
    @DisplayName("a service with sharding is let in by a node without it")
    void aServiceJoinsANode() {
        joins(/* system= */ service, /* seed= */ node.system());
    }

    @Test
    @DisplayName("a node without sharding is let in by a service with it")
    void aNodeJoinsAService() {
        joins(/* system= */ node.system(), /* seed= */ service);
    }
}
