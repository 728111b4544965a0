package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.core.PassingClock;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transfer;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transferred;
import io.ringfence.internal.replica.message.LeaderManagerMessage.YieldLeadership;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Transfers to r2, as seen on its node. The only cluster member is the leader's node, r1. */
class TransfersTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");
    private static final long WITHIN_MILLIS = 60_000;
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r2, akka.actor.provider = local"));

    private final PassingClock clock = new PassingClock();
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1", "r2", "r3"), CONFIG, clock, new PublishedState());
    private Optional<ActorTestKit> started = Optional.empty();

    @AfterEach
    void stop() {
        started.ifPresent(ActorTestKit::shutdownTestKit);
    }

    /** The node of r1, with that role in its cluster of one. */
    private ActorTestKit node() {
        ActorTestKit kit =
                ActorTestKit.create(
                        "test",
                        ConfigFactory.parseString(
                                        """
                                        akka.actor.provider = cluster
                                        akka.cluster.roles = [%s]
                                        akka.cluster.jmx.multi-mbeans-in-same-jvm = on
                                        akka.remote.artery.canonical.hostname = 127.0.0.1
                                        akka.remote.artery.canonical.port = 0
                                        """
                                                .formatted(Roles.roleOf(R1)))
                                .withFallback(ConfigFactory.load()));
        started = Optional.of(kit);
        Cluster cluster = Cluster.get(kit.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        kit.createTestProbe()
                .awaitAssert(
                        TestNode.TIMEOUT,
                        () -> {
                            assertThat(cluster.state().getMembers())
                                    .extracting(Member::status)
                                    .containsExactly(MemberStatus.up());
                            return null;
                        });
        return kit;
    }

    /** Receives the messages for the leader manager on that node. */
    private static TestProbe<LeaderManagerMessage> manager(ActorTestKit kit) {
        TestProbe<LeaderManagerMessage> manager = kit.createTestProbe();
        TestProbe<Done> started = kit.createTestProbe();
        Behavior<Void> group =
                Behaviors.setup(
                        context -> {
                            context.spawn(
                                    Behaviors.monitor(
                                            LeaderManagerMessage.class,
                                            manager.getRef(),
                                            Behaviors.ignore()),
                                    GroupNodes.SUCCESSION);
                            started.getRef().tell(Done.done());
                            return Behaviors.empty();
                        });
        kit.system().systemActorOf(group, GroupNodes.nameOf("g"), Props.empty());
        started.expectMessage(Done.done());
        return manager;
    }

    private static Transfer transfer(ReplicaId to, TestProbe<Transferred> asker) {
        return new Transfer(to, WITHIN_MILLIS, asker.getRef());
    }

    private static String refusal(TestProbe<Transferred> asker) {
        Outcome<Payload> outcome = asker.expectMessageClass(Transferred.class).outcome();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Rejection.Failed) ((Outcome.Rejected<Payload>) outcome).rejection()).message();
    }

    @Test
    void theLeaderIsAskedAgainUntilThisNodeLeads() {
        ActorTestKit kit = node();
        TestProbe<LeaderManagerMessage> manager = manager(kit);
        TestProbe<Transferred> asker = kit.createTestProbe();
        Transfers transfers = new Transfers(shared, kit.system());
        transfers.add(transfer(R2, asker));
        transfers.onCheck(Optional.empty(), Optional.of(R1));
        assertThat(manager.expectMessageClass(YieldLeadership.class).successor()).isEqualTo(R2);
        // The first request may have been lost.
        clock.pass(Duration.ofSeconds(1));
        transfers.onCheck(Optional.empty(), Optional.of(R1));
        manager.expectMessageClass(YieldLeadership.class);
        assertThat(transfers.isBusy()).isTrue();

        transfers.onCheck(Optional.of(EntryId.of(4, 9)), Optional.empty());
        asker.expectMessage(new Transferred(new Outcome.Done<>(Payload.EMPTY, EntryId.of(4, 9))));
        assertThat(transfers.isBusy()).isFalse();
    }

    @Test
    void aTransferThatTakesTooLongTimesOut() {
        ActorTestKit kit = node();
        TestProbe<Transferred> first = kit.createTestProbe();
        TestProbe<Transferred> second = kit.createTestProbe();
        Transfers transfers = new Transfers(shared, kit.system());
        transfers.add(transfer(R2, first));
        clock.pass(Duration.ofMillis(WITHIN_MILLIS / 2));
        transfers.add(transfer(R2, second));
        clock.pass(Duration.ofMillis(WITHIN_MILLIS / 2));
        transfers.onCheck(Optional.empty(), Optional.empty());
        assertThat(first.expectMessageClass(Transferred.class).outcome())
                .isInstanceOf(Outcome.Unknown.class);
        assertThat(transfers.isBusy()).isTrue();
        transfers.giveUp("the node stops");
        second.expectMessage(new Transferred(new Outcome.Unknown<>("the node stops")));
        assertThat(transfers.isBusy()).isFalse();
    }

    @Test
    void aRequestForAnotherNodeIsForwarded() {
        ActorTestKit kit = node();
        TestProbe<LeaderManagerMessage> manager = manager(kit);
        TestProbe<Transferred> asker = kit.createTestProbe();
        Transfers transfers = new Transfers(shared, kit.system());
        transfers.forward(transfer(R1, asker));
        manager.expectMessage(transfer(R1, asker));
        transfers.forward(transfer(ReplicaId.of("r3"), asker));
        assertThat(refusal(asker)).isEqualTo("the node of r3 is unreachable");
    }
}
