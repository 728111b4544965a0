package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * A service with Akka's sharding and a node without it in one cluster. Akka compares their settings
 * when one of them joins by way of its seed nodes.
 */
class ShardingJoinTest {

    private final LeaseNode node =
            WithoutSharding.start(() -> new LeaseNode("r1", Disk.empty(), "", "r1"));
    private final TestMember service = LeaseNode.service("");

    @AfterEach
    void stop() {
        service.close();
        node.close();
    }

    private static void joins(TestMember member, TestMember seed) {
        JoinSeedNodes join = new JoinSeedNodes(List.of(seed.join(seed).self().address()));
        Cluster.get(member.system()).manager().tell(join);
        seed.await(
                () -> {
                    assertThat(member.system().whenTerminated().isCompleted()).isFalse();
                    assertThat(member.self().status()).isEqualTo(MemberStatus.up());
                });
    }

    @Test
    @DisplayName("a service with sharding is let in by a node without it")
    void aServiceJoinsANode() {
        joins(/* member= */ service, /* seed= */ node);
    }

    @Test
    @DisplayName("a node without sharding is let in by a service with it")
    void aNodeJoinsAService() {
        joins(/* member= */ node, /* seed= */ service);
    }
}
