package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.ClusterEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestNode;
import io.ringfence.internal.node.membership.ClusterStates;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage.YieldLeadership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Where r1 transfers leadership while it leads all groups. One member has the roles of r1, r2 and
 * r3, and no transfer really happens, so the actor keeps repeating its requests.
 */
class BalanceActorTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            """
                            ringfence.replica = r1
                            akka.cluster.roles = [ringfence-replica-r2, ringfence-replica-r3]
                            akka.cluster.jmx.enabled = off
                            akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                            akka.coordinated-shutdown.run-by-actor-system-terminate = off
                            """));

    private final ActorTestKit kit = ActorTestKit.create("test", CONFIG);
    private final TestProbe<LeaderManagerMessage> leadership = kit.createTestProbe();
    private final ActorRef<BalanceActor.Command> balance =
            kit.spawn(BalanceActor.create(Duration.ofSeconds(1)));

    @BeforeEach
    void join() {
        Cluster cluster = Cluster.get(kit.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
    }

    @AfterEach
    void stop() {
        kit.system().terminate();
        kit.system().getWhenTerminated().toCompletableFuture().join();
    }

    @Test
    void aNodeThatHasJustResumedGetsLeadersOnlyLater() {
        lead(Roster.of("a", "r1", "r2", "r3"));
        lead(Roster.of("b", "r1", "r2", "r3"));
        assertThat(nextTarget()).isEqualTo("r2");
        Object resumed = new ClusterEvent.ReachableMember(ClusterStates.hosting("r2", 2, 2));
        await(
                () -> {
                    Adapter.toClassic(kit.system()).eventStream().publish(resumed);
                    assertThat(nextTarget()).isEqualTo("r3");
                });
        await(() -> assertThat(nextTarget()).isEqualTo("r2"));
    }

    @Test
    void theVotersOfEveryGroupCount() {
        lead(Roster.of("a", "r1", "r2", "r3"));
        lead(Roster.of("b", "r1", "r3"));
        assertThat(nextTarget()).isEqualTo("r3");
    }

    private void await(Runnable assertion) {
        leadership.awaitAssert(
                TestNode.TIMEOUT,
                () -> {
                    assertion.run();
                    return null;
                });
    }

    private String nextTarget() {
        return leadership
                .expectMessageClass(YieldLeadership.class, TestNode.TIMEOUT)
                .successor()
                .name();
    }

    private void lead(Roster roster) {
        VolatileState none = VolatileState.NONE;
        VolatileState led =
                new VolatileState(
                        Optional.of(new LeaderId(R1, "L1")),
                        Term.of(1),
                        none.stream(),
                        none.commitIndex(),
                        0,
                        0,
                        none.transfer(),
                        none.unreported(),
                        none.snapshotPins(),
                        none.voteHold(),
                        none.skipping(),
                        none.logLimit(),
                        none.confirmed(),
                        none.verdicts());
        PublishedState published = new PublishedState();
        published.replica(new PublishedState.View(ReplicaState.blank(R1), led, EntryId.ZERO));
        published.serving(new ServingState.Serving(Term.of(1)));
        GroupContext shared = Contexts.of(roster, CONFIG, GroupClock.system(), published);
        balance.tell(new BalanceActor.Started(shared, leadership.getRef()));
    }
}
