package io.ringfence.internal.replica.peers;

import static io.ringfence.internal.node.membership.ClusterStates.hosting;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.node.membership.ClusterStates;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How the cluster state maps to a group's live, reachable and successor nodes. */
class GroupNodesTest {
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");

    private final ActorTestKit kit = ActorTestKit.create("test", CONFIG);
    private final GroupContext shared =
            Contexts.of(
                    Roster.of("g", "r1", "r2", "r3"),
                    CONFIG,
                    GroupClock.system(),
                    new PublishedState());

    private final Member one = hosting("r1", 1, 1);
    private final Member two = hosting("r2", 2, 2);

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private GroupNodes nodes(List<Member> members, List<Member> unreachable) {
        return GroupNodes.of(ClusterStates.of(members, unreachable), kit.system(), shared);
    }

    @Test
    void anUnreachableNodeIsPresentButNotASuccessor() {
        GroupNodes nodes = nodes(List.of(one, two), List.of(two));
        assertThat(nodes.successors()).containsExactly(R1);
        assertThat(nodes.replicas()).containsExactly(R1, R2);
    }

    @Test
    void aReplicaWhoseProcessHasExitedIsAbsent() {
        ReachabilityState.of(kit.system()).gone(two.address().toString());
        GroupNodes nodes = nodes(List.of(one, two), List.of());
        assertThat(nodes.successors()).containsExactly(R1);
        assertThat(nodes.replicas()).containsExactly(R1);
    }

    @Test
    void aReplicaThatMovedIsFoundOnItsNewNode() {
        ReachabilityState.of(kit.system()).gone(two.address().toString());
        Member returned = ClusterStates.member(4, 4, MemberStatus.joining(), "r2");
        GroupNodes nodes = nodes(List.of(one, two, returned), List.of(two));
        assertThat(nodes.successors()).containsExactly(R1, R2);
        assertThat(nodes.replicas()).containsExactly(R1, R2);
        assertThat(nodes.node(R2).orElseThrow().address()).endsWith(":4");
    }

    @Test
    void aLeavingMemberIsReachableButNotASuccessor() {
        for (MemberStatus status : List.of(MemberStatus.leaving(), MemberStatus.exiting())) {
            Member leaves = ClusterStates.member(2, 2, status, "r2");
            GroupNodes nodes = nodes(List.of(one, leaves), List.of());
            assertThat(nodes.successors()).containsExactly(R1);
            assertThat(nodes.reachable()).containsExactly(R1, R2);
        }
    }

    @Test
    void aDownedMemberIsAbsent() {
        Member down = ClusterStates.member(2, 2, MemberStatus.down(), "r2");
        GroupNodes nodes = nodes(List.of(one, down), List.of());
        assertThat(nodes.successors()).containsExactly(R1);
        assertThat(nodes.replicas()).containsExactly(R1);
        assertThat(nodes.node(R2)).isEmpty();
    }
}
