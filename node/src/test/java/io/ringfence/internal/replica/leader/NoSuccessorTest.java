package io.ringfence.internal.replica.leader;

import static io.ringfence.internal.node.membership.ClusterStates.hosting;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.Member;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.node.membership.ClusterStates;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The reasons that an operator gets when a leadership transfer is rejected. */
class NoSuccessorTest {
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));
    private static final Settings SETTINGS = Settings.of(CONFIG);
    private static final ActorTestKit KIT = ActorTestKit.create("test", CONFIG);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    /** The leader is on r1, and does not serve yet. */
    private static String reason(Roster roster, Member... members) {
        GroupContext shared =
                Contexts.of(roster, CONFIG, GroupClock.system(), new PublishedState());
        GroupNodes groupNodes =
                GroupNodes.of(ClusterStates.of(List.of(members), List.of()), KIT.system(), shared);
        LeaderState leader = LeaderState.blank(roster, SETTINGS.replica(), SETTINGS.leader());
        return NoSuccessor.reason(leader, shared, groupNodes);
    }

    @Test
    void aSoleReplicaIsGivenAsTheReason() {
        assertThat(reason(Roster.of("g", "r1"), hosting("r1", 1, 1)))
                .isEqualTo("r1 is the only replica of the group: no other replica can lead");
    }

    @Test
    void unreachableNodesAreNamed() {
        assertThat(reason(Roster.of("g", "r1", "r2", "r3"), hosting("r1", 1, 1)))
                .isEqualTo("no other replica can lead: the nodes of [r2, r3] are unreachable");
    }

    @Test
    void eachReplicaHasItsOwnReason() {
        assertThat(
                        reason(
                                Roster.of("g", "r1", "r2", "r3"),
                                hosting("r1", 1, 1),
                                hosting("r3", 3, 3)))
                .isEqualTo(
                        "no other replica can lead: r2: its node is unreachable; the leader does"
                                + " not serve yet");
    }
}
