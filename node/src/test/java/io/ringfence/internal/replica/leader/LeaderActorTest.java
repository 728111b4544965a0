package io.ringfence.internal.replica.leader;

import static akka.actor.testkit.typed.javadsl.FishingOutcomes.complete;
import static akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore;
import static io.ringfence.internal.replica.core.Messages.open;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.core.ReplicaFixture;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.replica.Event;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The lifecycle of a leader's actor, in a group of one node. */
class LeaderActorTest {
    private final Disk disk = Disk.empty();
    private TestNode node;
    private TestProbe<ServingState> state;

    @BeforeEach
    void start() {
        // The leader waits that long for a rival. No test here depends on the number of elections.
        Config brief =
                ConfigFactory.parseString(
                        "ringfence.leader { election-timeout = 800 ms, silence = 800 ms }");
        node = TestNode.start("r1", disk, new Counter(), brief, "r1");
        assertThat(node.join(node).done("1")).isEqualTo(1);
        state = node.serving();
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private <S extends ServingState> S await(Class<S> kind) {
        var told =
                state.fishForMessage(
                        TestNode.TIMEOUT,
                        s -> kind.isInstance(s) ? complete() : continueAndIgnore());
        return kind.cast(told.get(told.size() - 1));
    }

    private ActorRef<LeaderMessage> leader() {
        return ActorRefResolver.get(node.system())
                .resolveActorRef(path(GroupNodes.SUCCESSION + "/leader"));
    }

    private static String path(String actor) {
        return "akka://test/system/" + GroupNodes.nameOf("counter") + "/" + actor;
    }

    private ActorRef<ReplicaMessage> replica() {
        return ActorRefResolver.get(node.system()).resolveActorRef(path(GroupNodes.REPLICA));
    }

    private Founding founding() {
        TestProbe<ReplicaView> eye = TestProbe.create(ReplicaView.class, node.system());
        replica().tell(new ReplicaMessage.GetView(eye.getRef()));
        return eye.receiveMessage().state().founding().orElseThrow();
    }

    @Test
    @DisplayName(
            "L8 the leader's actor survives four rivals that lead and disappear, with three faults"
                    + " while it writes the no-op entry that follows")
    void theLeaderActorSurvivesFourRivals() {
        TestProbe<LeaderMessage> rival = TestProbe.create(LeaderMessage.class, node.system());
        Founding founding = founding();
        long epoch = await(ServingState.Serving.class).epoch().value();
        for (int cycle = 1; cycle <= 4; cycle++) {
            disk.fail(3, Event.EntriesAppended.class);
            long another = epoch + 1;
            replica()
                    .tell(
                            new ReplicaMessage.Deliver(
                                    rival.getRef(), open(another, ReplicaFixture.L1, founding)));
            rival.expectMessageClass(LeaderMessage.Answered.class);
            // It stands by while the other leader sends heartbeats.
            assertThat(await(ServingState.NotServing.class).reason())
                    .isEqualTo("epoch " + another + " begins");
            epoch = await(ServingState.Serving.class).epoch().value();
            assertThat(epoch).isGreaterThan(another);
            assertThat(node.done("1")).isEqualTo(cycle + 1);
        }
    }

    @Test
    @DisplayName("L6 an error in the leader's own rules is fatal: it does not restart forever")
    void anErrorInItsRulesIsFatal() throws Exception {
        await(ServingState.Serving.class);
        // There is no rule for that.
        leader().tell(new LeaderMessage.Answered(null));
        assertThat(await(ServingState.Poisoned.class).cause()).contains("no rule of a leader");
        node.awaitEnd();
        assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.FAIL);
    }

    @Test
    @DisplayName("any other exception restarts the leader, which leads again")
    void anExceptionRestartsIt() {
        long before = await(ServingState.Serving.class).epoch().value();
        leader().tell(new LeaderMessage.Results(null));
        await(ServingState.NotServing.class);
        assertThat(await(ServingState.Serving.class).epoch().value()).isGreaterThan(before);
        assertThat(node.done("1")).isEqualTo(2);
    }
}
