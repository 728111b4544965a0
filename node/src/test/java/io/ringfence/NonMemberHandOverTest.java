package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.singleton.ClusterSingletonManager$Internal$HandOverDone$;
import akka.cluster.singleton.ClusterSingletonManager$Internal$HandOverInProgress$;
import akka.cluster.singleton.ClusterSingletonManager$Internal$HandOverToMe$;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node of an earlier release, whose leader is an Akka singleton, requests a hand-over from the
 * oldest member. That node may be no member itself, if it was paused while its cluster shut down.
 * Akka's singleton manager obeys the request anyway.
 */
@Tag("ci")
class NonMemberHandOverTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final String MANAGER = "singletonManagerringfence-leader-counter";

    /** A node that waited in vain for its singleton would not leave during the test. */
    private static final Config NO_LIMIT =
            ConfigFactory.parseString(
                    "akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1 h");

    private final TestNode first = start("r1");
    private final TestNode second = start("r2");
    private final TestNode third = start("r3");

    private static TestNode start(String replica) {
        return TestNode.start(replica, Disk.empty(), new Counter(false), NO_LIMIT, VOTERS);
    }

    @BeforeEach
    void lead() {
        first.join(first);
        second.join(first);
        third.join(first);
        assertThat(first.done("1")).isEqualTo(1);
        List.of(first, second, third).forEach(node -> node.awaitMembersUp(3));
        first.lead();
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(List.of(first, second, third));
    }

    private void askToHandOver() {
        TestProbe<Object> stranger = TestProbe.create(Object.class, first.system());
        ActorRef self = Adapter.toClassic(stranger.getRef());
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(first.system());
        ActorRef manager = classic.provider().resolveActorRef("akka://test/system/" + MANAGER);
        manager.tell(ClusterSingletonManager$Internal$HandOverToMe$.MODULE$, self);
        stranger.expectMessage(ClusterSingletonManager$Internal$HandOverInProgress$.MODULE$);
        stranger.expectMessage(ClusterSingletonManager$Internal$HandOverDone$.MODULE$);
    }

    @Test
    void aHandOverRequestFromANonMemberDoesNotStopTheLeader() {
        long epoch = first.status().term();
        askToHandOver();
        assertThat(second.done("2")).isEqualTo(3);
        assertThat(first.status().role()).isEqualTo("leader");
        assertThat(first.status().term()).isEqualTo(epoch);
    }

    @Test
    void aLeaderStillMovesAfterAHandOverRequestFromANonMember() {
        askToHandOver();

        first.leave();

        assertThat(second.done("2")).isEqualTo(3);
        assertThat(List.of(second.status().role(), third.status().role()))
                .containsExactlyInAnyOrder("leader", "follower");
    }
}
