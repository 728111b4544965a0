package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.ServingState.NotServing;
import io.ringfence.protocol.ServingState.Serving;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RouterActorTest {
    private static final NotServing BEGUN = new NotServing("no leader is known yet");

    private final Config config =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));
    private final ActorTestKit kit = ActorTestKit.create("test", config);
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1"), config, GroupClock.system(), new PublishedState());
    private final ActorRef<RouterMessage> router =
            kit.spawn(RouterActor.create(shared, Backlogs.of(kit.system())));
    private final TestProbe<ServingState> subscriber = kit.createTestProbe();
    private final TestProbe<LeaderMessage> leader = kit.createTestProbe();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void says(long epoch, ServingState serving) {
        router.tell(
                new RouterMessage.ServingChanged(Term.of(epoch), serving, leader.getRef(), false));
    }

    private static Serving serving(long epoch) {
        return new Serving(Term.of(epoch));
    }

    @Test
    @DisplayName("L15 A subscriber gets the current state, then every change, once, in order")
    void everyChangeIsPublishedOnceAndInOrder() {
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        subscriber.expectMessage(BEGUN);
        NotServing over = new NotServing("over");
        says(3, serving(3));
        says(3, serving(3));
        // A late announcement from an older epoch changes nothing.
        says(2, serving(2));
        says(3, over);
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        says(4, serving(4));
        subscriber.expectMessage(serving(3));
        subscriber.expectMessage(over);
        subscriber.expectMessage(serving(4));
        subscriber.expectNoMessage(Duration.ofMillis(100));
    }

    @Test
    @DisplayName("L15 A subscriber still gets changes after the router has restarted")
    void subscribersOutliveAFailure() {
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        subscriber.expectMessage(BEGUN);
        ClientRequest fatal =
                new ClientRequest(
                        new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE),
                        Duration.ofMillis(1),
                        outcome -> {
                            throw new IllegalStateException("whoever asked fails");
                        });
        CompletableFuture<Outcome<Payload>> givenUp = new CompletableFuture<>();
        ClientRequest recovering =
                new ClientRequest(
                        new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE),
                        Duration.ofDays(1),
                        givenUp::complete);
        router.tell(new RouterMessage.Take(recovering));
        router.tell(new RouterMessage.Take(fatal));
        assertThat(givenUp.join().toString()).contains("this node's router failed");
        says(3, serving(3));
        subscriber.expectMessage(serving(3));
    }

    @Test
    @DisplayName("L14 a leaving node waits until the next leader has completed its requests")
    void aLeavingNodeWaitsForOutcomes() {
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        ClientRequest write =
                new ClientRequest(
                        new Operation.Command(Payload.EMPTY),
                        Duration.ofDays(1),
                        outcome::complete);
        router.tell(new RouterMessage.Take(write));
        CompletableFuture<Done> done = new CompletableFuture<>();
        router.tell(new RouterMessage.AwaitOutcomes(done));
        says(3, serving(3));
        var handed = leader.expectMessageClass(LeaderMessage.Request.class);
        assertThat(done).isNotDone();
        router.tell(
                new RouterMessage.Settled(
                        handed.id(), new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7))));
        assertThat(done.join()).isEqualTo(Done.getInstance());
        assertThat(outcome).isDone();
    }

    @Test
    @DisplayName("G3 a node whose leader has handed over waits until the successor serves")
    void aLeavingNodeWaitsForTheSuccessor() {
        NotServing moves = new NotServing("the leader hands over");
        says(3, moves);
        CompletableFuture<Done> done = new CompletableFuture<>();
        router.tell(new RouterMessage.AwaitServing(done));
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        subscriber.expectMessage(moves);
        assertThat(done).isNotDone();
        says(4, serving(4));
        assertThat(done).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    @DisplayName("G1 a leader that was presumed dead, but keeps announcing itself, is followed")
    void aLiveLeaderIsFollowedAgain() {
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        subscriber.expectMessage(BEGUN);
        says(3, serving(3));
        subscriber.expectMessage(serving(3));
        router.tell(new RouterMessage.LeaderEnded(leader.getRef()));
        subscriber.expectMessage(new NotServing("the leader is gone"));
        subscriber.awaitAssert(
                Duration.ofSeconds(10),
                () -> {
                    says(3, serving(3));
                    return assertThat(shared.published().serving()).isEqualTo(serving(3));
                });
    }

    @Test
    @DisplayName("L14 The last responses of a leader that hands over count after it has stopped")
    void lastResponsesCountAfterTheLeaderStopped() {
        router.tell(new RouterMessage.SubscribeServing(subscriber.getRef()));
        says(3, serving(3));
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        ClientRequest write =
                new ClientRequest(
                        new Operation.Command(Payload.EMPTY),
                        Duration.ofDays(1),
                        outcome::complete);
        router.tell(new RouterMessage.Take(write));
        var handed = leader.expectMessageClass(LeaderMessage.Request.class);
        router.tell(
                new RouterMessage.ServingChanged(
                        Term.of(3), new NotServing("it hands over"), leader.getRef(), true));
        leader.expectMessageClass(LeaderMessage.NothingFollows.class);
        leader.stop();
        subscriber.fishForMessage(
                Duration.ofSeconds(10),
                told ->
                        told.equals(new NotServing("the leader is gone"))
                                ? FishingOutcomes.complete()
                                : FishingOutcomes.continueAndIgnore());
        Outcome<Payload> done = new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));
        router.tell(new RouterMessage.Settled(handed.id(), done));
        assertThat(outcome.join()).isEqualTo(done);
    }
}
