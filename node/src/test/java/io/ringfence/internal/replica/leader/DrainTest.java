package io.ringfence.internal.replica.leader;

import static akka.actor.testkit.typed.javadsl.FishingOutcomes.complete;
import static akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.InternalActorRef;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Requests in flight to a leader whose node leaves gracefully. */
class DrainTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final String LEADER =
            "/system/" + GroupNodes.nameOf("counter") + "/" + GroupNodes.SUCCESSION + "/leader";

    /** Longer than an idle leader takes to stop. */
    private static final Duration LATE = Duration.ofSeconds(1);

    private final List<TestNode> nodes =
            Stream.of(VOTERS)
                    .map(
                            r ->
                                    TestNode.start(
                                            r,
                                            Disk.empty(),
                                            new Counter(false),
                                            TestSettings.LONG_SHUTDOWN,
                                            VOTERS))
                    .toList();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    @BeforeEach
    void form() {
        for (int i = 0; i < 3; i++) {
            nodes.get(i).join(nodes.get(0));
            nodes.get(0).awaitMembersUp(i + 1);
        }
        nodes.get(0).lead();
        assertThat(nodes.get(1).done("1")).isEqualTo(1);
    }

    /** Makes the leader's node leave, while the others keep running. */
    private void leave() {
        CoordinatedShutdown.get(nodes.get(0).system())
                .runAll(CoordinatedShutdown.clusterLeavingReason());
    }

    @Test
    @DisplayName("L14 a leader that hands over waits for requests that are in flight to it")
    void aStoppingLeaderWaitsForRequestsInFlight() {
        ActorRef leader = leader();
        InternalActorRef router = router(nodes.get(1));
        // Its messages are delayed from now on.
        router.suspend();
        leave();
        TestProbe<ServingState> other = nodes.get(2).serving();
        other.fishForMessage(
                TestNode.TIMEOUT,
                s -> s.toString().contains("hands over") ? complete() : continueAndIgnore());
        TestProbe<RouterMessage> asker =
                TestProbe.create(RouterMessage.class, nodes.get(1).system());
        asker.expectNoMessage(LATE);
        submit(leader, asker);
        assertThat(outcome(asker))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.NotServing.class));
        router.resume(null);
        assertThat(nodes.get(1).done("1")).isEqualTo(2);
    }

    private static void submit(ActorRef leader, TestProbe<RouterMessage> asker) {
        leader.tell(
                new LeaderMessage.Request(
                        7, asker.getRef(), new Operation.Command(Payload.utf8("1"))),
                ActorRef.noSender());
    }

    private static Outcome<Payload> outcome(TestProbe<RouterMessage> asker) {
        return asker.expectMessageClass(RouterMessage.Settled.class, TestNode.TIMEOUT).outcome();
    }

    private ActorRef leader() {
        TestNode there = nodes.get(0);
        TestProbe<Object> probe = TestProbe.create(Object.class, nodes.get(1).system());
        String path = Cluster.get(there.system()).selfMember().address() + LEADER;
        Adapter.toClassic(nodes.get(1).system())
                .actorSelection(path)
                .tell(new Identify(1), Adapter.toClassic(probe.getRef()));
        return probe.expectMessageClass(ActorIdentity.class).getActorRef().orElseThrow();
    }

    private static InternalActorRef router(TestNode node) {
        return local(node, "/system/" + GroupNodes.nameOf("counter") + "/" + GroupNodes.ROUTER);
    }

    /** The actor's own local reference. */
    private static InternalActorRef local(TestNode node, String path) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(node.system());
        return (InternalActorRef) classic.provider().resolveActorRef("akka://test" + path);
    }
}
